/**
 * Reads the entries of an untrusted tar file (POSIX.1-2001, with GNU's long names and large numbers). The reader of the
 * tar-stream package is not used, since it has neither our size limits nor our error codes.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { BLOCK_BYTES, readField, FIELDS, isHeader, type TarField } from './tar-header.js';

/** Strings are decoded as latin1 (one character per byte), since names may be in any encoding. */
export interface TarEntry {
  name: string;
  /** The header's type flag: see `ENTRY_TYPES`. */
  type: string;
  /** Target of a link. */
  link: string;
  size: number;
  mode: number;
  uid: number;
  gid: number;
  device: readonly [major: number, minor: number];
  /** The pax records that have no field above, such as extended attributes and precise timestamps. */
  records: ReadonlyMap<string, string>;
  /** Valid until the next entry is requested. Unread content is skipped. */
  content: AsyncIterable<Buffer>;
}

export const ENTRY_TYPES = { file: '0', hardLink: '1', symbolicLink: '2', folder: '5' } as const;
/** Links, devices, folders and pipes have no content, whatever their size says. */
const TYPES_WITHOUT_CONTENT = /^[1-6]$/;
/** By type flag: parsers for the extension entries, which describe the entry after them. Each returns pax records. */
const EXTENSION_PARSERS: Readonly<Record<string, (text: string) => [string, string][]>> = {
  x: parsePaxRecords,
  L: (text) => [['path', text.replace(/\0.*$/s, '')]],
  K: (text) => [['linkpath', text.replace(/\0.*$/s, '')]],
};

const createUnreadableError = (why: string): SwarmError => swarmError('ARCHIVE_UNREADABLE', { why });

/** Yields the entries up to the first block of zeros, and then drains the input. Throws ARCHIVE_UNREADABLE. */
export async function* readTarEntries(archive: AsyncIterable<Buffer>): AsyncGenerator<TarEntry> {
  const chunks = archive[Symbol.asyncIterator]();
  const input = new ArchiveReader(chunks);
  try {
    for (let entry = await readNextEntry(input); entry; entry = await readNextEntry(input)) {
      const end = input.position + entry.size;
      const content = input.streamUntil(end);
      yield { ...entry, content };
      await content.return(undefined); // a stream may still be reading ahead
      await input.skipTo(roundUpToBlock(end));
    }
    while (!(await chunks.next()).done);
  } finally {
    await chunks.return?.();
  }
}

const roundUpToBlock = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;

async function readNextEntry(input: ArchiveReader): Promise<Omit<TarEntry, 'content'> | undefined> {
  const records = new Map<string, string>();
  const start = input.position;
  const seenTypes = new Set<string>();
  while (!(await input.isAtEnd())) {
    const header = await input.read(BLOCK_BYTES);
    if (header.every((byte) => byte === 0)) return undefined;
    if (!isHeader(header)) throw createUnreadableError('it is damaged, compressed, or no tar file');
    const type = readField(header, FIELDS.type);
    const parseExtension = EXTENSION_PARSERS[type];
    if (!parseExtension) return parseEntry(header, records);
    const size = readNumberField(header, FIELDS.size);
    if (input.position + size - start > limits.tar_header_bytes_max)
      throw createUnreadableError('a header is too long');
    const text = (await input.read(roundUpToBlock(size))).toString('latin1', 0, size);
    const added = parseExtension(text);
    // Reject conflicting extension headers, because other tar readers disagree on which of them wins.
    if (seenTypes.has(type) || added.some(([key]) => records.has(key)))
      throw createUnreadableError('the headers of a file disagree');
    seenTypes.add(type);
    for (const [key, value] of added) records.set(key, value);
  }
  return undefined;
}

function parseEntry(header: Buffer, records: Map<string, string>): Omit<TarEntry, 'content'> {
  const take = (key: string): string | undefined => {
    const value = records.get(key);
    records.delete(key);
    return value;
  };
  const takeNumber = (key: 'size' | 'uid' | 'gid'): number => {
    const text = take(key);
    return text === undefined ? readNumberField(header, FIELDS[key]) : validateNumber(Number(text));
  };
  const type = readField(header, FIELDS.type) || ENTRY_TYPES.file;
  const prefix = readField(header, FIELDS.magic) === 'ustar' ? readField(header, FIELDS.prefix) : '';
  const size = takeNumber('size');
  return {
    name: take('path') ?? [prefix, readField(header, FIELDS.name)].filter(Boolean).join('/'),
    type,
    link: take('linkpath') ?? readField(header, FIELDS.link),
    size: TYPES_WITHOUT_CONTENT.test(type) ? 0 : size,
    mode: readNumberField(header, FIELDS.mode),
    uid: takeNumber('uid'),
    gid: takeNumber('gid'),
    device: [readNumberField(header, FIELDS.major), readNumberField(header, FIELDS.minor)],
    records,
  };
}

/** A number is octal text, or binary after a first byte of 0x80. Throws ARCHIVE_UNREADABLE. */
export function readNumberField(header: Buffer, numberField: TarField): number {
  const bytes = header.subarray(numberField.at, numberField.at + numberField.length);
  if (bytes[0] === 0x80) return validateNumber(bytes.subarray(1).reduce((sum, byte) => sum * 256 + byte, 0));
  return validateNumber(Number(`0o0${readField(header, numberField).trim()}`));
}

function validateNumber(number: number): number {
  if (!Number.isSafeInteger(number) || number < 0) throw createUnreadableError('a header has an invalid number');
  return number;
}

/** Each record is "LENGTH KEY=VALUE\n". The length counts the whole record. */
function parsePaxRecords(text: string): [string, string][] {
  const records: [string, string][] = [];
  for (let rest = text; rest !== '';) {
    const record = rest.slice(0, Number(/^\d+/.exec(rest)?.[0] ?? 0));
    const [, key, value] = /^\d+ ([^=]+)=(.*)\n$/s.exec(record) ?? [];
    if (key === undefined || value === undefined) throw createUnreadableError('an extended header is damaged');
    records.push([key, value]);
    rest = rest.slice(record.length);
  }
  return records;
}

/** Reads an archive's bytes in lengths that the caller chooses, regardless of the stream's chunk boundaries. */
class ArchiveReader {
  position = 0;
  private chunk: Buffer = Buffer.alloc(0);
  private readonly chunks: AsyncIterator<Buffer>;

  constructor(chunks: AsyncIterator<Buffer>) {
    this.chunks = chunks;
  }

  async isAtEnd(): Promise<boolean> {
    while (this.chunk.length === 0) {
      const next = await this.chunks.next();
      if (next.done) return true;
      this.chunk = next.value;
    }
    return false;
  }

  async *streamUntil(end: number): AsyncGenerator<Buffer> {
    while (this.position < end) yield await this.readChunk(end);
  }

  async read(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of this.streamUntil(this.position + length)) parts.push(part);
    return Buffer.concat(parts);
  }

  async skipTo(end: number): Promise<void> {
    while (this.position < end) await this.readChunk(end);
  }

  private async readChunk(end: number): Promise<Buffer> {
    if (await this.isAtEnd()) throw createUnreadableError('it was cut short');
    const part = this.chunk.subarray(0, end - this.position);
    this.chunk = this.chunk.subarray(part.length);
    this.position += part.length;
    return part;
  }
}
