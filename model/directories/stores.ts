/**
 * Tells stores from other storage. A store is a known program's data, a database's files, or a path like /data. Only a
 * store holds a task in a volume that the file does not name, or holds a rollback that the owner wants. Pure.
 */
import type { ContainerSpec } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { isStatePath } from './directory.js';
import { isDatabasePath, recognizeContainerServer } from './servers.js';

const DISPOSABLE_PATH = /(^|[/_.-])(caches?|tmp|temp|logs?|sessions?|node_modules)(\/|$)/;

/** Whether programs usually keep logs, caches or sessions at this container path. */
export const isDisposablePath = (target: string): boolean => DISPOSABLE_PATH.test(target);

/** Whether the container's mount at `target` is a store, whatever files its node finds there. */
export function isStorePath(container: ContainerSpec, target: string): boolean {
  const path = cleanPath(target);
  if (recognizeContainerServer(container)?.dataPaths.some((dataPath) => isWithin(dataPath, path))) return true;
  return !isDisposablePath(path) && (isStatePath(path) || isDatabasePath(path));
}
