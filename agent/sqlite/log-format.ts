/** Reads SQLite's WAL and rollback journal, as https://www.sqlite.org/fileformat.html defines them, and replays them. */
import type { FileHandle } from 'node:fs/promises';

/** What a log does to its database. */
export interface LogReplay {
  pageSize: number;
  /** The size of the database afterwards. */
  pageCount: number;
  /** Where the log has the content of each page, by the page's number. */
  offsets: ReadonlyMap<number, number>;
}

/** In the order in which SQLite recovers them. Each reader returns undefined if the log changes nothing. */
export const LOG_READERS = { '-journal': readJournal, '-wal': readWal } as const;

export async function replayLog(log: FileHandle, replay: LogReplay, database: FileHandle): Promise<void> {
  const { pageSize, pageCount, offsets } = replay;
  for (const [page, offset] of offsets) {
    const content = page <= pageCount ? await readAt(log, offset, pageSize) : undefined;
    // A full disk may take only a part, and reports its error at the next write.
    for (let done = 0; content && done < pageSize;)
      done += (await database.write(content, done, pageSize - done, (page - 1) * pageSize + done)).bytesWritten;
  }
  await database.truncate(pageCount * pageSize);
  await database.sync();
}

/** Returns undefined if the file ends sooner. */
export async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer | undefined> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  return bytesRead === length ? buffer : undefined;
}

const isBlockSize = (size: number, least: number): boolean =>
  size >= least && size <= 65_536 && (size & (size - 1)) === 0;

/** Its lowest bit says whether the checksums read big-endian words. */
const WAL_MAGIC = 0x377f0682;
const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;

/** Finds the pages of all whole commits. The log ends at the first frame with a wrong salt or checksum. */
async function readWal(log: FileHandle): Promise<LogReplay | undefined> {
  const header = await readAt(log, 0, WAL_HEADER_BYTES);
  if (!header || header.readUInt32BE(0) >>> 1 !== WAL_MAGIC >>> 1) return undefined;
  const [isBigEndian, pageSize] = [header.readUInt32BE(0) !== WAL_MAGIC, header.readUInt32BE(8)];
  let [first, second] = [0, 0];
  const continuesChecksum = (stored: Buffer, ...parts: Buffer[]): boolean => {
    for (const part of parts) {
      const words = new DataView(part.buffer, part.byteOffset, part.length);
      for (let at = 0; at < part.length; at += 8) {
        first = (first + words.getUint32(at, !isBigEndian) + second) >>> 0;
        second = (second + words.getUint32(at + 4, !isBigEndian) + first) >>> 0;
      }
    }
    return stored.readUInt32BE(0) === first && stored.readUInt32BE(4) === second;
  };
  if (!isBlockSize(pageSize, 512) || !continuesChecksum(header.subarray(24), header.subarray(0, 24))) return undefined;
  const [offsets, uncommitted] = [new Map<number, number>(), new Map<number, number>()];
  let pageCount = 0;
  for (let at = WAL_HEADER_BYTES; ; at += FRAME_HEADER_BYTES + pageSize) {
    const frame = await readAt(log, at, FRAME_HEADER_BYTES + pageSize);
    if (!frame?.subarray(8, 16).equals(header.subarray(16, 24)) || frame.readUInt32BE(0) === 0) break;
    if (!continuesChecksum(frame.subarray(16), frame.subarray(0, 8), frame.subarray(FRAME_HEADER_BYTES))) break;
    uncommitted.set(frame.readUInt32BE(0), at + FRAME_HEADER_BYTES);
    if (frame.readUInt32BE(4) === 0) continue;
    pageCount = frame.readUInt32BE(4);
    for (const [page, offset] of uncommitted) offsets.set(page, offset);
    uncommitted.clear();
  }
  return pageCount > 0 ? { pageSize, pageCount, offsets } : undefined;
}

const JOURNAL_MAGIC = Buffer.from('d9d505f920a163d7', 'hex');
const JOURNAL_HEADER_BYTES = 28;

/**
 * Finds the pages from before a transaction that was not committed. A journal has segments, each with a header in a
 * sector of its own, and then records of a page's number, its content and a checksum.
 */
async function readJournal(log: FileHandle): Promise<LogReplay | undefined> {
  const readHeader = async (at: number): Promise<Buffer | undefined> => {
    const header = await readAt(log, at, JOURNAL_HEADER_BYTES);
    return header?.subarray(0, 8).equals(JOURNAL_MAGIC) ? header : undefined;
  };
  let header = await readHeader(0);
  if (!header) return undefined;
  const [pageCount, sectorSize, pageSize] = [header.readUInt32BE(16), header.readUInt32BE(20), header.readUInt32BE(24)];
  if (!isBlockSize(sectorSize, 32) || !isBlockSize(pageSize, 512)) return undefined;
  const offsets = new Map<number, number>();
  for (let at = 0; header; header = await readHeader(at)) {
    at += sectorSize;
    for (let left = header.readUInt32BE(8); left > 0; left--, at += pageSize + 8) {
      const record = await readAt(log, at, pageSize + 8);
      if (!record || !isRecordIntact(record, header.readUInt32BE(12))) return { pageSize, pageCount, offsets };
      offsets.set(record.readUInt32BE(0), at + 4);
    }
    at = Math.ceil(at / sectorSize) * sectorSize;
  }
  return { pageSize, pageCount, offsets };
}

function isRecordIntact(record: Buffer, nonce: number): boolean {
  const page = record.subarray(4, -4);
  let sum = nonce;
  for (let at = page.length - 200; at > 0; at -= 200) sum += page.readUInt8(at);
  return record.readUInt32BE(0) > 0 && sum >>> 0 === record.readUInt32BE(record.length - 4);
}
