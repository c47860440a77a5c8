/**
 * Reads and writes files below a folder in which containers may write at the same time. A container could replace a
 * subfolder with a symbolic link, to make the agent access other files of the host. So a path is resolved component by
 * component through open folder handles, and never through a symbolic link. Node.js has no openat(2), so /proc/self/fd
 * is used instead.
 */
import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import {
  BINARY_PROBE_BYTES,
  joinPath,
  looksBinary,
  getBaseName,
  getParentPath,
  type ManifestEntry,
  type FileEntry,
} from '../../model/project/manifest.js';
import type { FoundEntry } from '../../model/project/merge.js';

const { O_RDONLY, O_WRONLY, O_CREAT, O_EXCL, O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = constants;
const FOLDER_FLAGS = O_RDONLY | O_DIRECTORY | O_NOFOLLOW;
/** Non-blocking, since a task may have replaced a file with a named pipe. */
const READ_FLAGS = O_RDONLY | O_NOFOLLOW | O_NONBLOCK;
const EXECUTABLE = 0o111;
const TEMP_NAME = '.swarm-draft';

export interface FileOwnerIds {
  uid: number;
  gid: number;
}

interface PutOptions {
  content?: AsyncIterable<Buffer> | Buffer[];
  /** Default: the owner of the replaced entry, or else the owner of the parent folder. */
  owner?: FileOwnerIds;
  /** Resolve only after the entry is flushed to disk. */
  flush?: boolean;
  /** The file's modification time. Default: now. */
  time?: Millis;
}

/** Ignores the errors for a path that does not exist, or that has a file or a link in place of a folder. */
const ignoreAbsent = ignoreSystemCodes('ENOENT', 'ENOTDIR', 'ELOOP');

const toFdPath = ({ fd }: fs.FileHandle, name: string): string => `/proc/self/fd/${fd}/${name}`;

/** Not safe for concurrent callers. Throws the errors of the file system. */
export class SafeTree {
  /** The open folders, from the root down to the most recently used folder. */
  readonly #openFolders: { path: string; handle: fs.FileHandle }[];

  static async with<Result>(root: string, use: (tree: SafeTree) => Promise<Result>): Promise<Result> {
    const tree = new SafeTree(await fs.open(root, O_RDONLY | O_DIRECTORY));
    try {
      return await use(tree);
    } finally {
      for (const { handle } of tree.#openFolders) await handle.close();
    }
  }
  private constructor(root: fs.FileHandle) {
    this.#openFolders = [{ path: '', handle: root }];
  }

  stat(path: string): Promise<Stats | undefined> {
    return this.#resolve(path)
      .then((fdPath) => fs.lstat(fdPath))
      .catch(ignoreAbsent);
  }
  /**
   * Yields everything below the folder, each folder before its content. Without `isRecursive`, yields only one level.
   */
  async *walk(folder = '', isRecursive = true): AsyncGenerator<{ path: string; stats: Stats | undefined }> {
    const names = await this.#openFolder(folder)
      .then((handle) => fs.readdir(toFdPath(handle, '.')))
      .catch(ignoreAbsent);
    for (const path of (names ?? []).map((name) => joinPath(folder, name))) {
      const stats = await this.stat(path); // undefined: gone, or the name is not UTF-8
      yield { path, stats };
      if (isRecursive && stats?.isDirectory()) yield* this.walk(path);
    }
  }
  /**
   * Describes the entry at `path`. `sizes` are the sizes of the files that the caller will compare it with. A file of
   * any other size cannot match, and is not hashed.
   */
  async read(path: string, sizes: readonly number[]): Promise<FoundEntry | undefined> {
    const stats = await this.stat(path);
    if (!stats) return undefined;
    const mode = stats.mode & 0o7777;
    if (stats.isDirectory()) return { kind: 'folder', mode };
    if (stats.isSymbolicLink()) return { kind: 'link', target: await fs.readlink(await this.#resolve(path)) };
    if (!stats.isFile()) return { kind: 'other' };
    const shouldHash = sizes.includes(stats.size);
    const file = await fs.open(await this.#resolve(path), READ_FLAGS).catch(ignoreAbsent);
    if (!file) return { kind: 'other' };
    const hash = createHash('sha256');
    let isBinary: boolean | undefined;
    for await (const chunk of file.createReadStream({ end: shouldHash ? stats.size : BINARY_PROBE_BYTES })) {
      isBinary ??= looksBinary(chunk as Buffer);
      hash.update(chunk as Buffer);
    }
    return {
      kind: 'file',
      mode,
      size: stats.size,
      hash: shouldHash ? hash.digest('hex') : '',
      isBinary: isBinary ?? false,
    };
  }

  /** Returns undefined unless a regular file is at `path`. */
  async openFile(path: string): Promise<fs.FileHandle | undefined> {
    if (!(await this.stat(path))?.isFile()) return undefined;
    const file = await fs.open(await this.#resolve(path), READ_FLAGS).catch(ignoreAbsent);
    if (!file || (await file.stat()).isFile()) return file;
    await file.close();
    return undefined;
  }

  /**
   * Creates or replaces the file, folder or symbolic link that `entry` describes. A process that reads the file
   * meanwhile sees either the old file or the new file.
   */
  async put(
    path: string,
    entry: ManifestEntry,
    { content = [], owner, flush = false, time }: PutOptions = {},
  ): Promise<void> {
    const folder = await this.#openFolder(getParentPath(path));
    const fdPath = toFdPath(folder, getBaseName(path) || '.');
    const old = await fs.lstat(fdPath).catch(ignoreAbsent);
    const { uid, gid } = owner ?? old ?? (await folder.stat());
    if (entry.kind === 'folder') {
      if (!old) await fs.mkdir(fdPath, 0o700);
      await this.chown(path, { uid, gid });
      return this.chmod(path, entry.mode);
    }
    const tempPath = old || flush ? toFdPath(folder, TEMP_NAME) : fdPath;
    if (tempPath !== fdPath) await fs.rm(tempPath, { force: true });
    if (entry.kind === 'link') {
      await fs.symlink(entry.target, tempPath);
      await fs.lchown(tempPath, uid, gid);
    } else {
      await using file = await fs.open(tempPath, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
      for await (const chunk of content) await file.writeFile(chunk);
      await file.chown(uid, gid);
      await file.chmod(entry.mode);
      if (time !== undefined) await file.utimes(time / 1000, time / 1000);
      if (flush) await file.sync();
    }
    if (tempPath !== fdPath) await fs.rename(tempPath, fdPath);
    if (flush) await folder.sync();
  }
  /**
   * Rewrites a file in place, so that its mounts and hard links see the change. An executable is replaced instead,
   * since it may be running.
   */
  async overwrite(path: string, entry: FileEntry, { content, time }: { content: Buffer; time: Millis }): Promise<void> {
    const existing = await this.stat(path);
    const isRewritable = existing?.isFile() && ((existing.mode | entry.mode) & EXECUTABLE) === 0;
    if (!isRewritable) return this.put(path, entry, { content: [content], time, flush: true });
    await using file = await fs.open(await this.#resolve(path), O_WRONLY | O_NOFOLLOW | O_NONBLOCK);
    // Truncate first: if a task has meanwhile put a device there, this fails before any write.
    await file.truncate(content.length);
    await file.writeFile(content);
    await file.chmod(entry.mode);
    await file.utimes(time / 1000, time / 1000);
    await file.sync();
  }
  async touch(path: string, time: Millis): Promise<void> {
    await fs.lutimes(await this.#resolve(path), time / 1000, time / 1000).catch(ignoreAbsent);
  }
  /** Removes an entry, unless it is a folder that is not empty. */
  async remove(path: string): Promise<void> {
    const stats = await this.stat(path);
    if (!stats) return;
    await (stats.isDirectory() ? fs.rmdir : fs.unlink)(await this.#resolve(path)).catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOTEMPTY' && error.code !== 'EBUSY') throw error;
      },
    );
  }
  async chmod(path: string, mode: number): Promise<void> {
    const file = await fs.open(await this.#resolve(path), READ_FLAGS);
    await file.chmod(mode).finally(() => file.close());
  }
  async chown(path: string, { uid, gid }: FileOwnerIds): Promise<void> {
    await fs.lchown(await this.#resolve(path), uid, gid);
  }
  /** Creates a hard link to the entry outside the tree. A symbolic link is linked itself, not followed. */
  async link(path: string, to: string): Promise<void> {
    await fs.link(await this.#resolve(path), to);
  }

  async #resolve(path: string): Promise<string> {
    return toFdPath(await this.#openFolder(getParentPath(path)), getBaseName(path) || '.');
  }
  async #openFolder(path: string): Promise<fs.FileHandle> {
    const index = this.#openFolders.findIndex((folder) => folder.path === path);
    const cached = this.#openFolders[index];
    if (cached) {
      for (const { handle } of this.#openFolders.splice(index + 1)) await handle.close();
      return cached.handle;
    }
    const handle = await fs.open(
      toFdPath(await this.#openFolder(getParentPath(path)), getBaseName(path)),
      FOLDER_FLAGS,
    );
    this.#openFolders.push({ path, handle });
    return handle;
  }
}
