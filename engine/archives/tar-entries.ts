/**
 * Reads the entries of an untrusted tar file (POSIX.1-2001, with GNU's long names and large numbers). The reader of the
 * tar-stream package is not used, since it has neither our size limits nor our error codes.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { BLOCK, field, FIELDS, isHeader, type Field } from './tar-header.js';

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

export const TYPES = { file: '0', hardLink: '1', symbolicLink: '2', folder: '5' } as const;
/** Links, devices, folders and pipes have no content, whatever their size says. */
const WITHOUT_CONTENT = /^[1-6]$/;
/** By type flag: parsers for the extension entries, which describe the entry after them. Each returns pax records. */
const EXTENSIONS: Readonly<Record<string, (text: string) => [string, string][]>> = {
  x: paxRecords,
  L: (text) => [['path', text.replace(/\0.*$/s, '')]],
  K: (text) => [['linkpath', text.replace(/\0.*$/s, '')]],
};

const unreadable = (why: string): SwarmError => swarmError('ARCHIVE_UNREADABLE', { why });

/** Yields the entries up to the first block of zeros, and then drains the input. Throws ARCHIVE_UNREADABLE. */
export async function* tarEntries(archive: AsyncIterable<Buffer>): AsyncGenerator<TarEntry> {
  const pieces = archive[Symbol.asyncIterator]();
  const input = new Input(pieces);
  try {
    for (let entry = await nextEntry(input); entry; entry = await nextEntry(input)) {
      const end = input.position + entry.size;
      const content = input.upTo(end);
      yield { ...entry, content };
      await content.return(undefined); // a stream may still be reading ahead
      await input.skipTo(wholeBlocks(end));
    }
    while (!(await pieces.next()).done);
  } finally {
    await pieces.return?.();
  }
}

const wholeBlocks = (bytes: number): number => Math.ceil(bytes / BLOCK) * BLOCK;

async function nextEntry(input: Input): Promise<Omit<TarEntry, 'content'> | undefined> {
  const records = new Map<string, string>();
  const start = input.position;
  const types = new Set<string>();
  while (!(await input.isAtEnd())) {
    const header = await input.read(BLOCK);
    if (header.every((byte) => byte === 0)) return undefined;
    if (!isHeader(header)) throw unreadable('it is damaged, compressed, or no tar file');
    const type = field(header, FIELDS.type);
    const extension = EXTENSIONS[type];
    if (!extension) return entryOf(header, records);
    const size = numberIn(header, FIELDS.size);
    if (input.position + size - start > limits.tar_header_bytes_max) throw unreadable('a header is too long');
    const text = (await input.read(wholeBlocks(size))).toString('latin1', 0, size);
    const added = extension(text);
    // Tar readers disagree on which of two conflicting headers wins.
    if (types.has(type) || added.some(([key]) => records.has(key))) throw unreadable('the headers of a file disagree');
    types.add(type);
    for (const [key, value] of added) records.set(key, value);
  }
  return undefined;
}

function entryOf(header: Buffer, records: Map<string, string>): Omit<TarEntry, 'content'> {
  const take = (key: string): string | undefined => {
    const value = records.get(key);
    records.delete(key);
    return value;
  };
  const number = (key: 'size' | 'uid' | 'gid'): number => {
    const text = take(key);
    return text === undefined ? numberIn(header, FIELDS[key]) : checked(Number(text));
  };
  const type = field(header, FIELDS.type) || TYPES.file;
  const prefix = field(header, FIELDS.magic) === 'ustar' ? field(header, FIELDS.prefix) : '';
  const size = number('size');
  return {
    name: take('path') ?? [prefix, field(header, FIELDS.name)].filter(Boolean).join('/'),
    type,
    link: take('linkpath') ?? field(header, FIELDS.link),
    size: WITHOUT_CONTENT.test(type) ? 0 : size,
    mode: numberIn(header, FIELDS.mode),
    uid: number('uid'),
    gid: number('gid'),
    device: [numberIn(header, FIELDS.major), numberIn(header, FIELDS.minor)],
    records,
  };
}

/** A number is octal text, or binary after a first byte of 0x80. Throws ARCHIVE_UNREADABLE. */
export function numberIn(header: Buffer, place: Field): number {
  const bytes = header.subarray(place.at, place.at + place.length);
  if (bytes[0] === 0x80) return checked(bytes.subarray(1).reduce((sum, byte) => sum * 256 + byte, 0));
  return checked(Number(`0o0${field(header, place).trim()}`));
}

function checked(number: number): number {
  if (!Number.isSafeInteger(number) || number < 0) throw unreadable('a header has an invalid number');
  return number;
}

/** Each record is "LENGTH KEY=VALUE\n". The length counts the whole record. */
function paxRecords(text: string): [string, string][] {
  const records: [string, string][] = [];
  for (let rest = text; rest !== '';) {
    const record = rest.slice(0, Number(/^\d+/.exec(rest)?.[0] ?? 0));
    const [, key, value] = /^\d+ ([^=]+)=(.*)\n$/s.exec(record) ?? [];
    if (key === undefined || value === undefined) throw unreadable('an extended header is damaged');
    records.push([key, value]);
    rest = rest.slice(record.length);
  }
  return records;
}

/** Reads an archive's bytes in lengths that the caller chooses, regardless of the stream's chunk boundaries. */
class Input {
  position = 0;
  private piece: Buffer = Buffer.alloc(0);
  private readonly pieces: AsyncIterator<Buffer>;

  constructor(pieces: AsyncIterator<Buffer>) {
    this.pieces = pieces;
  }

  async isAtEnd(): Promise<boolean> {
    while (this.piece.length === 0) {
      const next = await this.pieces.next();
      if (next.done) return true;
      this.piece = next.value;
    }
    return false;
  }

  async *upTo(end: number): AsyncGenerator<Buffer> {
    while (this.position < end) yield await this.some(end);
  }

  async read(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of this.upTo(this.position + length)) parts.push(part);
    return Buffer.concat(parts);
  }

  async skipTo(end: number): Promise<void> {
    while (this.position < end) await this.some(end);
  }

  private async some(end: number): Promise<Buffer> {
    if (await this.isAtEnd()) throw unreadable('it was cut short');
    const part = this.piece.subarray(0, end - this.position);
    this.piece = this.piece.subarray(part.length);
    this.position += part.length;
    return part;
  }
}
