/**
 * Checks whether a PostgreSQL primary still has the write-ahead log (WAL) that an earlier examination has seen, that
 * is, has not gone back in time. Pure.
 */
import {
  fingerprintText,
  isPosition,
  offsetOf,
  parseFingerprint,
  type Fingerprint,
} from '../../../../model/volume/wal.js';

/**
 * A point in a server's WAL, with a checksum of the bytes before it. The segment's name includes the timeline. The
 * checksum covers less WAL than the archive's does (see statements.ts).
 */
export interface History extends Fingerprint {
  system: string;
  position: string;
}

/** Returns undefined if the text is malformed. */
export function parseHistory(text: string): History | undefined {
  const [, system, position = '', rest = ''] = /^(-?\d{1,20}) (\S+) (\S+)$/.exec(text) ?? [];
  const fingerprint = parseFingerprint(rest);
  return system && fingerprint && isPosition(position) ? { system, position, ...fingerprint } : undefined;
}

/** Returns "" if a part is malformed. */
export function historyText(history: History): string {
  const text = `${history.system} ${history.position} ${fingerprintText(history)}`;
  return parseHistory(text) ? text : '';
}

const timelineOf = ({ segment }: History): string => segment.slice(0, 8);

/**
 * Whether `current` continues `known`. `matches` says whether the server has the bytes of `known`, and is null if it
 * has recycled their segment.
 */
export const continues = (present: History, known: History, matches: boolean | null): boolean =>
  present.system === known.system &&
  timelineOf(present) === timelineOf(known) &&
  offsetOf(present.position) >= offsetOf(known.position) &&
  matches !== false;
