/**
 * Packs and reads filesets. A fileset is one mounted file or folder of a stack's project directory, in the form in
 * which it is uploaded and stored by managers. It is a gzip stream of the manifest (the list of its files, in JSON), a
 * newline, and the content of each file in the manifest's order.
 */
import { createHash } from 'node:crypto';
import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip, createGzip } from 'node:zlib';
import { limits } from '../../lib/limits.js';
import { damaged, digestOf, parseManifest, sameContent, type FileEntry, type Manifest } from './manifest.js';

type Bytes = AsyncIterable<Buffer>;

/** Errors of both streams reach the reader of the result. */
const piped = (source: Bytes, through: NodeJS.ReadWriteStream): Bytes =>
  pipeline(Readable.from(source, { objectMode: false }), through, () => undefined) as Bytes;

export function packFileset(text: string, contentOf: (path: string, entry: FileEntry) => Promise<Buffer>): Bytes {
  async function* parts(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${text}\n`);
    for (const [path, entry] of parseManifest(text)) if (entry.kind === 'file') yield await contentOf(path, entry);
  }
  return piped(parts(), createGzip());
}

/** Packs a fileset from the files in other filesets, which list them in the same order. Throws FILESET_DAMAGED. */
export function assembleFileset(text: string, parts: readonly Fileset[]): Bytes {
  const sources = parts.map(({ manifest, files }) => ({ manifest, files: files[Symbol.asyncIterator]() }));
  return packFileset(text, async (path, entry) => {
    const { files } = sources.find(({ manifest }) => sameContent(manifest.get(path), entry)) ?? {};
    for (let next = await files?.next(); next && !next.done; next = await files?.next())
      if (next.value.path === path) return buffer(next.value.content);
    throw damaged(`${path} is missing`);
  });
}

export interface Fileset {
  manifest: Manifest;
  /**
   * A file's `content` can be read until the next file is requested. It throws at its end if it does not match the
   * manifest.
   */
  files: AsyncIterable<{ path: string; entry: FileEntry; content: Bytes }>;
}

/** Runs `use` on an untrusted fileset. Throws FILESET_DAMAGED if it does not match `digest`. */
export async function readFileset<Result>(
  packed: Bytes,
  digest: string,
  use: (fileset: Fileset) => Promise<Result> | Result,
): Promise<Result> {
  const input = new Input(piped(packed, createGunzip({ chunkSize: 128 * 1024 })));
  try {
    const text = await input.line();
    if (digestOf(text) !== digest) throw damaged('their digest does not match');
    const manifest = parseManifest(text);
    return await use({ manifest, files: filesOf(manifest, input) });
  } finally {
    await input.close();
  }
}

/** Reads and verifies the whole fileset. Throws FILESET_DAMAGED. */
export const verifyFileset = (packed: Bytes, digest: string): Promise<void> =>
  readFileset(packed, digest, async ({ files }) => {
    for await (const { content } of files) await drain(content);
  });

async function* filesOf(manifest: Manifest, input: Input): Fileset['files'] {
  for (const [path, entry] of manifest) {
    if (entry.kind !== 'file') continue;
    const content = checked(path, entry, input);
    yield { path, entry, content };
    await drain(content);
  }
  if ((await input.take(1)).length > 0) throw damaged('they have more content than their manifest lists');
}

async function* checked(path: string, { size, hash }: FileEntry, input: Input): AsyncGenerator<Buffer> {
  const found = createHash('sha256');
  for (let due = size; due > 0;) {
    const piece = await input.take(due);
    if (piece.length === 0) throw damaged(`they end within ${path}`);
    due -= piece.length;
    found.update(piece);
    yield piece;
  }
  if (found.digest('hex') !== hash) throw damaged(`${path} does not match its checksum`);
}

async function drain(content: Bytes): Promise<void> {
  const pieces = content[Symbol.asyncIterator]();
  while (!(await pieces.next()).done);
}

class Input {
  readonly #pieces: AsyncIterator<Buffer>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(bytes: Bytes) {
    this.#pieces = bytes[Symbol.asyncIterator]();
  }

  /** Returns up to `maxBytes` bytes, or an empty buffer at the end of the stream. */
  async take(most: number): Promise<Buffer> {
    await this.#fill();
    const piece = this.#rest.subarray(0, most);
    this.#rest = this.#rest.subarray(piece.length);
    return piece;
  }
  async line(): Promise<string> {
    const parts: Buffer[] = [];
    for (let length = 0; length <= limits.fileset_manifest_bytes_max;) {
      await this.#fill();
      const end = this.#rest.indexOf('\n');
      const piece = await this.take(end < 0 ? this.#rest.length : end + 1);
      if (piece.length === 0) break;
      parts.push(piece);
      length += piece.length;
      if (end >= 0) return Buffer.concat(parts).toString('utf8', 0, length - 1);
    }
    throw damaged('their manifest is truncated or too long');
  }
  async close(): Promise<void> {
    await this.#pieces.return?.();
  }

  async #fill(): Promise<void> {
    if (this.#rest.length > 0) return;
    const next = await this.#pieces.next().catch((error: NodeJS.ErrnoException) => {
      throw error.code?.startsWith('Z_') ? damaged(error.message) : error;
    });
    if (!next.done) this.#rest = next.value;
  }
}
