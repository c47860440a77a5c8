/**
 * Finds out what a task has written to an anonymous volume: a database, files that may be data, or only what its
 * program can make again. A database is recognized by its files, at any path. The rest is a guess from names and times.
 */
import { constants, type Stats } from 'node:fs';
import { lstat, open, readdir } from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import { detectDatabaseFile, detectDatabaseFolder, HEAD_BYTES, isSqliteLog } from '../../lib/database-files.js';
import { GENERATED_FOLDERS } from '../../lib/programs.js';
import { isDisposablePath } from '../../model/directories/stores.js';
import type { AnonymousContent } from '../../model/volume/anonymous-content.js';
import type { TaskAnonymousVolume } from './task-volumes.js';
import { ignoreVanished, toAbsolutePath, type TreePath } from './tree.js';
import { isWrittenFile, type ContainerLifetime } from './written.js';

/** Folders of compiled templates, build output, dependencies and sockets, besides those of `isDisposablePath`. */
const GENERATED_FOLDER = new RegExp(
  `^/(var/)?run/|/(${GENERATED_FOLDERS.map((name) => RegExp.escape(name)).join('|')})/`,
);
const GENERATED_FILE = /(\.(log(\.[\d-]+)?(\.gz)?|pid|lock|tmp|temp|cache|pyc|class)|\/sess_\w+|[/_.-]cache[^/]*)$/;
const CODE_FILE = /\.(php|phtml|inc|[cm]?js|[jt]sx|ts|map|s?css|html?|twig|tpl|erb|rb|py|jar|war|jsp|so|sh|htaccess)$/;
const UPLOAD_FOLDER = /[/_.-](uploads?|attachments)\//;

/** An entrypoint copies and generates code for at most this long. Later code was installed by a user, as a plugin is. */
const STARTUP_TIME: Millis = 60_000;
/** A copy of the image's code ends this soon after its last source file. The rest are pictures, fonts and texts. */
const COPY_TAIL: Millis = 1000;

/** For a volume of which it is not known who has written what. Every file counts as written. */
export const UNKNOWN_LIFETIME: ContainerLifetime = { createdAt: 0, startedAt: Infinity };

type ScannedVolume = Pick<TaskAnonymousVolume, 'folder' | 'target'>;

/** Returns undefined if the task has written nothing. */
export async function scanContent(
  volume: ScannedVolume,
  { createdAt, startedAt }: ContainerLifetime,
  shouldStop: () => boolean,
): Promise<AnonymousContent | undefined> {
  const lifetime = { createdAt, startedAt: Number.isFinite(startedAt) ? startedAt : await estimateFirstStart(volume) };
  return (await gatherEvidence(volume, lifetime, shouldStop)).classify();
}

/**
 * The engine creates the volume with its first container. Without that time, a plugin or a generated style sheet would
 * pass for the end of a copy of the image, and all earlier uploads for a part of it.
 */
const estimateFirstStart = async ({ folder }: ScannedVolume): Promise<Millis> =>
  (await lstat(folder).catch(ignoreVanished))?.birthtimeMs || Infinity;

export const containsCode = async (volume: ScannedVolume): Promise<boolean> =>
  (await gatherEvidence(volume, UNKNOWN_LIFETIME, ({ hasCode }) => hasCode)).hasCode;

/** Scans breadth-first, so that an early stop misses only the deepest files, which mostly are those of libraries. */
async function gatherEvidence(
  { folder, target }: ScannedVolume,
  lifetime: ContainerLifetime,
  shouldStop: (evidence: ContentEvidence) => boolean,
): Promise<ContentEvidence> {
  const evidence = new ContentEvidence(lifetime);
  const folders: TreePath[] = ['.'];
  for (const parent of folders) {
    for (const name of (await readdir(toAbsolutePath(folder, parent), 'latin1').catch(ignoreVanished)) ?? []) {
      if (shouldStop(evidence)) return evidence;
      const path = `${parent}/${name}`;
      const stats = await lstat(toAbsolutePath(folder, path)).catch(ignoreVanished);
      if (stats?.isDirectory()) folders.push(path);
      if (!stats?.isFile() || stats.size === 0) continue;
      const isDatabase = isWrittenFile(stats, lifetime) && (await isDatabaseFile(toAbsolutePath(folder, path), name));
      evidence.add(target + path.slice(1), stats, isDatabase);
    }
  }
  return evidence;
}

/** SQLite may write only to the log beside a database that the image has brought. */
async function isDatabaseFile(path: Buffer, name: string): Promise<boolean> {
  if (detectDatabaseFolder([name])) return true;
  // The task may have replaced the file with a link or a pipe.
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using file = await open(path, flags).catch(ignoreVanished);
  if (!file) return false;
  const { buffer: head } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  return detectDatabaseFile(head) !== undefined || isSqliteLog(name, head);
}

/** Sums up the files of one volume. Times are those of the last modification, or -Infinity if there is no such file. */
class ContentEvidence {
  readonly #lifetime: ContainerLifetime;
  #isWritten = false;
  #hasUserFiles = false;
  #lastCodeTime = -Infinity;
  #lastOtherTime = -Infinity;
  #lastDatabaseTime = -Infinity;

  constructor(lifetime: ContainerLifetime) {
    this.#lifetime = lifetime;
  }

  get hasCode(): boolean {
    return this.#lastCodeTime > -Infinity;
  }

  /** `path` is that in the container. */
  add(path: string, stats: Stats, isDatabase: boolean): void {
    const isWritten = isWrittenFile(stats, this.#lifetime);
    const time = stats.mtimeMs;
    this.#isWritten ||= isWritten;
    if (isDatabase) this.#lastDatabaseTime = Math.max(this.#lastDatabaseTime, time);
    else if (isDisposablePath(path) || GENERATED_FOLDER.test(path) || GENERATED_FILE.test(path)) return;
    else if (CODE_FILE.test(path)) {
      if (isWritten && time > this.#lifetime.startedAt + STARTUP_TIME) this.#hasUserFiles = true;
      else if (!UPLOAD_FOLDER.test(path)) this.#lastCodeTime = Math.max(this.#lastCodeTime, time);
    } else if (isWritten && UPLOAD_FOLDER.test(path) && time >= this.#lifetime.createdAt) this.#hasUserFiles = true;
    else if (isWritten) this.#lastOtherTime = Math.max(this.#lastOtherTime, time);
  }

  classify(): AnonymousContent | undefined {
    const { hasCode } = this;
    // A copy of the code that keeps its times may bring a database along, which has no data until it is modified.
    if (hasCode && this.#lastDatabaseTime >= this.#lifetime.createdAt) return 'store_with_code';
    if (!hasCode && this.#lastDatabaseTime > -Infinity) return 'store';
    const isAfterCode = this.#lastOtherTime > this.#lastCodeTime + COPY_TAIL;
    if (this.#hasUserFiles || (isAfterCode && (!hasCode || this.#lastOtherTime >= this.#lifetime.createdAt)))
      return 'files';
    return this.#isWritten ? 'cache' : undefined;
  }
}
