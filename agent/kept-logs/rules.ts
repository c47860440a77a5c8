/**
 * Interprets the managers' rules for the task logs that this node stores on its disk: the retention, the services whose
 * logs are not kept, and purges. A purge deletes a service's lines up to a given time. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { findPurgeCutoff } from '../../model/logs/filter.js';
import { resolveLogRetention } from '../../model/logs/retention.js';
import { toLogStamp, type LogStamp } from '../../lib/log-stamp.js';
import type { LogPurge } from '../../proto/gen/swarm/v1/LogPurge.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { KeptLogOrigin } from './block.js';

export const DEFAULT_RULES: LogRules = { retention: null, unkept_service_ids: [], purges: [] };

export const shouldKeepLogs = (rules: LogRules, { service_id }: Pick<KeptLogOrigin, 'service_id'>): boolean =>
  rules.retention?.off !== true && !rules.unkept_service_ids.includes(service_id);

/** Returns the time before which lines are too old to keep. */
export const computeRetentionCutoff = (rules: LogRules, now: Millis): LogStamp =>
  toLogStamp(Math.max(0, now - resolveLogRetention(rules.retention).age));

export const maxStamp = (a: LogStamp, b: LogStamp): LogStamp => (a > b ? a : b);

/** Returns the time from which a service's lines are kept, considering both the retention and purges. */
export const computeServiceCutoff = (rules: LogRules, serviceName: string, now: Millis): LogStamp =>
  maxStamp(computeRetentionCutoff(rules, now), findPurgeCutoff(rules.purges, serviceName));

/** The number of purges that a node remembers: twice as many as the managers store. */
const PURGES_MAX = 2000;

/**
 * Merges the purges that a manager has sent into those that this node knows, and keeps the latest of each service. So a
 * purge is never undone, not even by a manager that lags behind or was restored from a backup.
 */
export function mergePurges(known: readonly LogPurge[], added: readonly LogPurge[]): LogPurge[] {
  const all = [...known, ...added].sort((a, b) => (a.until < b.until ? -1 : a.until > b.until ? 1 : 0));
  const latest = new Map(all.map((purge) => [purge.service_name, purge]));
  return all.filter((purge) => latest.get(purge.service_name) === purge).slice(-PURGES_MAX);
}
