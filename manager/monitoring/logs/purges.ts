/**
 * A user can purge (delete) the logs that the nodes have stored for a service. The cluster object then gets a purge
 * record, which says that the service's log lines up to a time are deleted. This file adds such records, and finds what
 * they hide: in log searches, and in the timeline, which keeps the last log lines of failed tasks. Pure.
 */
import { DAY, parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { toLogStamp } from '../../../lib/log-stamp.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { scopeIncludesService, parseLogTimeRange, findPurgeCutoff } from '../../../model/logs/filter.js';
import { DEFAULT_LOG_AGE, resolveLogRetention } from '../../../model/logs/retention.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import type { LogPurge } from '../../../proto/gen/swarm/v1/LogPurge.js';
import type { Cluster } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { ValidatedLogSearch } from '../../../model/logs/search-request.js';

/**
 * The last lines of a failed task are read shortly before their timeline entry gets its timestamp. So an entry up to
 * this long after a purge may contain purged lines.
 */
const LAST_LINES_DELAY: Millis = 1_000;

/** After this time, neither a node nor the timeline has a line that a purge record covers. */
const getPurgeRecordLifetime = ({ spec }: Cluster): Millis =>
  Math.max(resolveLogRetention(spec.log_retention).age, DEFAULT_LOG_AGE) + DAY;

/**
 * Returns the cluster's purge records with new ones for `names`. Drops expired records if the list is full. Throws
 * LIMIT_REACHED.
 */
export function addPurgeRecords(cluster: Cluster, names: readonly string[], now: Millis): LogPurge[] {
  const added = [...new Set(names)].map((service_name) => {
    const [before, until] = [findPurgeCutoff(cluster.log_purges, service_name), toLogStamp(now)];
    return { service_name, until: until > before ? until : before }; // never move back: managers' clocks differ
  });
  const all = [...cluster.log_purges.filter(({ service_name }) => !names.includes(service_name)), ...added];
  const dropped = all.splice(0, Math.max(0, all.length - limits.log_purges_max));
  if (dropped.some(({ until }) => parseTime(until) > now - getPurgeRecordLifetime(cluster)))
    throw swarmError('LIMIT_REACHED', { what: 'the number of recently purged services', limit: limits.log_purges_max });
  return all;
}

/** Returns the periods that a search misses because of purges. These gaps apply to all nodes, so `node_id` is empty. */
export function listPurgeGaps(view: StoreView, { scope, filter }: ValidatedLogSearch, now: Millis): LogGap[] {
  const cluster = view.cluster();
  if (!cluster) return [];
  const { since } = parseLogTimeRange(filter);
  // A removed service has no labels, but the name of a stack's service begins with the stack's name.
  const getStackName = (name: string): string =>
    view.services.byName(name)?.spec.labels[STACK_LABEL] ?? (name.startsWith(`${scope.stack}_`) ? scope.stack : '');
  const taskServiceNames = scope.task_ids.map((id) => view.tasks.get(id)?.service_name);
  const isInScope = (service_name: string): boolean =>
    scopeIncludesService(scope, { service_name, stack: getStackName(service_name) }) &&
    (scope.task_ids.length === 0 || scope.service_names.length > 0 || taskServiceNames.includes(service_name));
  return cluster.log_purges
    .filter(({ service_name, until }) => until > since && isInScope(service_name))
    .filter(({ until }) => parseTime(until) > now - getPurgeRecordLifetime(cluster))
    .map(({ service_name, until }) => ({ node_id: '', service_name, since, until, cause: 'purged' }));
}

/** Whether the entry has the last lines of a task, and these are purged. */
export const isPurged = (view: StoreView, { type, service, time }: TimelineEntry): boolean =>
  type === 'task.last_lines' &&
  parseTime(time) < parseTime(findPurgeCutoff(view.cluster()?.log_purges ?? [], service)) + LAST_LINES_DELAY;
