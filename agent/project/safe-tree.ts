/**
 * Reads and writes below a folder in which containers may write at the same time. A path is resolved component by
 * component through open folder handles, and never through a symbolic link. Node.js has no openat(2), so /proc/self/fd
 * is used instead.
 */
import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import {
  BINARY_PROBE_BYTES,
  childOf,
  looksBinary,
  nameOf,
  parentOf,
  type Entry,
  type FileEntry,
} from '../../model/project/manifest.js';
import type { Found } from '../../model/project/merge.js';

const { O_RDONLY, O_WRONLY, O_CREAT, O_EXCL, O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = constants;
const AS_FOLDER = O_RDONLY | O_DIRECTORY | O_NOFOLLOW;
/** Non-blocking, since a task may have replaced a file with a named pipe. */
const TO_READ = O_RDONLY | O_NOFOLLOW | O_NONBLOCK;
const EXECUTABLE = 0o111;
const DRAFT = '.swarm-draft';

export interface Owner {
  uid: number;
  gid: number;
}

interface PutOptions {
  content?: AsyncIterable<Buffer> | Buffer[];
  /** Default: the owner of the replaced entry, or else the owner of the parent folder. */
  owner?: Owner;
  /** Resolve only after the entry is flushed to disk. */
  flush?: boolean;
  /** The file's modification time. Default: now. */
  time?: Millis;
}

/** Ignores the errors for a path that does not exist, or that has a file or a link in place of a folder. */
function unlessAbsent(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR' || error.code === 'ELOOP') return undefined;
  throw error;
}

const inside = ({ fd }: fs.FileHandle, name: string): string => `/proc/self/fd/${fd}/${name}`;

/** Not safe for concurrent callers. Throws the errors of the file system. */
export class SafeTree {
  /** The open folders, from the root down to the most recently used folder. */
  readonly #chain: { path: string; handle: fs.FileHandle }[];

  static async with<Result>(top: string, use: (tree: SafeTree) => Promise<Result>): Promise<Result> {
    const tree = new SafeTree(await fs.open(top, O_RDONLY | O_DIRECTORY));
    try {
      return await use(tree);
    } finally {
      for (const { handle } of tree.#chain) await handle.close();
    }
  }
  private constructor(top: fs.FileHandle) {
    this.#chain = [{ path: '', handle: top }];
  }

  stat(path: string): Promise<Stats | undefined> {
    return this.#placeOf(path)
      .then((place) => fs.lstat(place))
      .catch(unlessAbsent);
  }
  /**
   * Yields everything below the folder, each folder before its content. Without `isRecursive`, yields only one level.
   */
  async *walk(folder = '', descends = true): AsyncGenerator<{ path: string; stats: Stats | undefined }> {
    const names = await this.#folder(folder)
      .then((handle) => fs.readdir(inside(handle, '.')))
      .catch(unlessAbsent);
    for (const path of (names ?? []).map((name) => childOf(folder, name))) {
      const stats = await this.stat(path); // undefined: gone, or the name is not UTF-8
      yield { path, stats };
      if (descends && stats?.isDirectory()) yield* this.walk(path);
    }
  }
  /** Describes the entry at `path`. A file is hashed only if its size is in `sizes`. */
  async read(path: string, sizes: readonly number[]): Promise<Found | undefined> {
    const stats = await this.stat(path);
    if (!stats) return undefined;
    const mode = stats.mode & 0o7777;
    if (stats.isDirectory()) return { kind: 'folder', mode };
    if (stats.isSymbolicLink()) return { kind: 'link', target: await fs.readlink(await this.#placeOf(path)) };
    if (!stats.isFile()) return { kind: 'other' };
    const isWhole = sizes.includes(stats.size);
    const file = await fs.open(await this.#placeOf(path), TO_READ).catch(unlessAbsent);
    if (!file) return { kind: 'other' };
    const hash = createHash('sha256');
    let isBinary: boolean | undefined;
    for await (const piece of file.createReadStream({ end: isWhole ? stats.size : BINARY_PROBE_BYTES })) {
      isBinary ??= looksBinary(piece as Buffer);
      hash.update(piece as Buffer);
    }
    return {
      kind: 'file',
      mode,
      size: stats.size,
      hash: isWhole ? hash.digest('hex') : '',
      isBinary: isBinary ?? false,
    };
  }

  /** Creates or replaces an entry. A reader sees either the old file or the new file. */
  async put(path: string, entry: Entry, { content = [], owner, flush = false, time }: PutOptions = {}): Promise<void> {
    const folder = await this.#folder(parentOf(path));
    const place = inside(folder, nameOf(path) || '.');
    const old = await fs.lstat(place).catch(unlessAbsent);
    const { uid, gid } = owner ?? old ?? (await folder.stat());
    if (entry.kind === 'folder') {
      if (!old) await fs.mkdir(place, 0o700);
      await this.chown(path, { uid, gid });
      return this.chmod(path, entry.mode);
    }
    const draft = old || flush ? inside(folder, DRAFT) : place;
    if (draft !== place) await fs.rm(draft, { force: true });
    if (entry.kind === 'link') {
      await fs.symlink(entry.target, draft);
      await fs.lchown(draft, uid, gid);
    } else {
      const file = await fs.open(draft, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
      try {
        for await (const piece of content) await file.writeFile(piece);
        await file.chown(uid, gid);
        await file.chmod(entry.mode);
        if (time !== undefined) await file.utimes(time / 1000, time / 1000);
        if (flush) await file.sync();
      } finally {
        await file.close();
      }
    }
    if (draft !== place) await fs.rename(draft, place);
    if (flush) await folder.sync();
  }
  /**
   * Rewrites a file in place, so that its mounts and hard links see the change. An executable is replaced instead,
   * since it may be running.
   */
  async overwrite(path: string, entry: FileEntry, { content, time }: { content: Buffer; time: Millis }): Promise<void> {
    const present = await this.stat(path);
    const isRewritable = present?.isFile() && ((present.mode | entry.mode) & EXECUTABLE) === 0;
    if (!isRewritable) return this.put(path, entry, { content: [content], time, flush: true });
    const file = await fs.open(await this.#placeOf(path), O_WRONLY | O_NOFOLLOW | O_NONBLOCK);
    try {
      // Truncate first: if a task has meanwhile put a device there, this fails before any write.
      await file.truncate(content.length);
      await file.writeFile(content);
      await file.chmod(entry.mode);
      await file.utimes(time / 1000, time / 1000);
      await file.sync();
    } finally {
      await file.close();
    }
  }
  async touch(path: string, time: Millis): Promise<void> {
    await fs.lutimes(await this.#placeOf(path), time / 1000, time / 1000).catch(unlessAbsent);
  }
  /** Removes an entry, unless it is a folder that is not empty. */
  async remove(path: string): Promise<void> {
    const stats = await this.stat(path);
    if (!stats) return;
    await (stats.isDirectory() ? fs.rmdir : fs.unlink)(await this.#placeOf(path)).catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOTEMPTY' && error.code !== 'EBUSY') throw error;
      },
    );
  }
  async chmod(path: string, mode: number): Promise<void> {
    const file = await fs.open(await this.#placeOf(path), TO_READ);
    await file.chmod(mode).finally(() => file.close());
  }
  async chown(path: string, { uid, gid }: Owner): Promise<void> {
    await fs.lchown(await this.#placeOf(path), uid, gid);
  }
  /** Creates a hard link to the entry outside the tree. A symbolic link is linked itself, not followed. */
  async link(path: string, to: string): Promise<void> {
    await fs.link(await this.#placeOf(path), to);
  }

  async #placeOf(path: string): Promise<string> {
    return inside(await this.#folder(parentOf(path)), nameOf(path) || '.');
  }
  async #folder(path: string): Promise<fs.FileHandle> {
    const known = this.#chain.findIndex((one) => one.path === path);
    const open = this.#chain[known];
    if (open) {
      for (const { handle } of this.#chain.splice(known + 1)) await handle.close();
      return open.handle;
    }
    const handle = await fs.open(inside(await this.#folder(parentOf(path)), nameOf(path)), AS_FOLDER);
    this.#chain.push({ path, handle });
    return handle;
  }
}
