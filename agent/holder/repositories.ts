/**
 * The folders of the repositories that this node holds, in restic's own layout. A file is visible only when it is
 * complete and on the disk, and changes reach the disk in their order. restic relies on both to survive a power cut.
 */
import { createHash } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import { mapDiskResources, type DiskUse } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { Mutex } from '../../lib/mutex.js';
import { trackSpentBuffer } from '../../lib/spent-buffers.js';
import type { BudgetedFolder } from './budget.js';
import { removeTree } from './folder.js';

export const STORED_FILE_TYPES = ['data', 'index', 'keys', 'snapshots'] as const;
export type StoredFileType = (typeof STORED_FILE_TYPES)[number];

/** `name` is the SHA-256 of the content, in hex. */
export type RepositoryFile = { type: 'config' } | { type: StoredFileType; name: string };

export interface ListedFile {
  name: string;
  size: number;
}

/** The content of a file is not what its name says. */
export class ChecksumError extends Error {}

const REPOSITORY_ID = /^[A-Za-z0-9]{1,64}$/;
/** No repository can have this name. */
const UPLOADS_FOLDER = '.uploads';
/** The emptied folder of an evicted repository has this suffix, until the managers know of the eviction. */
const EVICTED_SUFFIX = '.evicted';
const BLOCK_BYTES = 4096;
/** Small chunks from the network are written together. */
const WRITE_BUFFER_BYTES = 2 ** 20;

/** A file takes whole blocks, so many tiny ones must not count as nothing. */
export const toDiskBytes = (size: number): number => Math.max(1, Math.ceil(size / BLOCK_BYTES)) * BLOCK_BYTES;

const NOTHING: DiskUse = { bytes: 0, inodes: 0 };
/** The few folders of a repository are left out. */
const toDiskUse = (size: number | undefined): DiskUse =>
  size === undefined ? NOTHING : { bytes: toDiskBytes(size), inodes: 1 };
const add = (a: DiskUse, b: DiskUse): DiskUse => mapDiskResources((resource) => a[resource] + b[resource]);
const subtract = (a: DiskUse, b: DiskUse): DiskUse => mapDiskResources((resource) => a[resource] - b[resource]);

export function assertRepositoryId(id: string): void {
  if (!REPOSITORY_ID.test(id))
    throw swarmError('INVALID_FIELD', { field: 'id of a repository', value: id, expected: 'letters and digits' });
}

export const listRepositoryIds = async (root: string): Promise<string[]> =>
  (await listNames(root)).filter((name) => REPOSITORY_ID.test(name));

export class HeldRepositories {
  readonly #root: string;
  readonly #onChange: (growth: DiskUse) => void;
  readonly #useById = new Map<string, DiskUse>();
  /** Also keeps slow syncs from occupying all threads of libuv, which the raft log needs too. */
  readonly #changes = new Mutex();
  #uploadCount = 0;

  private constructor(root: string, onChange: (growth: DiskUse) => void) {
    this.#root = root;
    this.#onChange = onChange;
  }

  /** Removes what a crash has left. Creates nothing. `onChange` gets the growth by each write or removal of a file. */
  static async open(root: string, onChange: (growth: DiskUse) => void): Promise<HeldRepositories> {
    const repositories = new HeldRepositories(root, onChange);
    if (existsSync(join(root, UPLOADS_FOLDER))) await removeTree(join(root, UPLOADS_FOLDER));
    for (const id of await repositories.listEvicted()) await repositories.#empty(id);
    await repositories.measure();
    return repositories;
  }

