/**
 * Finds the volumes whose backups lack writes that were confirmed before the backup began. Such a "write gap" arises
 * when a program keeps those writes outside the volume: in its memory, or in a log beside a mounted file. Pure.
 */
import { posix } from 'node:path';
import { hasSqliteName } from '../../lib/database-files.js';
import { findProgramByImage } from '../../lib/programs.js';
import type { BackupPolicy, ContainerSpec, Mount, WriteGap } from '../../proto/types.js';
import { arePathsNested } from '../directories/directory.js';
import { hasStatefulImage } from '../directories/programs.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { isWithin } from '../host-paths/binds.js';
import { getBackupMethod } from './methods/table.js';
import { hasAppendOnlyFile, savesAtStop } from './redis.js';

export type WriteGapCause = WriteGap['cause'];

/** A program that confirms a write before it is in a file. */
export interface MemoryStoreProgram {
  name: string;
  dataPaths: readonly string[];
  savesAtStop: boolean;
  /** Whether it has Redis's command BGSAVE, and its option `appendonly`, with which it needs no save. */
  isRedis: boolean;
}

function recognizeMemoryStore(container: ContainerSpec): MemoryStoreProgram | undefined {
  const server = recognizeContainerServer(container);
  const program = server?.kind ?? (hasStatefulImage(container) ? findProgramByImage(container.image) : undefined);
  if (!program?.memory) return undefined;
  const { isRedis } = program.memory;
  if (isRedis && hasAppendOnlyFile(container)) return undefined;
  const dataPaths = (server ?? program).dataPaths ?? [];
  return { name: program.name, dataPaths, isRedis, savesAtStop: !isRedis || savesAtStop(container) };
}

/**
 * Returns the program, if it keeps the data of the mount at `target` in memory. If no mount has the usual data folder,
 * a configuration file may have chosen any of them.
 */
export function findMemoryStore(container: ContainerSpec, target: string): MemoryStoreProgram | undefined {
  const program = recognizeMemoryStore(container);
  const hasData = (path: string): boolean => program?.dataPaths.some((each) => arePathsNested(each, path)) ?? false;
  return hasData(target) || !container.mounts.some((mount) => hasData(mount.target)) ? program : undefined;
}

/** SQLite writes its log beside the database. Beside a file that is mounted alone, that is in the container's layer. */
export function isSqliteFileWithoutLog(container: ContainerSpec, { target, volume_options }: Mount): boolean {
  const file = posix.basename(volume_options?.subpath ?? '');
  if (file === '' || ![file, target].some(hasSqliteName)) return false;
  return !container.mounts.some((mount) => mount.type === 'volume' && isWithin(`${target}-wal`, mount.target));
}

/** BGSAVE does not count, since it returns before the file is written. */
const savesBeforeBackup = ({ before }: Pick<BackupPolicy, 'before'>): boolean => /\bsave\b/i.test(before.join(' '));

type MethodSettings = Pick<BackupPolicy, 'method' | 'before'>;

/**
 * Returns the program that must save its memory before a backup with this policy, on request or by a stop. One that
 * was told never to save is left alone: its next start would load that file, however old.
 */
export function findUnsavedProgram(
  container: ContainerSpec,
  mount: Mount,
  policy: MethodSettings,
): MemoryStoreProgram | undefined {
  const { runsInTask, stopsTasks } = getBackupMethod(policy);
  if (mount.read_only || runsInTask || stopsTasks || savesBeforeBackup(policy)) return undefined;
  const program = findMemoryStore(container, mount.target);
  return program?.savesAtStop ? program : undefined;
}

/** Returns why backups with this policy lack writes that the container has confirmed on the mount. */
export function findWriteGap(
  container: ContainerSpec,
  mount: Mount,
  policy: MethodSettings,
): WriteGapCause | undefined {
  // A dump asks the program itself.
  if (mount.read_only || getBackupMethod(policy).runsInTask) return undefined;
  if (isSqliteFileWithoutLog(container, mount)) return 'sqlite_log';
  return findMemoryStore(container, mount.target)?.savesAtStop === false && !savesBeforeBackup(policy)
    ? 'memory'
    : undefined;
}
