/** Writes the logs that ended containers have beside a mounted SQLite file into that file. README.md says why. */
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, readFile, realpath, rename, rm, writeFile, type FileHandle } from 'node:fs/promises';
import { uptime } from 'node:os';
import { dirname, join, posix } from 'node:path';
import type { Clock, Millis } from '../../lib/clock.js';
import { hasSqliteName } from '../../lib/database-files.js';
import { getErrorMessage, hasCode, swarmError } from '../../lib/errors.js';
import { syncFolder } from '../../lib/files.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { SQLITE } from '../../lib/programs.js';
import type { Task } from '../../proto/types.js';
import type { Engine } from '../engine/engine.js';
import { createFilesystemCheck } from '../host-paths/calls.js';
import { isOnSharedMount, parseMountInfo } from '../host-paths/mount-table.js';
import { LINK_PROBE, PathInspector } from '../host-paths/path-inspector.js';
import { SafeTree } from '../project/safe-tree.js';
import { isBelowAny } from '../shared-folders/links.js';
import { ignoreVanished } from '../volumes/tree.js';
import {
  copyFilesBeside,
  findFileSize,
  listFileMounts,
  listSameFileMounts,
  type FileMountUse,
  type LogEngine,
} from './containers.js';
import { LOG_READERS, readAt, replayLog, type LogReplay } from './log-format.js';

const SQLITE_MAGIC = Buffer.from(SQLITE.file.magic);

/** Two writers in a crash loop must not fill the disk. */
const SET_ASIDE_MAX = 50;

/** Tasks without such a mount cost no call. */
export const mayMountSingleFile = ({ spec }: Task): boolean =>
  spec.container_spec.mounts.some(
    ({ type, read_only, volume_options }) => !read_only && (type === 'bind' || Boolean(volume_options?.subpath)),
  );

interface SqliteRecoveryOptions {
  engine: LogEngine;
  /** Whether a path means the same to this process as to the engine. */
  seesEngineFiles: () => Promise<boolean>;
  /** Returns the host paths that are shared writable with a stack. Default: none. */
  listSharedFolders?: (() => readonly string[]) | undefined;
  /** For the progress of each ended container, and the logs that are set aside. */
  folder: string;
  clock: Clock;
  log: Log;
}

/** Returns undefined for an engine whose containers have no files. */
export function createSqliteRecovery(
  { client: engine }: Engine,
  { stateDir, clock, log }: { stateDir: string; clock: Clock; log: Log },
  listSharedFolders?: () => readonly string[],
): SqliteRecovery | undefined {
  if (!engine) return undefined;
  const seesEngineFiles = createFilesystemCheck(engine);
  return new SqliteRecovery({
    engine,
    seesEngineFiles,
    listSharedFolders,
    folder: join(stateDir, 'sqlite-logs'),
    clock,
    log,
  });
}

type EndedUse = FileMountUse & { endedAt: Millis };

export class SqliteRecovery {
  readonly #options: SqliteRecoveryOptions;
  readonly #paths: PathInspector;
  readonly #mutexes = new Map<string, Mutex>();

  constructor(options: SqliteRecoveryOptions) {
    this.#options = options;
    this.#paths = new PathInspector(options.clock, LINK_PROBE);
  }

