/** Reads what the scripts of a recovery print. Pure. */
import { parseTime, rfc3339 } from '../../../lib/clock.js';

/** A segment's name has the timeline, and its position in two numbers. The first counts in steps of 4 GiB. */
const SEGMENT = /^[0-9A-F]{24}$/;

/** Returns the first segment that is missing between others, or "". `size`: that of a segment. */
export function missingSegment(files: readonly string[], size: number): string {
  const segments = files.filter((name) => SEGMENT.test(name)).sort();
  const expected = segments.slice(0, -1).map((name) => nextSegment(name, size));
  return expected.find((name, at) => name !== segments[at + 1]) ?? '';
}

function nextSegment(name: string, size: number): string {
  const hex = (number: number): string => number.toString(16).toUpperCase().padStart(8, '0');
  const [high, low] = [parseInt(name.slice(8, 16), 16), parseInt(name.slice(16), 16) + 1];
  return name.slice(0, 8) + (low * size < 2 ** 32 ? hex(high) + hex(low) : hex(high + 1) + hex(0));
}

/** Returns a time as pg_waldump prints it in UTC, so that texts can be compared. It is the end of that millisecond. */
export const logTime = (time: string): string => rfc3339(parseTime(time)).replace('T', ' ').replace('Z', '999');

/** Where a replay ends. Without settings, it ends with the log. */
export interface Stop {
  settings: string[];
  /** RFC 3339, or "". */
  lastCommit: string;
  /** Of that commit, or "". */
  position: string;
}

/** `output`: that of FIND_STOP. */
export function stopIn(output: string): Stop {
  const [position = '', day, time] = output.trim().split(' ');
  if (position === '') return { settings: [], lastCommit: '', position };
  if (!day) return { settings: ['-c', `recovery_target=${position}`], lastCommit: '', position: '' };
  return {
    settings: ['-c', `recovery_target_lsn=${position}`],
    lastCommit: rfc3339(parseTime(`${day}T${time}Z`)),
    position,
  };
}

/** Returns the position of a record as pg_waldump prints it, or "". */
export const positionIn = (record: string): string => /lsn: ([\dA-F]+\/[\dA-F]+)/.exec(record)?.[1] ?? '';

/** Returns the time in RFC 3339, if this line of the server's log says how far it has replayed. */
export function lastCommitIn(line: string): string | undefined {
  const [, day, time] = /^LOG: +last completed transaction was at log time (\S+) ([\d:.]+)\+00/.exec(line) ?? [];
  return day && rfc3339(parseTime(`${day}T${time}Z`));
}

/** Whether this line of the server's log says why it ends. */
export const isFatal = (line: string): boolean => /^(FATAL|PANIC):/.test(line);

/** `text`: "postgres (PostgreSQL) 15.4 (Debian 15.4-1)". */
export const majorVersionIn = (text: string): string => /\) (\d+)/.exec(text)?.[1] ?? text;
