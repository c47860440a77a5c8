/** Defines when a mount has state. The rules differ in how much evidence they need, and `LEVEL_NEEDED` shows how. */
import { posix } from 'node:path';
import type { Mount } from '../../proto/types.js';
import { mayHaveData } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import type { MountingTask } from '../volume/names.js';
import { isTaskCachePath } from '../volume/shadows.js';
import { isStatePath } from './directory.js';
import { isDatabasePath } from './servers.js';
import { classifyStorage } from './storage.js';
import { hasProgramData, isTransientPath } from './stores.js';

const LEVELS = [
  'none', // read-only, or memory that no other task can mount
  'system', // a socket or system folder of the host
  'files', // a cache, or a host folder that probably has code, pages or media
  'data', // any other volume
  'state', // a volume or folder at a target where programs keep their state, such as /data
] as const;
type StateLevel = (typeof LEVELS)[number];

/** The more a wrong answer would cost a working setup, the higher the level. */
const LEVEL_NEEDED = {
  /** Updates do not default to start-first. */
  default_order: 'system',
  /** A move stops the old task first. */
  move_order: 'files',
  /** A task gets its predecessor's host name. */
  hostname: 'files',
  /** A return to older data needs consent, and so does a start without the data. */
  older_data: 'data',
  /** A deploy refuses a copy of the service on the same directory. */
  copy: 'state',
  /** On shared storage, a task waits for the one that it replaces, even if that one's node is down. */
  second_writer: 'state',
} satisfies Record<string, StateLevel>;
type StateRule = keyof typeof LEVEL_NEEDED;

export const hasState = (rule: StateRule, mount: Mount): boolean => isEnough(classifyMount(mount), rule);

/**
 * Guesses from `target` whether the directories that a task has had there hold data, rather than a cache or deployed
 * code. That decides what holds a task or a rollback. For questions and backups, all that tasks have written is data.
 * `areHostFolders`: none of them is a volume.
 */
export const holdsData = (task: MountingTask, target: string, areHostFolders: boolean): boolean =>
  !isTaskCachePath(task, target) &&
  (isEnough(classifyTarget(target, areHostFolders), 'older_data') || hasProgramData(task.spec.container_spec, target));

/** Where web servers and media libraries read their files. Two writers there do each other no harm. */
const CONTENT_PATH = /(^|[/_.-])(www|html|htdocs|public|static|assets|media|uploads?)(\/|$)/;

/** Unlike a path that only lies below such a folder, it has no state even under /var/lib. */
export const isContentFolder = (target: string): boolean => CONTENT_PATH.test(posix.basename(target));

/** Whether a volume at this target usually has only the pages with which the engine has filled it from the image. */
export const isStaticPath = (target: string): boolean =>
  /(^|[/_.-])(www|html|htdocs|public|static|assets)$/.test(target);

/** Whether a second writer could destroy the mount's files, whatever the program. */
export const mayHaveExclusiveData = (task: MountingTask, { target, type }: Mount): boolean =>
  holdsData(task, cleanPath(target), type === 'bind') && (isStatePath(cleanPath(target)) || !CONTENT_PATH.test(target));

const isEnough = (level: StateLevel, rule: StateRule): boolean =>
  LEVELS.indexOf(level) >= LEVELS.indexOf(LEVEL_NEEDED[rule]);

function classifyMount(mount: Mount): StateLevel {
  const storage = classifyStorage(mount);
  if (mount.read_only || (storage.kind === 'memory' && storage.name === '')) return 'none';
  if (storage.kind === 'memory') return 'files';
  if (storage.kind === 'folder' && !mayHaveData(storage.path)) return 'system';
  return classifyTarget(mount.target.replace(/\/+$/, ''), storage.kind === 'folder');
}

function classifyTarget(target: string, isHostFolder: boolean): StateLevel {
  if (isTransientPath(target)) return 'files';
  if (isStatePath(target) || isDatabasePath(target)) return 'state';
  return isHostFolder ? 'files' : 'data';
}
