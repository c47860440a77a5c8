/**
 * Time zones, by the rules that are built into Node.js. The code assumes that no zone changes its clocks twice within
 * two days, or by more than a day. Temporal cannot serve: Safari and some builds of Node.js 26 lack it.
 */
import { DAY, formatRfc3339, type Millis } from './clock.js';

/** A time zone, as a function that returns its offset from UTC at an instant. */
export type TimeZone = (at: Millis) => Millis;

/** The zone of this process, or of this browser. */
export const localTimeZone: TimeZone = (at) => -new Date(at).getTimezoneOffset() * 60_000;

/** Returns "+01:00" for an offset of one hour, and "" for UTC. */
export const formatUtcOffset = (offset: Millis): string =>
  offset === 0 ? '' : `${offset < 0 ? '-' : '+'}${formatRfc3339(Math.abs(offset)).slice(11, 16)}`;

const OFFSET_PATTERN = /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?$/;
/** Keyed by lower-case name, of which there are only a few hundred. An Intl.DateTimeFormat is expensive to create. */
const zoneCache = new Map<string, TimeZone>([['utc', () => 0]]);

/** Returns undefined if Node.js knows no such zone. */
export function findTimeZone(name: string): TimeZone | undefined {
  const key = name.toLowerCase();
  const zone = zoneCache.get(key) ?? loadTimeZone(name);
  if (zone) zoneCache.set(key, zone);
  return zone;
}

function loadTimeZone(timeZone: string): TimeZone | undefined {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
  return (at) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] = OFFSET_PATTERN.exec(format.format(at)) ?? [];
    return (sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
  };
}

/**
 * Returns the instants at which the zone has this local time, in order: none if daylight saving skips it, and two if it
 * is repeated. `local` is the local time, encoded as if it were UTC.
 */
export function listInstantsAtLocalTime(zone: TimeZone, local: Millis): Millis[] {
  const offsets = new Set([zone(local - DAY), zone(local + DAY)]);
  return [...offsets].map((offset) => local - offset).filter((at) => at + zone(at) === local);
}

/** Returns the instant at which the zone's clocks first reach this local time, or jump over it. */
export function findInstantReachingLocalTime(zone: TimeZone, local: Millis): Millis {
  const [first] = listInstantsAtLocalTime(zone, local);
  if (first !== undefined) return first;
  let [before, after] = [local - zone(local + DAY), local - zone(local - DAY)];
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2);
    if (middle + zone(middle) < local) before = middle;
    else after = middle;
  }
  return after;
}
