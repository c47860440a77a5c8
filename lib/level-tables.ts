/**
 * Finds damage in the tables of a LevelDB database (*.ldb). LevelDB does not verify tables when it reads them, so it
 * may misinterpret damaged data, and crash the whole process.
 *
 * Format: blocks, each followed by its kind and its checksum (masked CRC-32C). The footer points to two index blocks,
 * whose values point to the filter and to the data blocks (LevelDB, doc/table_format.md).
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert, must } from './assert.js';
import { ignoreSystemCodes } from './system-errors.js';

const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;
const TRAILER_BYTES = 5;
const SNAPPY = 1;

/** Returns a description of the damage, or undefined. A missing folder has no damage. */
export async function findDamagedTable(dir: string): Promise<string | undefined> {
  const names = (await readdir(dir).catch(ignoreSystemCodes('ENOENT'))) ?? [];
  for (const name of names.filter((name) => /\.(ldb|sst)$/.test(name)))
    if (!isTableIntact(await readFile(join(dir, name))) && !(await isAbandoned(dir, name)))
      return `the file ${name} is damaged`;
  return undefined;
}

/**
 * A stop or a crash during a compaction leaves an unfinished table. The manifest does not name it, and LevelDB removes
 * it. Without a readable manifest, no table counts as abandoned.
 */
async function isAbandoned(dir: string, table: string): Promise<boolean> {
  const [listed] = await Promise.allSettled([
    readFile(join(dir, 'CURRENT'), 'utf8')
      .then((name) => readFile(join(dir, name.trimEnd())))
      .then(listManifestTables),
  ]);
  return listed.status === 'fulfilled' && !listed.value.includes(parseInt(table, 10));
}

const LOG_BLOCK_BYTES = 32 * 1024;
const LOG_HEADER_BYTES = 7;
const NEW_TABLE = 7;
/** How many numbers and then strings follow each tag in a manifest (LevelDB, db/version_edit.cc). */
const EDIT_FIELDS: Partial<Record<number, [numbers: number, strings: number]>> = {
  1: [0, 1], // comparator
  2: [1, 0], // log
  3: [1, 0], // next file
  4: [1, 0], // last sequence
  5: [1, 1], // compaction pointer
  6: [2, 0], // deleted table
  [NEW_TABLE]: [3, 2], // level, number and size, first and last key
  9: [1, 0], // previous log
};

/**
 * Returns the numbers of all tables that a manifest has added. A manifest has the format of a LevelDB log. Throws if it
 * is damaged.
 */
function listManifestTables(manifest: Buffer): number[] {
  const records: Buffer[] = [];
  for (let at = 0; at < manifest.length;) {
    const end = at + LOG_HEADER_BYTES + manifest.readUInt16LE(at + 4);
    assert(
      computeMaskedCrc32c(manifest.subarray(at + 6, end)) === manifest.readUInt32LE(at),
      'the checksum of a record',
    );
    records.push(manifest.subarray(at + LOG_HEADER_BYTES, end));
    const left = LOG_BLOCK_BYTES - (end % LOG_BLOCK_BYTES);
    at = left < LOG_HEADER_BYTES ? end + left : end;
  }
  const edits = Buffer.concat(records);
  const tables: number[] = [];
  for (const reader = new VarintReader(edits); reader.offset < edits.length;) {
    const tag = reader.readVarint();
    const [numbers, strings] = must(EDIT_FIELDS[tag], 'a known tag');
    const [, table = 0] = Array.from({ length: numbers }, () => reader.readVarint());
    if (tag === NEW_TABLE) tables.push(table);
    for (let left = strings; left > 0; left--) {
      const length = reader.readVarint();
      reader.offset += length;
    }
  }
  return tables;
}

export function isTableIntact(table: Buffer): boolean {
  const footer = table.length - FOOTER_BYTES;
  if (footer < 0 || table.readBigUInt64LE(table.length - 8) !== MAGIC) return false;
  try {
    const handles = new VarintReader(table, footer);
    return (
      areIndexedBlocksIntact(readBlock(table, handles), table) &&
      areIndexedBlocksIntact(readBlock(table, handles), table)
    );
  } catch (error) {
    if (error instanceof RangeError) return false; // a number that points outside of the file
    throw error;
  }
}

/**
 * Checks the blocks that an index points to. Each entry has the length of the key's part shared with the previous key,
 * the length of the new part, the length of the value, the new part, and the value.
 */
function areIndexedBlocksIntact(index: Buffer | undefined, table: Buffer): boolean {
  if (!index) return false;
  const restarts = index.readUInt32LE(index.length - 4);
  const entries = new VarintReader(index);
  while (entries.offset < index.length - 4 * (restarts + 1)) {
    entries.readVarint();
    const keyLength = entries.readVarint();
    const valueLength = entries.readVarint();
    entries.offset += keyLength;
    const end = entries.offset + valueLength;
    if (!readBlock(table, entries)) return false;
    entries.offset = end;
  }
  return true;
}

/** Returns the content of the block that a handle points to, or undefined if it is damaged. */
function readBlock(table: Buffer, handle: VarintReader): Buffer | undefined {
  const [offset, length] = [handle.readVarint(), handle.readVarint()];
  const end = offset + length;
  if (end + TRAILER_BYTES > table.length) return undefined;
  if (computeMaskedCrc32c(table.subarray(offset, end + 1)) !== table.readUInt32LE(end + 1)) return undefined;
  const content = table.subarray(offset, end);
  return table.readUInt8(end) === SNAPPY ? decompressSnappy(content) : content;
}

/** Reads varints: numbers with seven bits in each byte, the least significant first. */
class VarintReader {
  readonly #bytes: Buffer;
  offset: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.offset = at;
  }
  readVarint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes.readUInt8(this.offset++);
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }
}

/** Decompresses Snappy data: literal parts, and copies of earlier output (google/snappy, format_description.txt). */
function decompressSnappy(input: Buffer): Buffer {
  const reader = new VarintReader(input);
  const output = Buffer.alloc(reader.readVarint());
  let { offset: at } = reader;
  let end = 0;
  while (at < input.length) {
    const tag = input.readUInt8(at++);
    const kind = tag & 3;
    let length = (tag >> 2) + 1;
    if (kind === 0) {
      const lengthBytes = length - 60; // number of bytes that contain the length
      if (lengthBytes > 0) {
        length = input.readUIntLE(at, lengthBytes) + 1;
        at += lengthBytes;
      }
      input.copy(output, end, at, at + length);
      at += length;
      end += length;
      continue;
    }
    const bytes = [0, 1, 2, 4][kind] ?? 0;
    let distance = input.readUIntLE(at, bytes);
    at += bytes;
    if (kind === 1) {
      distance += (tag >> 5) << 8;
      length = ((tag >> 2) & 7) + 4;
    }
    for (; length > 0; length--) output.writeUInt8(output.readUInt8(end - distance), end++);
  }
  return output;
}

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  // Reflected polynomial of Castagnoli.
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  return crc;
});

/** Returns the checksum that LevelDB stores with its data. */
export function computeMaskedCrc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (let at = 0; at < bytes.length; at++) crc = (crc >>> 8) ^ (CRC_TABLE[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  crc = ~crc >>> 0;
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}
