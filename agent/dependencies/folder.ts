/**
 * Stores the secrets, configs and resolv.conf of tasks on a tmpfs, with one subfolder for each task that has files.
 *
 * This class owns the folder and everything below it. It writes nothing until the folder is known to be a tmpfs, keeps
 * no files of a terminated task, and never reveals the content of a file. It throws SECRETS_UNAVAILABLE for every
 * failure.
 */
import { access, chmod, chown, constants, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import type { FileMount } from '../engine/config/mounts.js';
import type { TaskFile } from './task-files.js';
import { systemTmpfs, type Tmpfs } from './tmpfs.js';

const ANY_EXECUTE_BIT = 0o111;

/** The methods that the agent uses. */
export type TaskFileStore = Pick<TaskFolder, 'sweep' | 'has' | 'write' | 'release' | 'remove'>;

export class TaskFolder {
  readonly #path: string;
  readonly #tmpfs: Tmpfs;
  readonly #log: Log | undefined;
  /** The total size of each task's files in bytes, by task id. */
  readonly #sizes = new Map<string, number>();
  /** Serializes the tmpfs checks: two concurrent checks could both mount a tmpfs. */
  readonly #tmpfsCheck = new Mutex();

  constructor(options: { path: string; tmpfs?: Tmpfs; log?: Log }) {
    this.#path = options.path;
    this.#tmpfs = options.tmpfs ?? systemTmpfs;
    this.#log = options.log;
  }

  /** Removes the files of all tasks except `taskIds`, whose containers may still use their files. */
  sweep(taskIds: ReadonlySet<string>): Promise<void> {
    return withSecretsError(async () => {
      for (const name of await listNames(this.#path)) {
        if (taskIds.has(name)) this.#sizes.set(name, await computeFolderSize(join(this.#path, name)));
        else await this.#remove(name);
      }
    });
  }

  /** Whether the task's files exist. They are written before its container is created, so either all or none exist. */
  has(taskId: string): Promise<boolean> {
    return withSecretsError(async () => (await listNames(join(this.#path, taskId))).length > 0);
  }

  /** Writes the files, and returns their paths on this host. Idempotent. */
  write(taskId: string, files: readonly TaskFile[]): Promise<FileMount[]> {
    return withSecretsError(async () => {
      this.#reserveSpace(taskId, files);
      try {
        await this.#ensureTmpfs();
        for (const file of files) await writeTaskFile(join(this.#path, taskId, file.path), file);
      } catch (error) {
        await this.#remove(taskId);
        throw error;
      }
      const program = files.find(({ mode }) => (mode & ANY_EXECUTE_BIT) !== 0);
      if (program) await this.#ensureExecutable(join(this.#path, taskId, program.path));
      return files.map(({ path, target }) => ({ source: join(this.#path, taskId, path), target }));
    });
  }

  /** Removes the files of a terminated task. */
  release(taskId: string): Promise<void> {
    return withSecretsError(() => this.#remove(taskId));
  }

  /** Removes everything when the host leaves its cluster. */
  remove(): Promise<void> {
    return withSecretsError(async () => {
      if (!(await exists(this.#path))) return;
      for (const name of await listNames(this.#path)) await this.#remove(name);
      await this.#tmpfs.remove(this.#path);
    });
  }

  #reserveSpace(taskId: string, files: readonly TaskFile[]): void {
    const size = files.reduce((sum, { data }) => sum + data.length, 0);
    const otherTasksBytes = [...this.#sizes].reduce((sum, [id, bytes]) => (id === taskId ? sum : sum + bytes), 0);
    const limit = limits.task_files_bytes_max;
    if (size + otherTasksBytes > limit) {
      throw swarmError('SECRETS_UNAVAILABLE', { detail: `its tasks have more than the limit of ${limit} bytes` });
    }
    this.#sizes.set(taskId, size);
  }
  #ensureTmpfs(): Promise<void> {
    return this.#tmpfsCheck.run(async () => {
      await mkdir(this.#path, { recursive: true, mode: 0o700 });
      // Twice the limit, because each file occupies whole pages.
      await this.#tmpfs.ensure(this.#path, 2 * limits.task_files_bytes_max);
    });
  }
  /**
   * Debian mounts /run with `noexec`, and a container's mounts inherit that. A failure rejects no task, since many
   * files have an execute bit that nothing uses.
   */
  #ensureExecutable(file: string): Promise<void> {
    return this.#tmpfsCheck.run(async () => {
      try {
        await access(file, constants.X_OK).catch(() => this.#tmpfs.allowExecution(this.#path));
      } catch (error) {
        this.#log?.warn(
          { folder: this.#path, err: getErrorMessage(error) },
          'tasks cannot execute their secrets and configs: cannot mount the folder without noexec',
        );
      }
    });
  }
  async #remove(taskId: string): Promise<void> {
    this.#sizes.delete(taskId);
    await rm(join(this.#path, taskId), { recursive: true, force: true });
  }
}

async function writeTaskFile(path: string, { data, uid, gid, mode }: TaskFile): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeFile(path, data, { mode: 0o600 });
  await chown(path, uid, gid);
  await chmod(path, mode); // after chown, which removes the set-user-id bit
}

async function listNames(folder: string): Promise<string[]> {
  return (await exists(folder)) ? readdir(folder) : [];
}
async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(ignoreSystemCodes('ENOENT'))) !== undefined;
}
async function computeFolderSize(folder: string): Promise<number> {
  let size = 0;
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    size += entry.isDirectory() ? await computeFolderSize(path) : (await stat(path)).size;
  }
  return size;
}

async function withSecretsError<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof SwarmError) throw error;
    throw swarmError('SECRETS_UNAVAILABLE', { detail: getErrorMessage(error) }, { cause: error });
  }
}
