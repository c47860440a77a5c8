/** A deploy asks the real file system about the folder that it runs in. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { PROJECT_ROOT } from '../../../history/backend.js';
import type { Cancel } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { Folders } from '../host/folders.js';

/** Until it is cancelled, these folders answer for PROJECT_ROOT. */
export function mountProjectFolder(folders: Folders): Cancel {
  const { existsSync, statSync } = fs;
  const isSimulated = (path: fs.PathLike): boolean =>
    isWithin(String(path), PROJECT_ROOT) && folders.exists(String(path));
  const install = (functions: object): void => {
    Object.assign(fs, functions);
    syncBuiltinESMExports();
  };
  install({
    existsSync: (path: fs.PathLike) => isSimulated(path) || existsSync(path),
    statSync: (path: fs.PathLike, options?: fs.StatSyncOptions) => statSync(isSimulated(path) ? '/' : path, options),
  });
  return () => install({ existsSync, statSync });
}
