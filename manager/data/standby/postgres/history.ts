/** Tells whether a primary still has the WAL that an earlier examination has seen. Pure. */
import {
  fingerprintText,
  isPosition,
  offsetOf,
  parseFingerprint,
  type Fingerprint,
} from '../../../../model/volume/wal.js';

/** The name of the segment has the timeline. The digest covers less WAL than the archive's does: see statements.ts. */
export interface History extends Fingerprint {
  system: string;
  position: string;
}

/** Undefined: the text is no history. */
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

/** `matches`: whether the server has the bytes of `known`, or null if it has recycled their segment. */
export const continues = (present: History, known: History, matches: boolean | null): boolean =>
  present.system === known.system &&
  timelineOf(present) === timelineOf(known) &&
  offsetOf(present.position) >= offsetOf(known.position) &&
  matches !== false;
