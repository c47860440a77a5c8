/**
 * Cron schedules of services follow the time zone rules that are built into the leader's Node.js. Those are as old as
 * that Node.js release, whereas the host's tzdata gets updates. This file compares the two, so that users learn of a
 * difference before a job runs at the wrong hour.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY, HOUR, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import { findTimeZone, type TimeZone } from '../../../lib/time-zone.js';
import { parseZoneFile } from '../../../lib/zone-file.js';
import { parseScheduleZone } from '../../../model/service/schedule.js';
import type { Service } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';

/** Returns the warning about a time zone, or "" if there is none. */
export type GetTimeZoneWarning = (zone: string) => string;

/** A year includes both daylight saving transitions. */
const LOOKAHEAD: Millis = 366 * DAY;
/** All current time zones change their offset on a quarter of an hour. */
const STEP: Millis = 900_000;
/** The host's rules may be updated at any time. */
const CHECK_INTERVAL: Millis = HOUR;

/** Keeps the service's `zone_warning` up to date. Returns true if it changes the service. */
export function syncTimeZoneWarning(plan: ReconcilePlan, service: Service, getWarning: GetTimeZoneWarning): boolean {
  const zones = [service.spec.schedule, service.spec.auto_update].flatMap(
    (schedule) => parseScheduleZone(schedule) ?? [],
  );
  if (zones.length > 0) plan.scheduleWakeup(plan.now + CHECK_INTERVAL);
  const zone_warning = zones.map(getWarning).find((warning) => warning !== '') ?? '';
  if (zone_warning === service.zone_warning) return false;
  plan.updateService({ ...service, zone_warning });
  return true;
}

/**
 * Returns a function that compares Node.js's rules with the files in `folder`. It caches each zone's result for
 * CHECK_INTERVAL, and logs each new warning.
 */
export function createTimeZoneChecker(
  { clock, log }: { clock: Clock; log: Log },
  folder = '/usr/share/zoneinfo',
): GetTimeZoneWarning {
  const checked = new Map<string, { at: Millis; warning: string }>();
  const compare = (name: string): string => {
    const nodeJsZone = findTimeZone(name);
    const hostZone = nodeJsZone && readHostTimeZone(folder, name, log);
    return hostZone ? describeDifference(name, nodeJsZone, hostZone, clock.now()) : '';
  };
  return (zone) => {
    const last = checked.get(zone);
    if (last && clock.monotonic() - last.at < CHECK_INTERVAL) return last.warning;
    const warning = compare(zone);
    if (warning !== '' && warning !== last?.warning) log.warn({ zone }, warning);
    checked.set(zone, { at: clock.monotonic(), warning });
    return warning;
  };
}

/**
 * Node.js accepts a name in any case, and resolves some names to an old spelling that the host may lack. So both
 * spellings are tried.
 */
function readHostTimeZone(folder: string, zone: string, log: Log): TimeZone | undefined {
  const resolvedName = new Intl.DateTimeFormat('en-US', { timeZone: zone }).resolvedOptions().timeZone;
  for (const name of new Set([zone, resolvedName])) {
    try {
      return parseZoneFile(readFileSync(join(folder, name)));
    } catch (error) {
      log.debug({ zone, err: getErrorMessage(error) }, "the host's rules for a time zone cannot be read");
    }
  }
  return undefined;
}

function describeDifference(name: string, nodeJsZone: TimeZone, hostZone: TimeZone, now: Millis): string {
  const at = findFirstDifference(nodeJsZone, hostZone, now);
  if (at === undefined) return '';
  const when = at <= now ? 'is now' : `will from ${formatRfc3339(at)} be`;
  return (
    `time zone ${name} ${when} ${formatOffset(nodeJsZone(at))} for the leader's Node.js, but ${formatOffset(hostZone(at))} for its ` +
    'host. Schedules follow Node.js. On all managers, update Node.js and the package tzdata, and restart swarmd'
  );
}

function findFirstDifference(a: TimeZone, b: TimeZone, now: Millis): Millis | undefined {
  for (let day = now - (now % STEP); day < now + LOOKAHEAD; day += DAY) {
    const offsets = new Set([a(day), b(day), a(day + DAY), b(day + DAY)]);
    if (offsets.size > 1) for (let at = day; at < day + DAY; at += STEP) if (a(at) !== b(at)) return at;
  }
  return undefined;
}

const formatOffset = (offset: Millis): string =>
  `UTC${offset < 0 ? '-' : '+'}${formatRfc3339(Math.abs(offset)).slice(11, 16)}`;
