/** Validates a log search request, before any node sees it. */
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { parseLogStamp } from '../../lib/log-stamp.js';
import type { LogFilter } from '../../proto/gen/swarm/v1/LogFilter.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';

/** The times in `filter` are normalized, so that they compare as text. "" means no bound. */
export type ValidatedLogSearch = SearchLogsRequest & { scope: LogScope; filter: LogFilter };

export type PartialSearchResponse = Partial<SearchLogsResponse>;

/** Selects the logs of all tasks: an empty value, or slot 0, means no restriction. */
const DEFAULT_SCOPE: LogScope = { stack: '', service_names: [], task_ids: [], slot: 0 };

/**
 * `spans` above 0 asks for a histogram of the matches, with that many equal periods. Throws MISSING_FIELD,
 * INVALID_FIELD, LIMIT_REACHED.
 */
export function parseSearchRequest(request: SearchLogsRequest): ValidatedLogSearch {
  const { filter, spans } = request;
  const scope = request.scope ?? DEFAULT_SCOPE;
  if (!filter) throw swarmError('MISSING_FIELD', { field: 'filter', expected: 'which lines are wanted' });
  const [since, until] = [parseFilterTime('filter.since', filter.since), parseFilterTime('filter.until', filter.until)];
  if (spans > 0 && (since === '' || until <= since))
    throw swarmError('MISSING_FIELD', { field: 'filter.since', expected: 'a time before filter.until, for spans' });
  if (spans > limits.log_search_spans_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of spans', limit: limits.log_search_spans_max });
  if (scope.service_names.length + scope.task_ids.length > limits.log_search_names_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of names in a search', limit: limits.log_search_names_max });
  return { ...request, scope, filter: { ...filter, since, until } };
}

function parseFilterTime(field: string, value: string): string {
  const stamp = value === '' ? '' : parseLogStamp(value);
  if (stamp === undefined) throw swarmError('INVALID_FIELD', { field, value, expected: 'a time in RFC 3339' });
  return stamp;
}
