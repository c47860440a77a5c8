/** Reads the rules of a time zone from a file below /usr/share/zoneinfo (TZif, RFC 8536). Pure. */
import { DAY, HOUR, type Millis } from './clock.js';
import type { TimeZone } from './time-zone.js';

const HEADER_BYTES = 44;
const TYPE_BYTES = 6;

/** Returns undefined if the file is damaged, or has a form that today's zones do not use. */
export function parseZoneFile(file: Buffer): TimeZone | undefined {
  const secondBlockStart = readDataBlock(file, 0, 4)?.end; // the first block has 32-bit times, for old readers
  const block = secondBlockStart === undefined ? undefined : readDataBlock(file, secondBlockStart, 8);
  if (!block) return undefined;
  const { start, changeCount, typeCount, end } = block;
  const indexes = file.subarray(start + changeCount * 8, start + changeCount * 9);
  const futureRule = parseRule(file.toString('latin1', end).trim());
  if (!futureRule || typeCount === 0 || indexes.some((index) => index >= typeCount)) return undefined;
  const readOffset = (type = 0): Millis => file.readInt32BE(start + changeCount * 9 + type * TYPE_BYTES) * 1000;
  const changes = Array.from(indexes, (_, i) => Number(file.readBigInt64BE(start + i * 8)) * 1000);
  return (at) => {
    const next = changes.findIndex((change) => change > at);
    return next < 0 ? futureRule(at) : readOffset(indexes[next - 1]);
  };
}

interface DataBlock {
  start: number;
  end: number;
  changeCount: number;
  typeCount: number;
}

/**
 * Reads a header (section 3.1), and returns the position and counts of the data block after it. A "change" is a
 * transition to another UTC offset, and a "type" is a record with such an offset.
 */
function readDataBlock(file: Buffer, at: number, timeBytes: number): DataBlock | undefined {
  const start = at + HEADER_BYTES;
  if (file.length < start || file.toString('latin1', at, at + 4) !== 'TZif') return undefined;
  const count = (index: number): number => file.readUInt32BE(at + 20 + 4 * index);
  const [flagCount, leapSecondCount, changeCount, typeCount, abbreviationBytes] = [
    count(0) + count(1),
    count(2),
    count(3),
    count(4),
    count(5),
  ];
  const end =
    start +
    changeCount * (timeBytes + 1) +
    typeCount * TYPE_BYTES +
    abbreviationBytes +
    leapSecondCount * (timeBytes + 4) +
    flagCount;
  return end <= file.length ? { start, end, changeCount, typeCount } : undefined;
}

const NAME = '(?:<[^>]+>|[A-Za-z]+)';
const TIME = '[+-]?\\d+(?::\\d+){0,2}';
const CHANGE = `M\\d+\\.\\d\\.\\d(?:/${TIME})?`;
const RULE = new RegExp(`^${NAME}(${TIME})(?:${NAME}(${TIME})?,(${CHANGE}),(${CHANGE}))?$`);

/** Reads the rule for the time after the last listed change, such as "CET-1CEST,M3.5.0,M10.5.0/3" (section 3.3). */
function parseRule(text: string): TimeZone | undefined {
  const [, standardOffset, summerOffset, begin, end] = RULE.exec(text) ?? [];
  if (standardOffset === undefined) return undefined;
  const standard = 0 - parseClockTime(standardOffset);
  if (begin === undefined || end === undefined) return () => standard;
  const summer = summerOffset === undefined ? standard + HOUR : 0 - parseClockTime(summerOffset);
  return (at) => {
    const year = new Date(at).getUTCFullYear();
    const [from, until] = [computeChangeTime(begin, year) - standard, computeChangeTime(end, year) - summer];
    const isSummer = from < until ? at >= from && at < until : at >= from || at < until;
    return isSummer ? summer : standard;
  };
}

/**
 * Returns the local time of a change to or from summer time, encoded as if it were UTC. "M10.5.0/3" is 3:00 on the last
 * (5) Sunday (0) of October. The default time is 2:00.
 */
function computeChangeTime(change: string, year: number): Millis {
  const [date = '', time = '2'] = change.slice(1).split('/');
  const [month = 1, week = 1, weekday = 0] = date.split('.').map(Number);
  const first = Date.UTC(year, month - 1);
  const day = first + (((weekday - new Date(first).getUTCDay() + 7) % 7) + 7 * (week - 1)) * DAY;
  return (day < Date.UTC(year, month) ? day : day - 7 * DAY) + parseClockTime(time);
}

function parseClockTime(text: string): Millis {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map((part) => Math.abs(Number(part)));
  return (text.startsWith('-') ? -1000 : 1000) * (hours * 3600 + minutes * 60 + seconds);
}
