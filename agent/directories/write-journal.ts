/**
 * Records which services have run on this node with which writable directories (volumes and host folders), so that the
 * cluster can keep a service from silently going back to older data. The node sends the records to the managers as part
 * of its description. So even managers that were restored from a backup, or those of a new swarm, learn them. A
 * record's `epoch` is the service's "data epoch": a counter that rises when the service gets different directories.
 *
 * A failure of the journal's disk never keeps a task from running, and the journal never touches the directories
 * themselves.
 */
import { parseTime, formatRfc3339, type Cancel, type Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { compareByTime, buildWriteRecords } from '../../model/directories/older-data.js';
import type { Task, TaskStatus, WriteRecord } from '../../proto/types.js';

export interface JournalStorage {
  /** Returns undefined if nothing has been written yet. */
  read(): Promise<string | undefined>;
  /** Replaces the text atomically. */
  write(text: string): Promise<void>;
}

export interface WriteJournalOptions {
  /** Whether the engine has the volume. */
  hasVolume: (name: string) => Promise<boolean>;
  /** Called when the managers need the records again. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

const formatKey = ({
  service,
  target,
  volume,
  path,
}: Pick<WriteRecord, 'service' | 'target' | 'volume' | 'path'>): string =>
  JSON.stringify([service, target, volume, path]);

export class WriteJournal {
  readonly #options: WriteJournalOptions;
  readonly #records = new Map<string, WriteRecord>();
  /** The keys of the records that each running task uses. */
  readonly #keysByRunningTask = new Map<string, readonly string[]>();
  readonly #saveMutex = new Mutex();
  #storage: JournalStorage | undefined;
  #isDirty = false;
  #isClosed = false;
  #cancelPrune: Cancel | undefined;

  constructor(options: WriteJournalOptions) {
    this.#options = options;
  }

  /** The most recent records, as many as fit into a node's description. */
  get records(): WriteRecord[] {
    let bytes = 0;
    return [...this.#records.values()]
      .sort((a, b) => compareByTime(b, a))
      .slice(0, limits.write_records_max)
      .filter((record) => (bytes += Buffer.byteLength(JSON.stringify(record))) <= limits.write_records_bytes_max);
  }

  /** Call this whenever the engine has come up, and before any task starts. Never rejects. */
  async open(storage: JournalStorage | undefined): Promise<void> {
    if (storage && !this.#storage) await this.#load(storage);
    this.#storage = storage;
    await this.prune();
  }

  /**
   * Updates the records for a task. `isRunning` means that its container is running and ready. A task that runs a
   * one-off command (`task.run` is set) is not recorded. Idempotent.
   */
  recordTask(task: Task, status: TaskStatus, isRunning: boolean): void {
    if (task.run || task.spec.container_spec.mounts.length === 0 || this.#isClosed) return;
    const previousKeys = this.#keysByRunningTask.get(task.id) ?? [];
    const writes = isRunning ? buildWriteRecords(task, status.written_volumes) : [];
    if (writes.length === previousKeys.length) return;
    const keys = writes.map(formatKey);
    if (keys.length > 0) this.#keysByRunningTask.set(task.id, keys);
    else this.#keysByRunningTask.delete(task.id);

    const isJob = task.job_iteration !== null;
    const last_write = formatRfc3339(this.#options.clock.now());
    const hasNewEpoch = writes.some((write) => (this.#records.get(formatKey(write))?.epoch ?? -1) < task.data_epoch);
    for (const write of writes) {
      const epoch = Math.max(task.data_epoch, this.#records.get(formatKey(write))?.epoch ?? 0);
      this.#records.set(formatKey(write), { ...write, epoch, last_write, in_use: !isJob });
    }
    const keysInUse = new Set([...this.#keysByRunningTask.values()].flat());
    for (const key of previousKeys.filter((previous) => !keysInUse.has(previous))) {
      const record = this.#records.get(key);
      if (record) this.#records.set(key, { ...record, last_write, in_use: false });
    }
    // Publish a job's records only when they are new or their epoch has risen: a job may have thousands of short tasks,
    // and each change of the description is a raft commit.
    if (hasNewEpoch || !isJob) this.#publish();
  }

  /** Drops the records of volumes that no longer exist, since there is no data left to protect. Never rejects. */
  async prune(): Promise<void> {
    const { hasVolume, log } = this.#options;
    const unused = [...this.#records].filter(([, record]) => isPrunable(record));
    try {
      for (const [key, record] of unused) {
        if ((await hasVolume(record.volume)) || this.#records.get(key) !== record) continue;
        this.#records.delete(key);
        this.#publish();
      }
    } catch (error) {
      log.debug({ err: getErrorMessage(error) }, 'cannot check which volumes still exist');
    }
    this.#schedulePrune();
  }

  /** Resolves when all records are on disk. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelPrune?.();
    this.#isDirty ||= this.#keysByRunningTask.size > 0;
    await this.#save();
  }

  /**
   * Drops the records that do not fit into the node's description, saves the others, and has them sent to the managers.
   */
  #publish(): void {
    if (this.#isClosed) return;
    const kept = new Set(this.records);
    for (const [key, record] of this.#records) if (!kept.has(record)) this.#records.delete(key);
    this.#isDirty = true;
    void this.#save();
    this.#schedulePrune();
    this.#options.onChange();
  }

  #schedulePrune(): void {
    if (this.#cancelPrune || this.#isClosed || ![...this.#records.values()].some(isPrunable)) return;
    this.#cancelPrune = this.#options.clock.after(limits.write_records_prune_ms, () => {
      this.#cancelPrune = undefined;
      void this.prune();
    });
  }

  async #load(storage: JournalStorage): Promise<void> {
    const { clock, log } = this.#options;
    try {
      const text = await storage.read();
      for (const record of text === undefined ? [] : parseJournal(text)) {
        // A record that is still in use means that the previous daemon was killed, so the task may have written until
        // now.
        const last_write = record.in_use ? formatRfc3339(clock.now()) : record.last_write;
        this.#records.set(formatKey(record), { ...record, last_write, in_use: false });
      }
    } catch (error) {
      log.warn({ err: getErrorMessage(error) }, 'cannot read which services have written to which directories');
    }
  }

  #save(): Promise<void> {
    const { clock, log } = this.#options;
    return this.#saveMutex.run(async () => {
      if (!this.#isDirty) return;
      this.#isDirty = false;
      const closedFields = this.#isClosed && { in_use: false, last_write: formatRfc3339(clock.now()) };
      const records = this.records.map((record) => (record.in_use ? { ...record, ...closedFields } : record));
      await this.#storage?.write(`${JSON.stringify({ version: 1, records })}\n`).catch((error: unknown) => {
        this.#isDirty = true;
        log.warn({ err: getErrorMessage(error) }, 'cannot store which services have written to which directories');
      });
    });
  }
}

/** Only records of volumes are pruned. The record of a host folder has an empty `volume`. */
const isPrunable = ({ volume, in_use }: WriteRecord): boolean => volume !== '' && !in_use;

/** Validates each record, because managers reject a whole node description that contains an invalid record. */
function parseJournal(text: string): WriteRecord[] {
  const { records } = JSON.parse(text) as { records: Partial<Record<keyof WriteRecord, unknown>>[] };
  return records.map(({ service, stack, target, volume, path, is_project_folder, epoch, last_write, in_use }) => {
    const hasStrings = [service, stack, target, volume, path, last_write].every((value) => typeof value === 'string');
    const hasEpoch = Number.isInteger(epoch) && Number(epoch) >= 0 && Number(epoch) <= limits.data_epoch_max;
    if (!hasStrings || !hasEpoch || Number.isNaN(parseTime(String(last_write)))) throw new Error('a record is damaged');
    const flags = { is_project_folder: is_project_folder === true, in_use: in_use === true };
    return { service, stack, target, volume, path, epoch, last_write, ...flags } as WriteRecord;
  });
}
