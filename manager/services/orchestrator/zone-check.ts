/**
 * Schedules follow the time zone rules that are built into the leader's Node.js. Those are as old as that Node.js
 * release, whereas the host's tzdata gets updates. This file compares the two, so that users learn of a difference
 * before a job runs at the wrong hour.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY, HOUR, rfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import { zoneNamed, type Zone } from '../../../lib/time-zone.js';
import { parseZoneFile } from '../../../lib/zone-file.js';
import { zoneOf } from '../../../model/service/schedule.js';
import type { Service } from '../../../proto/types.js';
import type { Plan } from '../../rules/tasks/plan.js';

/** Returns the warning about a time zone, or "" if there is none. */
export type ZoneWarning = (zone: string) => string;

/** A year includes both daylight saving transitions. */
const AHEAD: Millis = 366 * DAY;
/** All current time zones change their offset on a quarter of an hour. */
const STEP: Millis = 900_000;
/** The host's rules may be updated at any time. */
const CHECK_EVERY: Millis = HOUR;

/** Keeps the service's `zone_warning` up to date. Returns true if it changes the service. */
export function noteZoneWarning(plan: Plan, service: Service, warningOf: ZoneWarning): boolean {
  const zones = [service.spec.schedule, service.spec.auto_update].flatMap((schedule) => zoneOf(schedule) ?? []);
  if (zones.length > 0) plan.wake(plan.now + CHECK_EVERY);
  const zone_warning = zones.map(warningOf).find((warning) => warning !== '') ?? '';
  if (zone_warning === service.zone_warning) return false;
  plan.updateService({ ...service, zone_warning });
  return true;
}

/**
 * Returns a function that compares Node.js's rules with the files in `folder`. It caches each zone's result for
 * CHECK_INTERVAL, and logs each new warning.
 */
export function hostZoneWarnings(
  { clock, log }: { clock: Clock; log: Log },
  folder = '/usr/share/zoneinfo',
): ZoneWarning {
  const checked = new Map<string, { at: Millis; warning: string }>();
  const compare = (name: string): string => {
    const ofNode = zoneNamed(name);
    const ofHost = ofNode && readZone(folder, name, log);
    return ofHost ? disagreement(name, ofNode, ofHost, clock.now()) : '';
  };
  return (zone) => {
    const last = checked.get(zone);
    if (last && clock.monotonic() - last.at < CHECK_EVERY) return last.warning;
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
function readZone(folder: string, zone: string, log: Log): Zone | undefined {
  const spelled = new Intl.DateTimeFormat('en-US', { timeZone: zone }).resolvedOptions().timeZone;
  for (const name of new Set([zone, spelled])) {
    try {
      return parseZoneFile(readFileSync(join(folder, name)));
    } catch (error) {
      log.debug({ zone, err: messageOf(error) }, "the host's rules for a time zone cannot be read");
    }
  }
  return undefined;
}

function disagreement(name: string, ofNode: Zone, ofHost: Zone, now: Millis): string {
  const at = firstDifference(ofNode, ofHost, now);
  if (at === undefined) return '';
  const when = at <= now ? 'is now' : `will from ${rfc3339(at)} be`;
  return (
    `time zone ${name} ${when} ${inWords(ofNode(at))} for the leader's Node.js, but ${inWords(ofHost(at))} for its ` +
    'host. Schedules follow Node.js. On all managers, update Node.js and the package tzdata, and restart swarmd'
  );
}

function firstDifference(a: Zone, b: Zone, now: Millis): Millis | undefined {
  for (let day = now - (now % STEP); day < now + AHEAD; day += DAY) {
    const offsets = new Set([a(day), b(day), a(day + DAY), b(day + DAY)]);
    if (offsets.size > 1) for (let at = day; at < day + DAY; at += STEP) if (a(at) !== b(at)) return at;
  }
  return undefined;
}

const inWords = (offset: Millis): string => `UTC${offset < 0 ? '-' : '+'}${rfc3339(Math.abs(offset)).slice(11, 16)}`;
