/** Mounts and unmounts a tmpfs, so that the files in a folder stay in memory. */
import { execFile } from 'node:child_process';
import { readFile, realpath, rmdir, statfs } from 'node:fs/promises';
import { promisify } from 'node:util';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { parseMountInfo } from '../host-paths/mount-table.js';

const run = promisify(execFile);
/** statfs(2): TMPFS_MAGIC. */
const TMPFS_MAGIC = 0x01021994;

export interface Tmpfs {
  /**
   * Makes sure that this existing folder keeps its files in memory, with at most `bytes`. Throws SECRETS_UNAVAILABLE.
   */
  ensure(folder: string, bytes: number): Promise<void>;
  /** Lets programs in the folder be executed, although its file system is mounted with `noexec`. Keeps its files. */
  allowExecution(folder: string): Promise<void>;
  /** Removes the folder, which must be empty. Unmounts it first if it is a mount point. */
  remove(folder: string): Promise<void>;
}

/** Uses mount(8), because Node.js has no function for it. */
export const systemTmpfs: Tmpfs = {
  async ensure(folder, bytes) {
    if (await isTmpfs(folder)) return;
    try {
      await run('mount', ['-t', 'tmpfs', '-o', `size=${bytes},mode=0700,nosuid,nodev`, 'swarm-tasks', folder]);
    } catch (error) {
      const detail = `cannot mount a tmpfs on ${folder}: ${getErrorMessage(error)}`;
      throw swarmError('SECRETS_UNAVAILABLE', { detail }, { cause: error });
    }
  },
  async allowExecution(folder) {
    // A new tmpfs would hide the files of running tasks. A bind mount shows the same files, and has flags of its own.
    if (!(await isMountPoint(folder))) await run('mount', ['--bind', folder, folder]);
    await run('mount', ['-o', 'remount,bind,exec,nosuid,nodev', folder]);
  },
  async remove(folder) {
    if ((await isTmpfs(folder)) && (await isMountPoint(folder))) await run('umount', [folder]);
    await rmdir(folder);
  },
};

const isTmpfs = async (folder: string): Promise<boolean> => (await statfs(folder)).type === TMPFS_MAGIC;

async function isMountPoint(folder: string): Promise<boolean> {
  const [path, mountinfo] = await Promise.all([realpath(folder), readFile('/proc/self/mountinfo', 'utf8')]);
  return parseMountInfo(mountinfo).some(({ point }) => point === path);
}
