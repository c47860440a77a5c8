/** Validates a log search request, before any node sees it. */
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { stampOf } from '../../../../lib/log-stamp.js';
import type { LogFilter } from '../../../../proto/gen/swarm/v1/LogFilter.js';
import type { LogScope } from '../../../../proto/gen/swarm/v1/LogScope.js';
import type { SearchLogsRequest } from '../../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';

/** The times in `filter` are normalized, so that they compare as text, or are "". */
export type Search = SearchLogsRequest & { scope: LogScope; filter: LogFilter };

export type Found = Partial<SearchLogsResponse>;

const EVERYTHING: LogScope = { stack: '', service_names: [], task_ids: [], slot: 0 };

/** Throws MISSING_FIELD, INVALID_FIELD, LIMIT_REACHED. */
export function searchOf(request: SearchLogsRequest): Search {
  const { filter, spans } = request;
  const scope = request.scope ?? EVERYTHING;
  if (!filter) throw swarmError('MISSING_FIELD', { field: 'filter', expected: 'which lines are wanted' });
  const [since, until] = [timeOf('filter.since', filter.since), timeOf('filter.until', filter.until)];
  if (spans > 0 && (since === '' || until <= since))
    throw swarmError('MISSING_FIELD', { field: 'filter.since', expected: 'a time before filter.until, for spans' });
  if (spans > limits.log_search_spans_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of spans', limit: limits.log_search_spans_max });
  if (scope.service_names.length + scope.task_ids.length > limits.log_search_names_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of names in a search', limit: limits.log_search_names_max });
  return { ...request, scope, filter: { ...filter, since, until } };
}

function timeOf(field: string, value: string): string {
  const stamp = value === '' ? '' : stampOf(value);
  if (stamp === undefined) throw swarmError('INVALID_FIELD', { field, value, expected: 'a time in RFC 3339' });
  return stamp;
}
