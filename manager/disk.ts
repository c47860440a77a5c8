/** What a manager keeps between its starts. The simulator has another implementation. */
import { join } from 'node:path';
import type { Clock } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import type { Cipher } from '../raft/cipher.js';
import { LevelStorage } from '../raft/storage-level.js';
import type { RaftStorage } from '../raft/storage.js';
import { SealedDb, type HistoryDb } from './sealed-db.js';

export type LogStorage = RaftStorage & Pick<LevelStorage, 'reseal'>;

export interface ManagerDisk {
  raftLog(): LogStorage;
  /** `onLost` is called when the content is gone. */
  history(name: 'timeline' | 'usage' | 'contact', onLost: () => void): HistoryDb;
}

/** Sealed LevelDBs in one folder. */
export const levelDisk = (options: { dir: string; cipher: Cipher; clock: Clock; log: Log }): ManagerDisk => ({
  raftLog: () => new LevelStorage(join(options.dir, 'log'), { cipher: options.cipher }),
  history: (name, onLost) => new SealedDb({ ...options, dir: join(options.dir, name), onLost }),
});
