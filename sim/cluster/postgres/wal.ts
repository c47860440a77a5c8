/** The WAL of a simulated PostgreSQL. Records never change, so the last record stands for its whole history. */
import { createHash } from 'node:crypto';
import type { Millis } from '../../../lib/clock.js';
import type { WalFingerprint } from '../../../model/volume/wal.js';

export const SEGMENT_BYTES = 16 * 2 ** 20;
const SEGMENTS_PER_HALF = 2 ** 32 / SEGMENT_BYTES;

export interface WalRecord {
  /** Unique in the world. It stands for the record's bytes. */
  readonly id: number;
  readonly previous: WalRecord | undefined;
  /** The position after the record. */
  readonly end: number;
  readonly time: Millis;
  readonly isCommit: boolean;
  /** All rows that the database has after this record, one bit for each. */
  readonly rows: bigint;
}

/** Segment files by their numbers. Each has its own range of that history. */
export type Segments = ReadonlyMap<number, WalRecord>;

const hex = (value: number, digits = 1): string => value.toString(16).toUpperCase().padStart(digits, '0');

export const positionText = (position: number): string =>
  `${hex(Math.floor(position / 2 ** 32))}/${hex(position % 2 ** 32)}`;
/** Returns the number of the segment with the last byte before the position. */
export const segmentOf = (position: number): number => Math.floor((position - 1) / SEGMENT_BYTES);
export const segmentName = (timeline: number, segment: number): string =>
  [timeline, Math.floor(segment / SEGMENTS_PER_HALF), segment % SEGMENTS_PER_HALF].map((part) => hex(part, 8)).join('');
export const parseSegment = (name: string): { timeline: number; segment: number } => ({
  timeline: parseInt(name.slice(0, 8), 16),
  segment: parseInt(name.slice(8, 16), 16) * SEGMENTS_PER_HALF + parseInt(name.slice(16), 16),
});

/** Returns the records that end after the position, oldest first. */
export function recordsAfter(head: WalRecord, position: number): WalRecord[] {
  const records = [];
  for (let at: WalRecord | undefined = head; at && at.end > position; at = at.previous) records.push(at);
  return records.reverse();
}
export const hasRecord = (head: WalRecord, record: WalRecord): boolean =>
  recordsAfter(head, record.end - 1)[0] === record;

/** Stands for the SHA-256 of the bytes before the position. Past the head, a segment has zeros. */
export function digestAt(head: WalRecord, position: number): string {
  const bytes = recordsAfter(head, position - 1)[0]?.id ?? `${head.id} and zeros`;
  return createHash('sha256').update(`${bytes} ${position}`).digest('hex');
}
export const fingerprintOf = (head: WalRecord, timeline: number): WalFingerprint => ({
  segment: segmentName(timeline, segmentOf(head.end)),
  end: head.end - segmentOf(head.end) * SEGMENT_BYTES,
  digest: digestAt(head, head.end),
});
export const hasFingerprint = (head: WalRecord, { segment, end, digest }: WalFingerprint): boolean =>
  digestAt(head, parseSegment(segment).segment * SEGMENT_BYTES + end) === digest;
