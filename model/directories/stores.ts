/**
 * Tells stores from other storage. A store is a known program's data, a database's files, or a path like /data. Only a
 * store holds a task in a volume that the file does not name, or holds a rollback that the owner wants. Pure.
 */
import { findProgramByImage } from '../../lib/programs.js';
import type { ContainerSpec } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { isStatePath } from './directory.js';
import { hasDefaultCommand, hasStatefulImage } from './programs.js';
import { isDatabasePath, recognizeContainerServer } from './servers.js';

const TRANSIENT_PATH = /(^|[/_.-])(caches?|tmp|temp|logs?|node_modules)(\/|$)/;
const SESSION_PATH = /(^|[/_.-])sessions?(\/|$)/;

/** Whether programs usually keep logs, caches or temporary files at this container path. */
export const isTransientPath = (target: string): boolean => TRANSIENT_PATH.test(target);

/** Also true for sessions. They hold no task, but users would miss them, so a named volume with them counts as data. */
export const isDisposablePath = (target: string): boolean => isTransientPath(target) || SESSION_PATH.test(target);

/** Whether a known program keeps its data in the container's mount at `target`. */
export function hasProgramData(container: ContainerSpec, target: string): boolean {
  const runsStatefulImage = hasStatefulImage(container) && hasDefaultCommand(container);
  const program = runsStatefulImage ? findProgramByImage(container.image) : recognizeContainerServer(container);
  return program?.dataPaths?.some((dataPath) => isWithin(dataPath, target)) ?? false;
}

/** Whether the container's mount at `target` is a store, whatever files its node finds there. */
export function isStorePath(container: ContainerSpec, target: string): boolean {
  const path = cleanPath(target);
  return hasProgramData(container, path) || (!isDisposablePath(path) && (isStatePath(path) || isDatabasePath(path)));
}
