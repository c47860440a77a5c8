/** Parses the output of the scripts that recover a PostgreSQL database from a base backup and its WAL. Pure. */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';

/**
 * The name of a WAL segment consists of the timeline, and the position as two numbers. The first number counts in steps
 * of 4 GiB.
 */
const SEGMENT = /^[0-9A-F]{24}$/;

/** Returns the first WAL segment that is missing between other segments, or "" if there is no gap. */
export function findMissingSegment(files: readonly string[], segmentSize: number): string {
  const segments = files.filter((name) => SEGMENT.test(name)).sort();
  const expected = segments.slice(0, -1).map((name) => getNextSegment(name, segmentSize));
  return expected.find((name, index) => name !== segments[index + 1]) ?? '';
}

function getNextSegment(name: string, segmentSize: number): string {
  const toHex = (number: number): string => number.toString(16).toUpperCase().padStart(8, '0');
  const [high, low] = [parseInt(name.slice(8, 16), 16), parseInt(name.slice(16), 16) + 1];
  return name.slice(0, 8) + (low * segmentSize < 2 ** 32 ? toHex(high) + toHex(low) : toHex(high + 1) + toHex(0));
}

/**
 * Formats a time as pg_waldump prints it in UTC, so that times can be compared as strings. Rounds up to the end of the
 * millisecond.
 */
export const formatWaldumpTime = (time: string): string =>
  formatRfc3339(parseTime(time)).replace('T', ' ').replace('Z', '999');

/** Where a WAL replay stops. If `settings` is empty, the replay runs to the end of the WAL. */
export interface RecoveryTarget {
  /** Command-line arguments for `postgres` that set the recovery target. */
  settings: string[];
  /** The time of the last commit to replay, in RFC 3339, or "" if the replay does not stop at a particular commit. */
  lastCommit: string;
  /** The WAL position (LSN) of the last commit to replay, or "" if the replay does not stop at a particular commit. */
  position: string;
}

/**
 * Parses the output of the script that finds where the replay must stop: "LSN DAY TIME" of the last commit to replay,
 * "immediate" to stop at the end of the base backup, or nothing to replay all WAL.
 */
export function parseRecoveryTarget(output: string): RecoveryTarget {
  const [position = '', day, time] = output.trim().split(' ');
  if (position === '') return { settings: [], lastCommit: '', position };
  if (!day) return { settings: ['-c', `recovery_target=${position}`], lastCommit: '', position: '' };
  return {
    settings: ['-c', `recovery_target_lsn=${position}`],
    lastCommit: formatRfc3339(parseTime(`${day}T${time}Z`)),
    position,
  };
}

/** Returns the LSN from a record as pg_waldump prints it, or "". */
export const parseRecordPosition = (record: string): string => /lsn: ([\dA-F]+\/[\dA-F]+)/.exec(record)?.[1] ?? '';

/** Returns the time of the last replayed commit in RFC 3339, if this line of the server's log reports it. */
export function parseLastCommitTime(line: string): string | undefined {
  const [, day, time] = /^LOG: +last completed transaction was at log time (\S+) ([\d:.]+)\+00/.exec(line) ?? [];
  return day && formatRfc3339(parseTime(`${day}T${time}Z`));
}

/** Whether this line of the server's log says why the server exits. */
export const isFatal = (line: string): boolean => /^(FATAL|PANIC):/.test(line);

/** `text` looks like "postgres (PostgreSQL) 15.4 (Debian 15.4-1)". */
export const parseMajorVersion = (text: string): string => /\) (\d+)/.exec(text)?.[1] ?? text;