  /**
   * Gives each database that the container mounts the logs of all ended tasks. Idempotent. Throws ENGINE_UNREACHABLE
   * and SQLITE_LOG_UNRECOVERED.
   */
  async recover(containerId: string): Promise<void> {
    for (const mount of await listFileMounts(this.#options.engine, containerId)) {
      try {
        await using database = await this.#openDatabase(mount);
        if (!database) continue;
        const mutex = this.#mutexes.getOrInsertComputed(join(mount.source, mount.subpath), () => new Mutex());
        await mutex.run(() => this.#recoverDatabase(mount, database));
      } catch (error) {
        if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
        throw swarmError(
          'SQLITE_LOG_UNRECOVERED',
          { path: mount.target, why: getErrorMessage(error) },
          { cause: error },
        );
      }
    }
  }

  /** Call this once the container has been removed. Never rejects. */
  async forget(containerId: string): Promise<void> {
    await Promise.allSettled([rm(this.#getContainerFolder(containerId), { recursive: true, force: true })]);
  }

  #getContainerFolder(containerId: string): string {
    return join(this.#options.folder, 'containers', containerId);
  }

  /** Returns undefined for anything but a database. An encrypted one is known only by its name. */
  async #openDatabase({ source, isPinned, subpath, target }: FileMountUse): Promise<FileHandle | undefined> {
    if (subpath === '' && !(await this.#options.seesEngineFiles())) return undefined;
    const path = join(source, subpath);
    const found = (await this.#paths.inspect([path])).get(path);
    if (found?.content !== 'file') return undefined;
    // A task may have put a link into its volume, or into a shared folder.
    const hostPath =
      isPinned || isBelowAny(source, this.#options.listSharedFolders?.() ?? []) ? source : found.realPath;
    const [root, name] = subpath === '' ? ['/', hostPath.slice(1)] : [source, posix.normalize(subpath)];
    return SafeTree.with(root, async (tree) => {
      await using file = await tree.openFile(name);
      if (!file) return undefined;
      const isDatabase = hasSqliteName(target) || (await readAt(file, 0, SQLITE_MAGIC.length))?.equals(SQLITE_MAGIC);
      // This handle only names the file, which is opened for writing when there is something to write.
      return isDatabase ? await open(`/proc/self/fd/${file.fd}`) : undefined;
    });
  }

  async #recoverDatabase(own: FileMountUse, database: FileHandle): Promise<void> {
    const uses = await listSameFileMounts(this.#options.engine, own);
    const ended = uses.filter((use): use is EndedUse => use.endedAt !== undefined);
    // The latest log wins, since its task has not seen the commits in earlier ones.
    for (const use of ended.sort((a, b) => b.endedAt - a.endedAt)) {
      // A container that was started again from outside has a further end.
      const base = join(this.#getContainerFolder(use.containerId), `${use.endedAt}.${encodeURIComponent(use.target)}`);
      if (existsSync(`${base}.done`)) continue;
      // Reading a container may take long, so a log that cannot fit is set aside only when its container is removed.
      const mayFit = existsSync(`${base}.begun`) || !(await hasChangedSince(database, use, use.startedAt));
      if (mayFit || use.containerId === own.containerId) await this.#recoverLogs(use, base, database, uses);
    }
  }

  /** `base` begins the names of the files that this method keeps. */
  async #recoverLogs(use: EndedUse, base: string, database: FileHandle, uses: readonly FileMountUse[]): Promise<void> {
    const { engine, log } = this.#options;
    const copies = new Map(Object.keys(LOG_READERS).map((suffix) => [suffix, base + suffix]));
    // The replay itself changes the file, so the checks would fail after an interruption.
    const isResumed = existsSync(`${base}.begun`);
    const writtenAt = isResumed ? 0 : await copyFilesBeside(engine, use, copies);
    await using stack = new AsyncDisposableStack();
    const logs: { suffix: string; file: FileHandle; replay: LogReplay }[] = [];
    for (const [suffix, read] of Object.entries(LOG_READERS)) {
      const file = stack.use(await open(base + suffix).catch(ignoreVanished));
      const replay = file && (await read(file));
      if (replay) logs.push({ suffix, file, replay });
    }
    const obstacle = logs.length > 0 && !isResumed && (await this.#findObstacle(use, writtenAt, database, uses));
    const facts = { container: use.containerName, file: use.target };
    if (obstacle) {
      for (const { suffix } of logs) {
        const copy = await this.#setAside(use, base, suffix);
        log.error({ ...facts, copy }, `set the log of a SQLite file aside, since ${obstacle}`);
      }
    } else if (logs.length > 0) {
      await using writable = await open(`/proc/self/fd/${database.fd}`, 'r+');
      await createMarker(`${base}.begun`);
      for (const { file, replay } of logs) await replayLog(file, replay, writable);
      log.info(facts, 'wrote the log of an ended task into its SQLite file');
    }
    // Without it, a log could be replayed over later commits. A full disk holds no task that has left no log.
    await createMarker(`${base}.done`).catch((error: unknown) => {
      if (logs.length > 0) throw error;
    });
    for (const copy of copies.values()) await rm(copy, { force: true });
  }

  /** Says why the logs, which were last written at `writtenAt`, may no longer fit the database. */
  async #findObstacle(
    use: EndedUse,
    writtenAt: Millis,
    database: FileHandle,
    uses: readonly FileMountUse[],
  ): Promise<string | undefined> {
    const { engine, clock } = this.#options;
    if (await hasChangedSince(database, use, writtenAt)) return 'the file has changed after the end of the container';
    for (const { containerId, containerName, target } of uses.filter(({ isRunning }) => isRunning))
      if (await findFileSize(engine, containerId, `${target}-wal`))
        return `${containerName} has written to a log of its own`;
    if (use.startedAt > clock.now() - uptime() * 1000) return undefined;
    const mounts = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));
    return isOnSharedMount(await realpath(`/proc/self/fd/${database.fd}`), mounts)
      ? 'another host may have used the file while this one was off'
      : undefined;
  }

  async #setAside({ endedAt, containerName, target }: EndedUse, base: string, suffix: string): Promise<string> {
    const folder = join(this.#options.folder, 'set-aside');
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const name of (await readdir(folder)).sort().slice(0, 1 - SET_ASIDE_MAX)) await rm(join(folder, name));
    const copy = join(folder, `${endedAt}.${containerName}.${posix.basename(target)}${suffix}`);
    await rename(base + suffix, copy);
    return copy;
  }
}

/**
 * Whether the database was written or replaced after the container's end. In a power cut, that end is the engine's next
 * start, when the clock may not be set yet. So it counts only if it follows `ranAt`, a time at which the container ran.
 */
async function hasChangedSince(database: FileHandle, { endedAt }: EndedUse, ranAt: Millis): Promise<boolean> {
  const { mtimeMs, birthtimeMs } = await database.stat();
  return endedAt >= ranAt && Math.floor(Math.max(mtimeMs, birthtimeMs)) > endedAt;
}

async function createMarker(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeFile(path, '', { flush: true });
  await syncFolder(dirname(path));
}
