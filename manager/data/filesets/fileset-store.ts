/**
 * Stores filesets on this manager's disk. It is packed into one file with its manifest (the list of its files), and
 * identified by its stack and digest. An upload in progress is a "draft".
 *
 * Owns: its folder, which it creates when the first fileset arrives. Never: keeps a fileset that it has not verified
 * and flushed, or fills the disk.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync } from 'node:fs';
import { appendFile, mkdir, open, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Millis } from '../../../lib/clock.js';
import { readDiskSpace, isDiskFull } from '../../../lib/disk.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { syncFolder } from '../../../lib/files.js';
import { limits } from '../../../lib/limits.js';
import { assembleFileset, readFileset, verifyFileset, type Fileset } from '../../../model/project/fileset.js';
import {
  computeManifestDigest,
  createFilesetDamagedError,
  isDigest,
  type FilesetManifest,
} from '../../../model/project/manifest.js';
import type { FilesetChunk } from '../../../proto/gen/swarm/v1/FilesetChunk.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';

const computeShortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 32);
/** Returns the name of the fileset's file. */
export const getFilesetKey = ({ stack, digest }: FilesetRef): string =>
  `${computeShortHash(stack)}.${isDigest(digest) ? digest : computeShortHash(digest)}`;

/** Content that cannot be compressed grows a little when it is packed. */
const PACKED_BYTES_MAX = 1.01 * (limits.fileset_bytes_max + limits.fileset_manifest_bytes_max);

export class FilesetStore {
  readonly #folder: string;
  readonly #clock: Clock;
  /** When each file, including drafts, was last needed, by the monotonic clock. */
  readonly #usedAt = new Map<string, Millis>();
  #downloads = 0;

  constructor(folder: string, clock: Clock) {
    this.#folder = folder;
    this.#clock = clock;
    for (const name of existsSync(folder) ? readdirSync(folder) : []) this.#touch(name);
  }

