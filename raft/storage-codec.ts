/**
 * The format of the stored raft log, before encryption. Every value starts with the CRC-32 of the rest, so that damage
 * is noticed. Old data must remain readable, so any change here needs a new FORMAT.
 */
import { crc32 } from 'node:zlib';
import { copyPiecesRange, processInTurns, slicePieces, countPiecesBytes, type BufferList } from '../lib/pieces.js';
import type { StoredRaftState } from './core.js';
import type { RaftLogEntry, HardState, RaftSnapshot } from './messages.js';

/** The usual format: values are sealed, and one record contains several consecutive entries (a "run"). */
export const FORMAT = '3';
/**
 * The same, but the snapshot is stored in parts, and its record only names them. A log has this format only while its
 * snapshot is large.
 */
export const FORMAT_WITH_SNAPSHOT_PARTS = '4';
/**
 * Older formats: values are not sealed, and each record contains one entry. Format 1 has neither `members` entries
 * (membership changes) nor an `owner` (the id of the node that owns the log) in its hard state, and all members of its
 * groups vote.
 */
export const UNENCRYPTED_FORMATS: readonly string[] = ['1', '2'];

const KINDS = ['command', 'noop', 'members'] as const; // stored by position
const CRC_BYTES = 4;
const RUN_HEAD_BYTES = 1 + 6 + 4; // for each entry: kind, term (48 bits), length of the data
const JSON_HEAD_BYTES = CRC_BYTES + 4; // with the length of the JSON
const PLAIN_HEAD_BYTES = CRC_BYTES + 1 + 6;

const ENTRY_PREFIX = 'entry/';
const INDEX_DIGITS = 16; // as many as 2^53 has

/** Returns the key of the run that starts with this entry. Keys sort like their indexes. */
export function toEntryKey(index: number): string {
  return ENTRY_PREFIX + String(index).padStart(INDEX_DIGITS, '0');
}

export function parseEntryKey(key: string): number {
  return Number(key.slice(ENTRY_PREFIX.length));
}

/**
 * Whether this record is sealed. Entries, hard state, snapshot and parts are; `format` and `seals` (how many records
 * the current key has encrypted) are not.
 */
export const isSealedKey = (key: string): boolean =>
  key === 'hard-state' || key === 'snapshot' || key.startsWith(ENTRY_PREFIX) || isPartKey(key);
export const ENTRY_KEY_RANGE = { gte: ENTRY_PREFIX, lt: `${ENTRY_PREFIX}:` }; // ':' follows '9'

const PART_PREFIX = 'part/';
export const isPartKey = (key: string): boolean => key.startsWith(PART_PREFIX);
export const PART_KEY_RANGE = { gte: PART_PREFIX, lt: `${PART_PREFIX}:` };

/**
 * The parts in which a large snapshot is stored. Their keys contain a generation number that is new for each snapshot,
 * so the previous one stays intact until it is replaced.
 */
export interface SnapshotParts {
  generation: number;
  count: number;
}
export const listPartKeys = ({ generation, count }: SnapshotParts): string[] =>
  Array.from({ length: count }, (_, partNumber) => `${PART_PREFIX}${generation}/${partNumber}`);
export const encodeParts = (parts: SnapshotParts): Uint8Array => encodeJson(parts);
export const decodeParts = (value: Uint8Array): SnapshotParts =>
  decodeJson('the list of parts', value) as SnapshotParts;

/** A stored value that is damaged. The message gives the details. */
export class DamagedValue extends Error {
  override readonly name = 'DamagedValue';
}

function writeChecksum(bytes: Buffer): Uint8Array {
  bytes.writeUInt32BE(crc32(bytes.subarray(CRC_BYTES)), 0);
  return bytes;
}

function verifyChecksum(what: string, value: Uint8Array, minBytes: number): Buffer {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  checkSize(what, bytes.length, minBytes);
  compareChecksum(what, bytes, crc32(bytes.subarray(CRC_BYTES)));
  return bytes;
}

function checkSize(what: string, size: number, minBytes: number): void {
  if (size < minBytes) throw new DamagedValue(`${what} has ${size} bytes, at least ${minBytes} are needed`);
}

function compareChecksum(what: string, head: Buffer, sum: number): void {
  if (sum !== head.readUInt32BE(0)) throw new DamagedValue(`${what} does not match its checksum`);
}

/** Encodes consecutive entries as one record, which is stored under the key of the first. */
export function encodeRun(entries: readonly RaftLogEntry[]): Uint8Array {
  const size = entries.reduce((sum, { data }) => sum + RUN_HEAD_BYTES + data.length, CRC_BYTES);
  const bytes = Buffer.allocUnsafe(size); // every byte is written below
  let offset = CRC_BYTES;
  for (const { kind, term, data } of entries) {
    bytes.writeUInt8(KINDS.indexOf(kind), offset);
    bytes.writeUIntBE(term, offset + 1, 6);
    bytes.writeUInt32BE(data.length, offset + 7);
    bytes.set(data, offset + RUN_HEAD_BYTES);
    offset += RUN_HEAD_BYTES + data.length;
  }
  return writeChecksum(bytes);
}