  get usage(): BudgetedFolder {
    const folder = existsSync(this.#root) ? this.#root : dirname(this.#root);
    return { folder, ...this.#useById.values().reduce(add, NOTHING) };
  }
  findUse(id: string): DiskUse | undefined {
    return this.#useById.get(id);
  }
  /** restic writes the config last, so a folder without one has no backup. */
  has(id: string): boolean {
    return existsSync(this.getPath(id, { type: 'config' }));
  }
  getPath(id: string, file: RepositoryFile): string {
    if (file.type === 'config') return join(this.#root, id, 'config');
    return join(this.#root, id, file.type, file.type === 'data' ? file.name.slice(0, 2) : '', file.name);
  }

  /** Reads the sizes from the disk, since an administrator may have removed files. */
  async measure(): Promise<({ id: string } & DiskUse)[]> {
    const names = await listRepositoryIds(this.#root);
    for (const id of new Set([...names, ...this.#useById.keys()])) await this.#changes.run(() => this.#measure(id));
    return [...this.#useById].map(([id, use]) => ({ id, ...use }));
  }

  async listEvicted(): Promise<string[]> {
    const names = (await listNames(this.#root)).filter((name) => name.endsWith(EVICTED_SUFFIX));
    return names.map((name) => basename(name, EVICTED_SUFFIX)).filter((id) => REPOSITORY_ID.test(id));
  }

  async list(id: string, type: StoredFileType): Promise<ListedFile[]> {
    const top = join(this.#root, id, type);
    const files: ListedFile[] = [];
    for (const folder of type === 'data' ? (await listNames(top)).map((name) => join(top, name)) : [top])
      for (const name of await listNames(folder)) {
        const size = await findSize(join(folder, name));
        if (size !== undefined) files.push({ name, size });
      }
    return files;
  }

  /** Changes whenever a file is added, removed or written to. Reads no content. */
  async computeDigest(id: string): Promise<string> {
    const hash = createHash('sha256');
    const files: RepositoryFile[] = [{ type: 'config' }];
    for (const type of STORED_FILE_TYPES)
      for (const name of (await this.list(id, type)).map((file) => file.name).sort()) files.push({ type, name });
    for (const path of files.map((file) => this.getPath(id, file))) {
      const stats = await stat(path).catch(ignoreErrno('ENOENT', undefined));
      hash.update(`${path} ${stats?.size} ${stats?.ctimeMs}\n`);
    }
    return hash.digest('hex');
  }

  /** Does nothing if the repository exists. Discards the key of an interrupted creation, which restic would refuse. */
  create(id: string): Promise<void> {
    return this.#changes.run(async () => {
      if (this.has(id)) return;
      const folder = join(this.#root, id);
      if (existsSync(folder)) await removeTree(folder);
      for (const type of STORED_FILE_TYPES) await mkdir(join(folder, type), { recursive: true, mode: 0o700 });
      for (const path of [folder, this.#root, dirname(this.#root)]) await syncPath(path);
      this.#useById.set(id, NOTHING);
    });
  }

  /** Leaves nothing after a failure. Throws ChecksumError, and ENOENT if the repository is missing. */
  async write(id: string, file: RepositoryFile, content: AsyncIterable<Buffer>): Promise<void> {
    const upload = join(this.#root, UPLOADS_FOLDER, String(++this.#uploadCount));
    await makeFolder(dirname(upload));
    try {
      const output = createWriteStream(upload, { mode: 0o600, highWaterMark: WRITE_BUFFER_BYTES });
      await pipeline(verifyContent(file, throttleBulk(content)), output);
      await this.#changes.run(() => this.#commit(id, upload, this.getPath(id, file)));
    } catch (error) {
      await rm(upload, { force: true });
      throw error;
    }
  }

  /** Throws ENOENT. */
  delete(id: string, file: RepositoryFile): Promise<void> {
    return this.#changes.run(async () => {
      const path = this.getPath(id, file);
      const { size } = await stat(path);
      await rm(path);
      this.#recordChange(id, subtract(NOTHING, toDiskUse(size)));
      await syncPath(dirname(path));
    });
  }

  /** The config goes first, so that an interrupted removal leaves nothing that looks like a backup. */
  async remove(id: string): Promise<void> {
    if (this.has(id)) await this.delete(id, { type: 'config' });
    await this.#changes.run(async () => {
      await removeTree(join(this.#root, id));
      await removeTree(this.#getEvictedPath(id));
      this.#forget(id);
    });
  }

  /** Removes a repository, and leaves a trace. Waits for no sync and no other change, since the disk is filling. */
  async evict(id: string): Promise<void> {
    const folder = join(this.#root, id);
    // The new name may need a block that the disk no longer has.
    await rename(folder, this.#getEvictedPath(id)).catch(() => removeTree(folder));
    await this.#empty(id);
    this.#forget(id);
  }

  #getEvictedPath(id: string): string {
    return join(this.#root, id + EVICTED_SUFFIX);
  }

  #empty(id: string): Promise<void> {
    return removeTree(...['config', ...STORED_FILE_TYPES].map((name) => join(this.#getEvictedPath(id), name)));
  }

  #forget(id: string): void {
    const use = this.#useById.get(id) ?? NOTHING;
    this.#useById.delete(id);
    this.#onChange(subtract(NOTHING, use));
  }

  async #commit(id: string, upload: string, path: string): Promise<void> {
    await syncPath(upload);
    await stat(join(this.#root, id)); // a late upload must not bring a removed repository back
    if (await makeFolder(dirname(path))) await syncPath(dirname(dirname(path)));
    const [{ size }, replacedSize] = [await stat(upload), await findSize(path)];
    await rename(upload, path);
    this.#recordChange(id, subtract(toDiskUse(size), toDiskUse(replacedSize)));
    await syncPath(dirname(path));
  }

  #recordChange(id: string, growth: DiskUse): void {
    this.#useById.set(id, add(this.#useById.get(id) ?? NOTHING, growth));
    this.#onChange(growth);
  }

  async #measure(id: string): Promise<void> {
    let use = toDiskUse(await findSize(this.getPath(id, { type: 'config' })));
    for (const type of STORED_FILE_TYPES)
      for (const { size } of await this.list(id, type)) use = add(use, toDiskUse(size));
    if (existsSync(join(this.#root, id))) this.#useById.set(id, use);
    else this.#useById.delete(id);
  }
}

async function* verifyContent(file: RepositoryFile, content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const hash = createHash('sha256');
  for await (const chunk of content) {
    hash.update(chunk);
    trackSpentBuffer(chunk);
    yield chunk;
  }
  if (file.type !== 'config' && hash.digest('hex') !== file.name) throw new ChecksumError('the checksum is wrong');
}

export const hasErrno = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code;

const ignoreErrno =
  <Fallback>(code: string, fallback: Fallback) =>
  (error: unknown): Fallback => {
    if (!hasErrno(error, code)) throw error;
    return fallback;
  };

const listNames = (folder: string): Promise<string[]> => readdir(folder).catch(ignoreErrno('ENOENT', []));

const findSize = (path: string): Promise<number | undefined> =>
  stat(path).then(({ size }) => size, ignoreErrno('ENOENT', undefined));

/** Returns whether it is new. Throws ENOENT if its parent is missing. */
const makeFolder = (folder: string): Promise<boolean> =>
  mkdir(folder, { mode: 0o700 }).then(() => true, ignoreErrno('EEXIST', false));

async function syncPath(path: string): Promise<void> {
  await using file = await open(path);
  await file.sync();
}
