/**
 * The folders of the repositories that this node holds, in restic's own layout. A file is visible only when it is
 * complete and on the disk, and changes reach the disk in their order. restic relies on both to survive a power cut.
 */
import { createHash } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { throttleBulk } from '../../lib/bulk-throttle.js';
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
const BLOCK_BYTES = 4096;
/** Small chunks from the network are written together. */
const WRITE_BUFFER_BYTES = 2 ** 20;

/** A file takes whole blocks, so many tiny ones must not count as nothing. */
export const toDiskBytes = (size: number): number => Math.max(1, Math.ceil(size / BLOCK_BYTES)) * BLOCK_BYTES;

export function assertRepositoryId(id: string): void {
  if (!REPOSITORY_ID.test(id))
    throw swarmError('INVALID_FIELD', { field: 'id of a repository', value: id, expected: 'letters and digits' });
}

export const listRepositoryIds = async (root: string): Promise<string[]> =>
  (await listNames(root)).filter((name) => REPOSITORY_ID.test(name));

export class HeldRepositories {
  readonly #root: string;
  readonly #onChange: (bytes: number) => void;
  readonly #bytesById = new Map<string, number>();
  /** Also keeps slow syncs from occupying all threads of libuv, which the raft log needs too. */
  readonly #changes = new Mutex();
  #uploadCount = 0;

  private constructor(root: string, onChange: (bytes: number) => void) {
    this.#root = root;
    this.#onChange = onChange;
  }

  /** Removes what a crash has left. Creates nothing. `onChange` gets the growth by each write or removal of a file. */
  static async open(root: string, onChange: (bytes: number) => void): Promise<HeldRepositories> {
    const repositories = new HeldRepositories(root, onChange);
    if (existsSync(join(root, UPLOADS_FOLDER))) await removeTree(join(root, UPLOADS_FOLDER));
    await repositories.measure();
    return repositories;
  }

  get usage(): BudgetedFolder {
    const folder = existsSync(this.#root) ? this.#root : dirname(this.#root);
    return { folder, bytes: this.#bytesById.values().reduce((sum, bytes) => sum + bytes, 0) };
  }
  getBytes(id: string): number {
    return this.#bytesById.get(id) ?? 0;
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
  async measure(): Promise<{ id: string; bytes: number }[]> {
    const names = await listRepositoryIds(this.#root);
    for (const id of new Set([...names, ...this.#bytesById.keys()])) await this.#changes.run(() => this.#measure(id));
    return [...this.#bytesById].map(([id, bytes]) => ({ id, bytes }));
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
      this.#bytesById.set(id, 0);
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
      this.#recordChange(id, -toDiskBytes(size));
      await syncPath(dirname(path));
    });
  }

  /** The config goes first, so that an interrupted removal leaves nothing that looks like a backup. */
  async remove(id: string): Promise<void> {
    if (this.has(id)) await this.delete(id, { type: 'config' });
    await this.#changes.run(async () => {
      await removeTree(join(this.#root, id));
      this.#onChange(-this.getBytes(id));
      this.#bytesById.delete(id);
    });
  }

  async #commit(id: string, upload: string, path: string): Promise<void> {
    await syncPath(upload);
    await stat(join(this.#root, id)); // a late upload must not bring a removed repository back
    if (await makeFolder(dirname(path))) await syncPath(dirname(dirname(path)));
    const [{ size }, replacedSize] = [await stat(upload), await findSize(path)];
    await rename(upload, path);
    this.#recordChange(id, toDiskBytes(size) - (replacedSize === undefined ? 0 : toDiskBytes(replacedSize)));
    await syncPath(dirname(path));
  }

  #recordChange(id: string, bytes: number): void {
    this.#bytesById.set(id, Math.max(0, this.getBytes(id) + bytes));
    this.#onChange(bytes);
  }

  async #measure(id: string): Promise<void> {
    if (!existsSync(join(this.#root, id))) return void this.#bytesById.delete(id);
    const configSize = await findSize(this.getPath(id, { type: 'config' }));
    let bytes = configSize === undefined ? 0 : toDiskBytes(configSize);
    for (const type of STORED_FILE_TYPES) for (const { size } of await this.list(id, type)) bytes += toDiskBytes(size);
    this.#bytesById.set(id, bytes);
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
