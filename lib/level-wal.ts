/**
 * Finds damage in a write-ahead log of LevelDB. LevelDB itself drops a damaged record and the rest of its block, and
 * starts as if they had never been written. That is right for a write that a crash interrupted, since it was never
 * confirmed. But each write is synced before the next begins, so a damaged write that is followed by another had been
 * confirmed, and dropping it would lose data.
 *
 * Format: blocks of 32 KiB with records of checksum (masked CRC-32C, 4 bytes), length (2 bytes), type (1 byte), data
 * (LevelDB, doc/log_format.md).
 */
import { nextTurn } from './clock.js';
import { computeMaskedCrc32c } from './level-tables.js';

const BLOCK_BYTES = 32 * 1024;
/**
 * The check yields to the event loop after this many bytes, which take a few milliseconds. A log may contain a whole
 * raft snapshot.
 */
const YIELD_INTERVAL_BYTES = 64 * BLOCK_BYTES;
const HEADER_BYTES = 7;
const FULL_RECORD = 1; // a whole write
const FIRST_RECORD = 2; // the first of several records of a write
const LAST_RECORD = 4; // the last of them; 3 is a middle one

/**
 * Returns the offset of the first damaged record that is followed by a later write. After damage, the next record is
 * searched byte by byte, since the damaged length field may be wrong. The checksum mistakes other data for a record
 * only once in 2^32 positions.
 */
export async function findLogDamage(log: Buffer): Promise<number | undefined> {
  let damageOffset: number | undefined;
  for (let block = 0; block < log.length; block += BLOCK_BYTES) {
    if (block > 0 && block % YIELD_INTERVAL_BYTES === 0) await nextTurn();
    const end = Math.min(block + BLOCK_BYTES, log.length);
    for (let offset = block; offset + HEADER_BYTES <= end;) {
      const length = measureIntactRecord(log, offset, end);
      if (length === undefined) damageOffset ??= offset;
      else if (damageOffset !== undefined && beginsWrite(log.readUInt8(offset + 6))) return damageOffset;
      offset += length ?? 1;
    }
  }
  return undefined;
}

/**
 * Returns the length of the record at `offset`, with its header. Returns undefined if it is damaged or there is none.
 */
function measureIntactRecord(log: Buffer, offset: number, end: number): number | undefined {
  const length = HEADER_BYTES + log.readUInt16LE(offset + 4);
  const type = log.readUInt8(offset + 6);
  if (type < FULL_RECORD || type > LAST_RECORD || offset + length > end) return undefined;
  return computeMaskedCrc32c(log.subarray(offset + 6, offset + length)) === log.readUInt32LE(offset)
    ? length
    : undefined;
}

const beginsWrite = (type: number): boolean => type === FULL_RECORD || type === FIRST_RECORD;