/** Decodes a run. `first` is the index of its first entry. */
export function decodeRun(first: number, value: Uint8Array): RaftLogEntry[] {
  const bytes = verifyChecksum(`the run from entry ${first}`, value, CRC_BYTES);
  const entries: RaftLogEntry[] = [];
  for (let offset = CRC_BYTES; offset < bytes.length;) {
    const index = first + entries.length;
    const dataStart = offset + RUN_HEAD_BYTES;
    const end = dataStart <= bytes.length ? dataStart + bytes.readUInt32BE(offset + 7) : Infinity;
    if (end > bytes.length) throw new DamagedValue(`entry ${index} is cut`);
    const { kind, term } = decodeEntryHead(index, bytes, offset);
    entries.push({ index, term, kind, data: new Uint8Array(bytes.subarray(dataStart, end)) });
    offset = end;
  }
  return entries;
}

/** Decodes an entry of format 1 or 2. */
export function decodePlainEntry(index: number, value: Uint8Array): RaftLogEntry {
  const bytes = verifyChecksum(`entry ${index}`, value, PLAIN_HEAD_BYTES);
  return { index, ...decodeEntryHead(index, bytes, CRC_BYTES), data: new Uint8Array(bytes.subarray(PLAIN_HEAD_BYTES)) };
}

function decodeEntryHead(index: number, bytes: Buffer, offset: number): Pick<RaftLogEntry, 'kind' | 'term'> {
  const kindCode = bytes.readUInt8(offset);
  const kind = KINDS[kindCode];
  if (!kind) throw new DamagedValue(`entry ${index} is of unknown kind ${kindCode}`);
  return { kind, term: bytes.readUIntBE(offset + 1, 6) };
}

/** Returns a record with space for the checksum, followed by the length of the JSON, and the JSON. */
function buildJsonRecord(value: object): Buffer {
  const json = Buffer.from(JSON.stringify(value));
  const bytes = Buffer.concat([Buffer.alloc(JSON_HEAD_BYTES), json]);
  bytes.writeUInt32BE(json.length, CRC_BYTES);
  return bytes;
}

const encodeJson = (value: object): Uint8Array => writeChecksum(buildJsonRecord(value));

function decodeJson(what: string, value: Uint8Array): object {
  return JSON.parse(verifyChecksum(what, value, JSON_HEAD_BYTES).toString('utf8', JSON_HEAD_BYTES)) as object;
}

export function encodeHardState({ term, vote, commit, owner, group }: HardState): Uint8Array {
  return encodeJson({ term, vote, commit, owner, group });
}

export function decodeHardState(value: Uint8Array): HardState {
  return decodeJson('the hard state', value) as HardState;
}

/**
 * The record of a snapshot is JSON, followed by the state machine's data. `outgoing` are the old voters during a
 * membership change (joint consensus).
 */
export async function encodeSnapshot({
  index,
  term,
  members,
  outgoing,
  learners,
  data,
}: RaftSnapshot): Promise<BufferList> {
  const head = buildJsonRecord({ index, term, members, outgoing, learners });
  const record = [head, ...data];
  head.writeUInt32BE(await computeChecksum(record), 0);
  return record;
}

export async function decodeSnapshot(record: BufferList): Promise<RaftSnapshot> {
  checkSize('the snapshot', countPiecesBytes(record), JSON_HEAD_BYTES);
  const head = copyPiecesRange(record, 0, JSON_HEAD_BYTES);
  compareChecksum('the snapshot', head, await computeChecksum(record));
  const end = JSON_HEAD_BYTES + head.readUInt32BE(CRC_BYTES);
  const json = JSON.parse(copyPiecesRange(record, JSON_HEAD_BYTES, end).toString()) as Omit<RaftSnapshot, 'data'>;
  return { ...json, data: slicePieces(record, end) };
}

async function computeChecksum(record: BufferList): Promise<number> {
  let sum = 0;
  await processInTurns(slicePieces(record, CRC_BYTES), (part) => (sum = crc32(part, sum)));
  return sum;
}

/** Encodes how many records the key `keyId` has sealed so far. This is not secret, so it is not sealed. */
export function encodeSealCount(seals: { keyId: string; count: number }): Uint8Array {
  return encodeJson(seals);
}

export function decodeSealCount(value: Uint8Array): { keyId: string; count: number } {
  return decodeJson('the count of seals', value) as { keyId: string; count: number };
}

/**
 * Checks that the entries follow the snapshot and each other without a gap, and include everything that was committed.
 * Throws DamagedValue.
 */
export function checkLogConsistency({ hardState, snapshot, entries }: StoredRaftState): void {
  let { index, term } = snapshot;
  for (const entry of entries) {
    if (entry.index !== index + 1)
      throw new DamagedValue(`entry ${index + 1} is missing: ${index} is followed by ${entry.index}`);
    if (entry.term < term)
      throw new DamagedValue(`entry ${entry.index} has term ${entry.term} after one of term ${term}`);
    ({ index, term } = entry);
  }
  if (hardState.term < term) throw new DamagedValue(`the stored term ${hardState.term} is behind the log's ${term}`);
  if (hardState.commit > index)
    throw new DamagedValue(`the log ends at ${index}, but ${hardState.commit} was committed`);
}
