/** What a host stores, in memory. Each write is durable at once. */
import type { AgentDatabase, DatabaseFactory, DatabaseOperation } from '../../../agent/database.js';
import type { TaskFileStore } from '../../../agent/dependencies/folder.js';
import type { JournalStorage } from '../../../agent/directories/write-journal.js';
import type { HistoryDb } from '../../../lib/history/sealed-db.js';
import type { ManagerDisk } from '../../../manager/cluster/members/disk.js';
import { MemoryStorage } from '../../../raft/storage-memory.js';
import type { Process } from './process.js';

type Records = Map<string, Uint8Array>;

const done = (_change?: unknown): Promise<void> => Promise.resolve();
const sorted = (records: Records, isWanted: (key: string) => boolean): [string, Uint8Array][] =>
  [...records].filter(([key]) => isWanted(key)).sort(([a], [b]) => (a < b ? -1 : 1));

/** The folder of a manager. */
export class RaftFolder {
  readonly log = Object.assign(new MemoryStorage(), { reseal: done });
  readonly #histories = { timeline: history(), usage: history(), contact: history() };

  openedBy(process: Process): ManagerDisk {
    // No image is sent here, so the folder for layers is never made.
    return {
      raftLog: () => process.reach(this.log),
      history: (name) => this.#histories[name],
      layersFolder: '',
      catalogFolder: '',
      filesetsFolder: '',
    };
  }
}

function history(): HistoryDb {
  const records: Records = new Map();
  return {
    get: (key) => Promise.resolve(records.get(key)),
    read: ({ gt = '', gte = '', lt = '\uffff', limit }) =>
      Promise.resolve(sorted(records, (key) => key > gt && key >= gte && key < lt).slice(0, limit)),
    write: (writes) => done(writes.map(([key, value]) => (value ? records.set(key, value) : records.delete(key)))),
    compress: (content) => Promise.resolve(content),
    decompress: (stored) => Promise.resolve(Buffer.from(stored)),
    compact: done,
    room: () => Infinity,
    close: done,
  };
}

export function agentDatabases(): DatabaseFactory {
  const disks = new Map<string, Records>();
  return (path) => {
    const records: Records = disks.getOrInsertComputed(path, () => new Map());
    const write = (operation: DatabaseOperation): unknown =>
      operation.type === 'put' ? records.set(operation.key, operation.value) : records.delete(operation.key);
    const database: AgentDatabase = {
      open: done,
      close: done,
      get: (key) => Promise.resolve(records.get(key)),
      put: (key, value) => done(records.set(key, value)),
      batch: (operations) => done(operations.map(write)),
      clear: () => done(void records.clear()),
      destroy: () => done(void records.clear()),
      async *iterator({ gt, lt } = { gt: '', lt: '\uffff' }) {
        await Promise.resolve();
        yield* sorted(records, (key) => key > gt && key < lt);
      },
    };
    return database;
  };
}

export function createJournalStorage(): JournalStorage {
  let stored: string | undefined;
  return {
    read: () => Promise.resolve(stored),
    write: (text) => done((stored = text)),
    keepDamaged: () => Promise.reject(new Error('a simulated journal is never damaged')),
    listDamaged: () => Promise.resolve([]),
  };
}

export const TASK_FILES = '/tasks/';

/** The tmpfs with the files of secrets. `tasks`: the ids of the tasks that have files there. */
export const taskFiles = (tasks: Set<string>): TaskFileStore => ({
  sweep: (kept) => done([...tasks].map((id) => kept.has(id) || tasks.delete(id))),
  has: (id) => Promise.resolve(tasks.has(id)),
  write: (id, files) => {
    tasks.add(id);
    return Promise.resolve(files.map(({ path, target }) => ({ source: `${TASK_FILES}${id}/${path}`, target })));
  },
  release: (id) => done(tasks.delete(id)),
  remove: () => done(void tasks.clear()),
});
