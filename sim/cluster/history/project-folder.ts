/** A deploy asks the real file system about the folder that it runs in. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { PROJECT_ROOT } from '../../../history/backend.js';
import { SECRET, STACK_FILE } from '../../../history/project/stack-file.js';
import type { Cancel } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { Folders } from '../host/folders.js';

/** Where the leader has the files of a commit. */
export const CHECKOUT = '/nonexistent/checkout';
const CHECKOUT_PATHS = [CHECKOUT, `${CHECKOUT}/${STACK_FILE}`, `${CHECKOUT}/${SECRET}`];

/** Until it is cancelled, these folders answer for PROJECT_ROOT, and CHECKOUT exists. */
export function mountProjectFolder(folders: Folders): Cancel {
  const { existsSync, statSync } = fs;
  const { native } = fs.realpathSync;
  const isInCheckout = (path: fs.PathLike): boolean => CHECKOUT_PATHS.includes(String(path));
  const isSimulated = (path: fs.PathLike): boolean =>
    isInCheckout(path) || (isWithin(String(path), PROJECT_ROOT) && folders.exists(String(path)));
  const install = (functions: object, resolveLinks: object): void => {
    Object.assign(fs, functions);
    Object.assign(fs.realpathSync, { native: resolveLinks });
    syncBuiltinESMExports();
  };
  install(
    {
      existsSync: (path: fs.PathLike) => isSimulated(path) || existsSync(path),
      statSync: (path: fs.PathLike, options?: fs.StatSyncOptions) => statSync(isSimulated(path) ? '/' : path, options),
    },
    (path: fs.PathLike, options?: fs.EncodingOption) => (isInCheckout(path) ? path : native(path, options)),
  );
  return () => install({ existsSync, statSync }, native);
}
