/**
 * The fallback for managers that are too old to search logs. It is needed because `swarm ui` may be newer than its
 * cluster.
 */
import { stripColours } from '../../../lib/ansi.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { parseLogTimeRange } from '../../../model/logs/filter.js';
import { parseLiteralPattern } from '../../../lib/literal-pattern.js';
import { FIRST_STAMP, parseLogStamp } from '../../../lib/log-stamp.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { LogQuery } from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import { toLogsTarget, computeTail } from './source.js';

/**
 * Returns the matches among the last log lines that the nodes' Docker engines have, oldest first. Throws
 * PAGE_SEARCH_TOO_NEW for a regular expression or the log of HTTP requests, which need a newer manager ("PAGE" means
 * the web UI). `mirror` is the server's cache of the cluster state.
 */
export async function searchEngines(
  query: LogQuery,
  { cluster, call, mirror }: WebUiCallContext,
): Promise<Pick<SearchLogsResponse, 'lines' | 'notes'>> {
  const { source, of: logKind, pattern, ignoresCase, since } = query;
  if (logKind === 'requests' || parseLiteralPattern(pattern) === undefined) throw swarmError('PAGE_SEARCH_TOO_NEW', {});
  const [literal, timeRange] = [new RegExp(pattern, ignoresCase ? 'i' : ''), parseLogTimeRange(query)];
  const tail = computeTail(source, mirror.state);
  const lines: LogLine[] = [];
  const notes = [
    `the manager runs an older version of swarm-ts, so this has only the last ${tail.toLocaleString('en')} lines of each container that still exists`,
  ];
  const write = (response: Partial<ServiceLogsResponse>): boolean => {
    if (response.notice) notes.push(response.notice);
    for (const line of response.lines ?? []) {
      const timestamp = parseLogStamp(line.timestamp) ?? FIRST_STAMP;
      if (
        timestamp >= timeRange.since &&
        timestamp < timeRange.until &&
        literal.test(stripColours(line.data.toString()))
      )
        lines.push({ ...line, timestamp });
    }
    return true;
  };
  await cluster
    .serviceLogs(
      { ...toLogsTarget(source), options: { follow: false, tail, since, stdout: logKind !== 'stderr', stderr: true } },
      call,
      { write: (message) => write(message as Partial<ServiceLogsResponse>), onDrain: (listener) => listener() },
    )
    .catch((error: unknown) => {
      if (!hasCode(error, 'NOT_FOUND')) throw error;
    });
  return { lines: lines.sort(({ timestamp: a }, { timestamp: b }) => (a < b ? -1 : a > b ? 1 : 0)), notes };
}
