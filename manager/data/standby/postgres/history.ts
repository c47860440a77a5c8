/**
 * Checks whether a PostgreSQL primary still has the WAL that the leader has seen at an earlier check, that is, has not
 * gone back in time. Pure.
 */
import {
  formatFingerprint,
  isWalPosition,
  parseWalOffset,
  parseFingerprint,
  type WalFingerprint,
} from '../../../../model/volume/wal.js';

/**
 * A point in a server's WAL, with a checksum of the bytes before it. The segment's name includes the timeline. This
 * checksum (the "fingerprint") has the same format as the one in continuous WAL backups, but covers fewer bytes.
 */
export interface WalHistory extends WalFingerprint {
  /** PostgreSQL's system identifier. */
  system: string;
  position: string;
}

/** Returns undefined if the text is malformed. */
export function parseHistory(text: string): WalHistory | undefined {
  const [, system, position = '', fingerprintPart = ''] = /^(-?\d{1,20}) (\S+) (\S+)$/.exec(text) ?? [];
  const fingerprint = parseFingerprint(fingerprintPart);
  return system && fingerprint && isWalPosition(position) ? { system, position, ...fingerprint } : undefined;
}

/** Returns "" if a part is malformed. */
export function formatHistory(history: WalHistory): string {
  const text = `${history.system} ${history.position} ${formatFingerprint(history)}`;
  return parseHistory(text) ? text : '';
}

const getTimeline = ({ segment }: WalHistory): string => segment.slice(0, 8);

/**
 * Whether `current` continues `known`. `matches` says whether the server has the bytes of `known`, and is null if it
 * has recycled their segment.
 */
export const continuesHistory = (current: WalHistory, known: WalHistory, matches: boolean | null): boolean =>
  current.system === known.system &&
  getTimeline(current) === getTimeline(known) &&
  parseWalOffset(current.position) >= parseWalOffset(known.position) &&
  matches !== false;
