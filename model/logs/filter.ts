/** The filters of a log search other than its pattern: time range, stack, service and task. */
import type { LogFilter } from '../../proto/gen/swarm/v1/LogFilter.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { LogPurge } from '../../proto/gen/swarm/v1/LogPurge.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import { FIRST_STAMP, LAST_STAMP, stampOf, type Stamp } from '../../lib/log-stamp.js';

/** `since` is inclusive, and `until` is exclusive. */
export interface Period {
  since: Stamp;
  until: Stamp;
}

export const periodOf = ({ since, until }: Pick<LogFilter, 'since' | 'until'>): Period => ({
  since: stampOf(since) ?? FIRST_STAMP,
  until: stampOf(until) ?? LAST_STAMP,
});

export const hasService = (
  scope: LogScope,
  { stack, service_name }: Pick<LogOrigin, 'stack' | 'service_name'>,
): boolean =>
  (scope.stack === '' || scope.stack === stack) &&
  (scope.service_names.length === 0 || scope.service_names.includes(service_name));

export const hasOrigin = (scope: LogScope, origin: LogOrigin): boolean =>
  hasService(scope, origin) &&
  (scope.task_ids.length === 0 || scope.task_ids.some((id) => origin.task_id.startsWith(id))) &&
  (scope.slot === 0 || scope.slot === origin.slot);

/** Returns the time before which a service's log lines are purged. */
export const purgedUntil = (purges: readonly LogPurge[], serviceName: string): Stamp =>
  purges
    .flatMap(({ service_name, until }) => (service_name === serviceName ? (stampOf(until) ?? []) : []))
    .reduce((latest, until) => (until > latest ? until : latest), FIRST_STAMP);
