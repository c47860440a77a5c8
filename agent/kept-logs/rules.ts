/**
 * Interprets the managers' rules for the logs that this node keeps: the retention, the services whose logs are not
 * kept, and purges. A purge deletes a service's lines up to a given time. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { purgedUntil } from '../../model/logs/filter.js';
import { retentionOf } from '../../model/logs/retention.js';
import { stampAt, type Stamp } from '../../lib/log-stamp.js';
import type { LogPurge } from '../../proto/gen/swarm/v1/LogPurge.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { Origin } from './block.js';

export const DEFAULT_RULES: LogRules = { retention: null, unkept_service_ids: [], purges: [] };

export const isKept = (rules: LogRules, { service_id }: Pick<Origin, 'service_id'>): boolean =>
  rules.retention?.off !== true && !rules.unkept_service_ids.includes(service_id);

/** Returns the time before which lines are too old to keep. */
export const horizonOf = (rules: LogRules, now: Millis): Stamp =>
  stampAt(Math.max(0, now - retentionOf(rules.retention).age));

export const later = (one: Stamp, other: Stamp): Stamp => (one > other ? one : other);

/** Returns the time from which a service's lines are kept, considering both the retention and purges. */
export const keptFrom = (rules: LogRules, serviceName: string, now: Millis): Stamp =>
  later(horizonOf(rules, now), purgedUntil(rules.purges, serviceName));

/** Twice the number of purges that the cluster's state holds. */
const PURGES_MAX = 2000;

/**
 * Keeps the latest purge of each service. So a purge is never undone, not even by a manager that lags behind or was
 * restored from a backup.
 */
export function withPurges(known: readonly LogPurge[], more: readonly LogPurge[]): LogPurge[] {
  const all = [...known, ...more].sort((a, b) => (a.until < b.until ? -1 : a.until > b.until ? 1 : 0));
  const latest = new Map(all.map((purge) => [purge.service_name, purge]));
  return all.filter((purge) => latest.get(purge.service_name) === purge).slice(-PURGES_MAX);
}
