/**
 * The files and databases that a manager keeps across restarts. The simulator has another implementation. To `reseal`
 * is to encrypt the raft log again with a new key.
 */
import { join } from 'node:path';
import type { Cipher } from '../../../lib/cipher.js';
import type { Clock } from '../../../lib/clock.js';
import { SealedDb, type HistoryDb } from '../../../lib/history/sealed-db.js';
import type { Log } from '../../../lib/log.js';
import { LevelStorage } from '../../../raft/storage-level.js';
import type { RaftStorage } from '../../../raft/storage.js';

export type LogStorage = RaftStorage & Pick<LevelStorage, 'reseal'>;

export interface ManagerDisk {
  raftLog(): LogStorage;
  /**
   * Opens one of the databases that are kept outside raft: the event history (`timeline`), resource usage (`usage`), or
   * when this manager last had a leader (`contact`). `onLost` is called when its content is lost.
   */
  history(name: 'timeline' | 'usage' | 'contact', onLost: () => void): HistoryDb;
  /** The folder for image layers. It is created when the first layer arrives. */
  layersFolder: string;
  /** The folder for the "catalog": the configurations of the images whose layers are cached. */
  catalogFolder: string;
  /**
   * The folder for filesets: the files that deploys upload with a stack. It outlives the raft log, since a restored
   * backup replaces the log but does not contain these files.
   */
  filesetsFolder: string;
}

export const getLayersFolder = (dir: string): string => join(dir, 'layers');

/** Keeps the raft log and the histories as encrypted LevelDBs in one folder, so that they are removed together. */
export const createLevelDisk = (options: {
  dir: string;
  filesetsFolder: string;
  cipher: Cipher;
  clock: Clock;
  log: Log;
}): ManagerDisk => ({
  raftLog: () => new LevelStorage(join(options.dir, 'log'), { cipher: options.cipher }),
  history: (name, onLost) => new SealedDb({ ...options, dir: join(options.dir, name), onLost }),
  layersFolder: getLayersFolder(options.dir),
  catalogFolder: join(options.dir, 'images'),
  filesetsFolder: options.filesetsFolder,
});
