/**
 * Finds the volumes whose backups lack writes that were confirmed before the backup began. Such a "write gap" arises
 * when a program keeps those writes outside the volume: in its memory, or in a log beside a mounted file. Pure.
 */
import { posix } from 'node:path';
import type { BackupPolicy, ContainerSpec, Mount, WriteGap } from '../../proto/types.js';
import { arePathsNested } from '../directories/directory.js';
import { recognizeContainerServer, runsImageDefault } from '../directories/servers.js';
import { isWithin } from '../host-paths/binds.js';
import { deriveServiceName } from '../image/reference.js';
import { getBackupMethod } from './methods/table.js';

export type WriteGapCause = WriteGap['cause'];

/** A program that confirms a write before it is in a file. */
export interface MemoryStoreProgram {
  name: string;
  dataPaths: readonly string[];
  savesAtStop: boolean;
  /** Whether it has Redis's command BGSAVE, and its option `appendonly`, with which it needs no save. */
  isRedis: boolean;
}

/** By the name of the image. `recognizeContainerServer` knows Redis, Valkey and KeyDB. */
const OTHER_MEMORY_STORES = new Map<string, MemoryStoreProgram>([
  ['redict', { name: 'Redict', dataPaths: ['/data'], savesAtStop: true, isRedis: true }],
  ['dragonfly', { name: 'Dragonfly', dataPaths: ['/data'], savesAtStop: true, isRedis: false }],
  ['eclipse-mosquitto', { name: 'Mosquitto', dataPaths: ['/mosquitto/data'], savesAtStop: true, isRedis: false }],
]);

/** The variables whose values the images of Redis Stack, Valkey and Bitnami add to the server's command. */
const FLAGS_VARIABLE = /^(?:REDIS_ARGS|(?:REDIS|VALKEY|KEYDB)_EXTRA_FLAGS)=(.*)/s;
const BITNAMI_IMAGE = /(^|\/)bitnami(legacy|secure)?\//;
const BITNAMI_AOF_OFF = /^(REDIS|VALKEY|KEYDB)_AOF_ENABLED=(no|false|0)$/i;

/** Returns the words of the command line without their quotes. An empty argument stays, as in `--save ""`. */
function listServerWords({ command, args, env }: ContainerSpec): string[] {
  const parts = [...command, ...args, ...env.flatMap((entry) => FLAGS_VARIABLE.exec(entry)?.[1] ?? [])];
  return parts.flatMap((part) => part.trim().split(/[\s;]+/)).map((word) => word.replaceAll(/['"]/g, '').toLowerCase());
}

function findLastValue(words: readonly string[], flag: string): string | undefined {
  const index = words.lastIndexOf(flag);
  return index < 0 ? undefined : (words[index + 1] ?? '');
}

/** A configuration file cannot be read here, so a server that has one may lack the append-only file. */
export function hasAppendOnlyFile(container: ContainerSpec): boolean {
  const { image, command, args, env } = container;
  const value = findLastValue(listServerWords(container), '--appendonly');
  if (value !== undefined) return value === 'yes';
  const runsBitnamiScript = BITNAMI_IMAGE.test(image) && runsImageDefault([...command, ...args]);
  return runsBitnamiScript && !env.some((entry) => BITNAMI_AOF_OFF.test(entry));
}

function recognizeMemoryStore(container: ContainerSpec): MemoryStoreProgram | undefined {
  const server = recognizeContainerServer(container);
  const program =
    server?.kind.name === 'Redis'
      ? { name: 'Redis', dataPaths: server.dataPaths, savesAtStop: true, isRedis: true }
      : OTHER_MEMORY_STORES.get(deriveServiceName(container.image));
  if (!program?.isRedis) return program;
  if (hasAppendOnlyFile(container)) return undefined;
  return { ...program, savesAtStop: findLastValue(listServerWords(container), '--save') !== '' };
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

export const keepsWritesInMemory = (container: ContainerSpec, target: string): boolean =>
  findMemoryStore(container, target) !== undefined;

export const hasSqliteName = (path: string): boolean => /\.(db3?|s3db|sqlite3?|sqlitedb)$/i.test(path);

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
