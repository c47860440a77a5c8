/**
 * Packs and reads filesets. It is a gzip stream of the manifest (the list of its files, in JSON), a newline, and the
 * content of each file in the manifest's order.
 */
import { createHash } from 'node:crypto';
import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip, createGzip } from 'node:zlib';
import { limits } from '../../lib/limits.js';
import {
  createFilesetDamagedError,
  computeManifestDigest,
  parseManifest,
  hasSameContent,
  type FileEntry,
  type FilesetManifest,
} from './manifest.js';

type ByteStream = AsyncIterable<Buffer>;

/** Pipes `source` through a transform. An error of either stream is thrown to whoever reads the result. */
const pipeThrough = (source: ByteStream, through: NodeJS.ReadWriteStream): ByteStream =>
  pipeline(Readable.from(source, { objectMode: false }), through, () => undefined) as ByteStream;

export function packFileset(
  manifestJson: string,
  readContent: (path: string, entry: FileEntry) => Promise<Buffer>,
): ByteStream {
  async function* generateParts(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${manifestJson}\n`);
    for (const [path, entry] of parseManifest(manifestJson))
      if (entry.kind === 'file') yield await readContent(path, entry);
  }
  return pipeThrough(generateParts(), createGzip());
}

/**
 * Packs a fileset whose files are taken from other filesets (`parts`). Each part is read only once, so it must list its
 * files in the same order as the new manifest. Throws FILESET_DAMAGED.
 */
export function assembleFileset(manifestJson: string, parts: readonly Fileset[]): ByteStream {
  const sources = parts.map(({ manifest, files }) => ({ manifest, files: files[Symbol.asyncIterator]() }));
  return packFileset(manifestJson, async (path, entry) => {
    const { files } = sources.find(({ manifest }) => hasSameContent(manifest.get(path), entry)) ?? {};
    for (let next = await files?.next(); next && !next.done; next = await files?.next())
      if (next.value.path === path) return buffer(next.value.content);
    throw createFilesetDamagedError(`${path} is missing`);
  });
}

export interface Fileset {
  manifest: FilesetManifest;
  /**
   * A file's `content` can be read until the next file is requested. It throws at its end if it does not match the
   * manifest.
   */
  files: AsyncIterable<{ path: string; entry: FileEntry; content: ByteStream }>;
}

/** Runs `use` on an untrusted fileset. Throws FILESET_DAMAGED if it does not match `digest`. */
export async function readFileset<Result>(
  packed: ByteStream,
  digest: string,
  use: (fileset: Fileset) => Promise<Result> | Result,
): Promise<Result> {
  const input = new FilesetReader(pipeThrough(packed, createGunzip({ chunkSize: 128 * 1024 })));
  try {
    const text = await input.readLine();
    if (computeManifestDigest(text) !== digest) throw createFilesetDamagedError('their digest does not match');
    const manifest = parseManifest(text);
    return await use({ manifest, files: iterateFiles(manifest, input) });
  } finally {
    await input.close();
  }
}

/** Reads and verifies the whole fileset. Throws FILESET_DAMAGED. */
export const verifyFileset = (packed: ByteStream, digest: string): Promise<void> =>
  readFileset(packed, digest, async ({ files }) => {
    for await (const { content } of files) await drain(content);
  });

async function* iterateFiles(manifest: FilesetManifest, input: FilesetReader): Fileset['files'] {
  for (const [path, entry] of manifest) {
    if (entry.kind !== 'file') continue;
    const content = readVerifiedContent(path, entry, input);
    yield { path, entry, content };
    await drain(content);
  }
  if ((await input.read(1)).length > 0)
    throw createFilesetDamagedError('they have more content than their manifest lists');
}

async function* readVerifiedContent(
  path: string,
  { size, hash }: FileEntry,
  input: FilesetReader,
): AsyncGenerator<Buffer> {
  const hasher = createHash('sha256');
  for (let remaining = size; remaining > 0;) {
    const chunk = await input.read(remaining);
    if (chunk.length === 0) throw createFilesetDamagedError(`they end within ${path}`);
    remaining -= chunk.length;
    hasher.update(chunk);
    yield chunk;
  }
  if (hasher.digest('hex') !== hash) throw createFilesetDamagedError(`${path} does not match its checksum`);
}

async function drain(content: ByteStream): Promise<void> {
  const chunks = content[Symbol.asyncIterator]();
  while (!(await chunks.next()).done);
}

class FilesetReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(bytes: ByteStream) {
    this.#chunks = bytes[Symbol.asyncIterator]();
  }

  /** Returns up to `maxBytes` bytes, or an empty buffer at the end of the stream. */
  async read(maxBytes: number): Promise<Buffer> {
    await this.#fill();
    const chunk = this.#buffered.subarray(0, maxBytes);
    this.#buffered = this.#buffered.subarray(chunk.length);
    return chunk;
  }
  async readLine(): Promise<string> {
    const parts: Buffer[] = [];
    for (let length = 0; length <= limits.fileset_manifest_bytes_max;) {
      await this.#fill();
      const end = this.#buffered.indexOf('\n');
      const chunk = await this.read(end < 0 ? this.#buffered.length : end + 1);
      if (chunk.length === 0) break;
      parts.push(chunk);
      length += chunk.length;
      if (end >= 0) return Buffer.concat(parts).toString('utf8', 0, length - 1);
    }
    throw createFilesetDamagedError('their manifest is truncated or too long');
  }
  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  async #fill(): Promise<void> {
    if (this.#buffered.length > 0) return;
    const next = await this.#chunks.next().catch((error: NodeJS.ErrnoException) => {
      throw error.code?.startsWith('Z_') ? createFilesetDamagedError(error.message) : error;
    });
    if (!next.done) this.#buffered = next.value;
  }
}
