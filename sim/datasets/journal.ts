/** A node's write journal as a value. The real one, in agent/directories/, has timers and a disk. */
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { buildWriteRecord, listWritableMounts } from '../../model/directories/write-records.js';
import type { Task, WriteRecord } from '../../proto/types.js';
import { Interner } from './interner.js';

interface Entry {
  record: WriteRecord;
  readyEpoch: number;
  /** A file has changed since the node last looked. */
  isDirty: boolean;
}

export type Journal = readonly Entry[];

/** A number is a write to the mount with that index. */
export type JournalEvent = 'start' | 'ready' | 'inspect' | 'exit' | number;

const formatKey = ({ service, target, volume, path }: WriteRecord): string => [service, target, volume, path].join();

export class Journals extends Interner<Journal> {
  readonly #results = new Map<string, Journal>();

  /** `taskKey` is the same for tasks with the same name, mounts and epoch. */
  apply(journal: Journal, task: Task, taskKey: number, event: JournalEvent, now: Millis): Journal {
    return this.#results.getOrInsertComputed(`${this.getNumber(journal)} ${taskKey} ${event} ${now}`, () => {
      const entries = new Map(journal.map((entry) => [formatKey(entry.record), entry]));
      for (const [index, mount] of listWritableMounts(task).entries()) {
        if (typeof event === 'number' && event !== index) continue;
        const record = { ...buildWriteRecord(task, mount), last_write: formatRfc3339(now) };
        const old = entries.get(formatKey(record)) ?? { record, readyEpoch: 0, isDirty: false };
        const next = applyEvent(old, task, event, now);
        const epoch = Math.max(next.record.epoch, Math.min(next.readyEpoch, next.record.change_epoch));
        entries.set(formatKey(record), { ...next, record: { ...next.record, epoch } });
      }
      return this.intern([...entries].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry));
    });
  }
}

function applyEvent(entry: Entry, task: Task, event: JournalEvent, now: Millis): Entry {
  const { record } = entry;
  if (typeof event === 'number') return { ...entry, isDirty: record.change_epoch < record.start_epoch };
  if (event === 'ready') return { ...entry, readyEpoch: record.start_epoch };
  if (event === 'start') {
    const start_epoch = Math.max(record.start_epoch, task.data_epoch);
    const former_name = task.former_name || record.former_name;
    return { ...entry, record: { ...record, start_epoch, former_name, in_use: true } };
  }
  const change_epoch = entry.isDirty ? record.start_epoch : record.change_epoch;
  const isOlderWrite = change_epoch > 0 && change_epoch < record.start_epoch;
  const end = event === 'exit' && { in_use: false, last_write: isOlderWrite ? record.last_write : formatRfc3339(now) };
  return { ...entry, isDirty: false, record: { ...record, change_epoch, ...end } };
}