  get isEmpty(): boolean {
    return this.#usedAt.size === 0;
  }
  /**
   * Whether the fileset is stored. This counts as a use. Checks the disk, since somebody may have emptied the folder.
   */
  has(fileset: FilesetRef): boolean {
    const key = getFilesetKey(fileset);
    if (!this.#usedAt.has(key) || !existsSync(this.#getPath(key))) return false;
    this.#touch(key);
    return true;
  }

  /** Throws FILESET_MISSING. */
  async read(fileset: FilesetRef, offset: number): Promise<FilesetChunk> {
    if (offset === 0) await this.#readVerified(fileset, verifyFileset);
    if (!this.has(fileset)) throw swarmError('FILESET_MISSING', { stack: fileset.stack });
    await using file = await open(this.#getPath(getFilesetKey(fileset)));
    const { size } = await file.stat();
    const buffer = Buffer.alloc(Math.max(0, Math.min(limits.fileset_chunk_bytes, size - offset)));
    const { bytesRead } = await file.read({ buffer, position: offset });
    return { data: buffer.subarray(0, bytesRead), is_last: offset + bytesRead >= size };
  }
  /** Verifies the packed file, and opens it for reading. Throws FILESET_MISSING. */
  async openPacked(fileset: FilesetRef): Promise<{ size: number; content: AsyncIterable<Buffer> }> {
    await this.#readVerified(fileset, verifyFileset);
    const path = this.#getPath(getFilesetKey(fileset));
    return { size: (await stat(path)).size, content: createReadStream(path) };
  }
  /** Throws FILESET_MISSING. */
  readManifest(fileset: FilesetRef): Promise<FilesetManifest> {
    return this.#readVerified(fileset, (packed, digest) => readFileset(packed, digest, ({ manifest }) => manifest));
  }

  /** Adds a chunk of an upload. A repeated chunk is not an error. Throws FILESET_DAMAGED and FILESET_NO_ROOM. */
  async append(fileset: FilesetRef, upload: string, offset: number, { data, is_last }: FilesetChunk): Promise<void> {
    if (this.has(fileset)) return;
    const draft = `${getFilesetKey(fileset)}.draft-${computeShortHash(upload)}`;
    const path = this.#getPath(draft);
    try {
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      if (offset + data.length > PACKED_BYTES_MAX) throw createFilesetDamagedError('they are too large');
      if (readDiskSpace(this.#folder).free - data.length < limits.fileset_free_bytes)
        throw swarmError('FILESET_NO_ROOM', {});
      this.#touch(draft);
      if (offset === 0) await writeFile(path, '', { mode: 0o600 });
      const size = existsSync(path) ? (await stat(path)).size : 0;
      if (size < offset) throw createFilesetDamagedError('a part of the upload is missing. Deploy again');
      await appendFile(path, data.subarray(size - offset), { flush: is_last });
      if (is_last) await this.#commitDraft(fileset, draft);
    } catch (error) {
      await this.#remove(draft);
      throw isDiskFull(error) ? swarmError('FILESET_NO_ROOM', {}, { cause: error }) : error;
    }
  }
  /** Stores a whole packed fileset, such as one downloaded from another manager. */
  async save(fileset: FilesetRef, packed: AsyncIterable<Buffer>): Promise<void> {
    const upload = `download ${++this.#downloads}`;
    let offset = 0;
    for await (const data of packed) {
      await this.append(fileset, upload, offset, { data, is_last: false });
      offset += data.length;
    }
    await this.append(fileset, upload, offset, { data: Buffer.alloc(0), is_last: true });
  }

  /**
   * Builds and stores the fileset with the manifest `text`, from the files of the stored filesets `parts`. Throws
   * FILESET_MISSING, and the errors of `append`.
   */
  async assemble(stack: string, text: string, parts: readonly string[]): Promise<FilesetRef> {
    const assembled = { stack, digest: computeManifestDigest(text) };
    const assembleFrom = async (opened: readonly Fileset[]): Promise<void> => {
      const digest = parts[opened.length];
      if (digest === undefined) return this.save(assembled, assembleFileset(text, opened));
      const { content } = await this.openPacked({ stack, digest });
      return readFileset(content, digest, (part) => assembleFrom([...opened, part]));
    };
    if (parts.length > limits.fileset_parts_max) throw createFilesetDamagedError('they have too many parts');
    await assembleFrom([]);
    return assembled;
  }

  /** Removes the files that have not been used for some time. */
  async sweep(): Promise<void> {
    const cutoff = this.#clock.monotonic() - limits.fileset_keep_ms;
    for (const [name, usedAt] of this.#usedAt) if (usedAt < cutoff) await this.#remove(name);
  }

  async #commitDraft(fileset: FilesetRef, draft: string): Promise<void> {
    await verifyFileset(createReadStream(this.#getPath(draft)), fileset.digest);
    await rename(this.#getPath(draft), this.#getPath(getFilesetKey(fileset)));
    await syncFolder(this.#folder);
    this.#usedAt.delete(draft);
    this.#touch(getFilesetKey(fileset));
  }
  /** Reads a fileset with `read`. A damaged file is removed, so that another manager's copy replaces it. */
  async #readVerified<Result>(
    fileset: FilesetRef,
    read: (packed: AsyncIterable<Buffer>, digest: string) => Promise<Result>,
  ): Promise<Result> {
    const createMissingError = (cause?: unknown): Error =>
      swarmError('FILESET_MISSING', { stack: fileset.stack }, { cause });
    if (!this.has(fileset)) throw createMissingError();
    try {
      return await read(createReadStream(this.#getPath(getFilesetKey(fileset))), fileset.digest);
    } catch (error) {
      if (!hasCode(error, 'FILESET_DAMAGED')) throw error;
      await this.#remove(getFilesetKey(fileset));
      throw createMissingError(error);
    }
  }
  #touch(name: string): void {
    this.#usedAt.set(name, this.#clock.monotonic());
  }
  async #remove(name: string): Promise<void> {
    this.#usedAt.delete(name);
    await rm(this.#getPath(name), { force: true });
  }
  #getPath(name: string): string {
    return join(this.#folder, name);
  }
}
