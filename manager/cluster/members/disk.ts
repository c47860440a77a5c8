/** What a manager keeps between its starts. The simulator has another implementation. */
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
  /** `onLost` is called when the content is gone. */
  history(name: 'timeline' | 'usage' | 'contact', onLost: () => void): HistoryDb;
  /** For the layers of images. It is made when the first arrives. */
  layersFolder: string;
  /** For the configurations of the images whose layers are cached. */
  catalogFolder: string;
  /** The same for project files. They outlive the raft log, which a backup can replace, but which does not have them. */
  filesetsFolder: string;
}

export const layersFolderIn = (dir: string): string => join(dir, 'layers');

/** Sealed LevelDBs in one folder, so that the histories are removed together with the raft log. */
export const levelDisk = (options: {
  dir: string;
  filesetsFolder: string;
  cipher: Cipher;
  clock: Clock;
  log: Log;
}): ManagerDisk => ({
  raftLog: () => new LevelStorage(join(options.dir, 'log'), { cipher: options.cipher }),
  history: (name, onLost) => new SealedDb({ ...options, dir: join(options.dir, name), onLost }),
  layersFolder: layersFolderIn(options.dir),
  catalogFolder: join(options.dir, 'images'),
  filesetsFolder: options.filesetsFolder,
});
