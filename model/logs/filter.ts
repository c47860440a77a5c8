/** The filters of a log search other than its pattern: time range, stack, service and task. */
import type { LogFilter } from '../../proto/gen/swarm/v1/LogFilter.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { LogPurge } from '../../proto/gen/swarm/v1/LogPurge.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import { FIRST_STAMP, LAST_STAMP, parseLogStamp, type LogStamp } from '../../lib/log-stamp.js';

/** `since` is inclusive, and `until` is exclusive. A `LogStamp` is a timestamp that compares as text. */
export interface LogTimeRange {
  since: LogStamp;
  until: LogStamp;
}

export const parseLogTimeRange = ({ since, until }: Pick<LogFilter, 'since' | 'until'>): LogTimeRange => ({
  since: parseLogStamp(since) ?? FIRST_STAMP,
  until: parseLogStamp(until) ?? LAST_STAMP,
});

export const scopeIncludesService = (
  scope: LogScope,
  { stack, service_name }: Pick<LogOrigin, 'stack' | 'service_name'>,
): boolean =>
  (scope.stack === '' || scope.stack === stack) &&
  (scope.service_names.length === 0 || scope.service_names.includes(service_name));

/** Whether the search covers the task that wrote a line. In a scope, "", 0 and an empty list match everything. */
export const scopeIncludesOrigin = (scope: LogScope, origin: LogOrigin): boolean =>
  scopeIncludesService(scope, origin) &&
  (scope.task_ids.length === 0 || scope.task_ids.some((id) => origin.task_id.startsWith(id))) &&
  (scope.slot === 0 || scope.slot === origin.slot);

/**
 * Returns the time before which users have had a service's log lines deleted (purged), or FIRST_STAMP if they never
 * did.
 */
export const findPurgeCutoff = (purges: readonly LogPurge[], serviceName: string): LogStamp =>
  purges
    .flatMap(({ service_name, until }) => (service_name === serviceName ? (parseLogStamp(until) ?? []) : []))
    .reduce((latest, until) => (until > latest ? until : latest), FIRST_STAMP);
