/**
 * Asks a node to search the log lines that it keeps, and validates its responses, since a worker is not trusted. A
 * response names tasks (`origins`) before it sends their lines. `gaps` are periods whose lines the node lacks. With
 * `spans` above 0, the search asks only for a histogram with that many periods.
 */
import { PassThrough } from 'node:stream';
import { truncateToBytes } from '../../../../lib/truncate.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { isStamp } from '../../../../lib/log-stamp.js';
import { createSearchDecoder } from '../../../../model/logs/calls.js';
import { scopeIncludesOrigin, parseLogTimeRange } from '../../../../model/logs/filter.js';
import * as is from '../../../../proto/check.js';
import type { LogGap } from '../../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../../proto/gen/swarm/v1/LogOrigin.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import type { StoreView } from '../../../store/types.js';
import type { PartialSearchResponse, ValidatedLogSearch } from '../../../../model/logs/search-request.js';

const MESSAGE_BYTES_MAX = 1024;
/** A truncated line ends with a remark, which needs some room. */
const LINE_BYTES_MAX = limits.log_line_bytes_max + 100;

/**
 * The node is read no faster than the caller consumes. Throws the errors of `CallNode`, and NODE_CALL_BROKEN for an
 * invalid response.
 */
export async function* searchNodeLogs(
  { callNode, view }: { callNode: CallNode; view: StoreView },
  nodeId: string,
  search: ValidatedLogSearch,
  signal: AbortSignal,
): AsyncGenerator<PartialSearchResponse> {
  const validate = createResponseValidator(view, nodeId, search);
  const responses = new PassThrough({ objectMode: true, highWaterMark: 0 });
  // Wakes a writer that waits for room when the stream closes, since a destroyed stream never calls that writer back.
  let resume = (): void => undefined;
  responses.on('close', () => resume());
  const download = createSearchDecoder(async (response) => {
    const validated = validate(response);
    if (responses.destroyed) return;
    await new Promise<void>((resolve) => responses.write(validated, (resume = () => resolve())));
  });
  let failure: { error: unknown } | undefined;
  void callNode(nodeId, 'logs-search', search, { signal, download })
    .catch((error: unknown) => (failure = { error }))
    .then(() => responses.end());
  yield* responses as AsyncIterable<PartialSearchResponse>;
  if (failure) throw failure.error;
}

/** Returns a function that validates each response of the node in turn. */
function createResponseValidator(
  view: StoreView,
  node_id: string,
  search: ValidatedLogSearch,
): (responseRule: SearchLogsResponse) => PartialSearchResponse {
  const { scope, filter, spans } = search;
  const { since, until } = parseLogTimeRange(filter);
  const node = formatNodeName(view, node_id);
  const announcedTaskIds = new Set<string>();

  const timestampRule = is.rule('a time with nanoseconds', isStamp);
  const originFields = is.fields<LogOrigin>({
    task_id: is.name,
    node_id: is.anything, // the manager knows the node by its certificate
    service_id: is.orEmpty(is.id),
    service_name: is.name,
    stack: is.orEmpty(is.name),
    slot: is.anything,
  });
  const isRequestedTask = is.rule('a task of this node that was asked for', (origin: LogOrigin) => {
    const task = view.tasks.get(origin.task_id);
    if (task && (task.node_id !== node_id || task.service_name !== origin.service_name)) return false;
    return (
      scopeIncludesOrigin(scope, origin) && announcedTaskIds.add(origin.task_id).size <= limits.log_search_tasks_max
    );
  });
  const lineRule = is.fields<LogLine>({
    task_id: is.rule('a task that the node has named', (id) => announcedTaskIds.has(id)),
    node_id: is.anything,
    timestamp: is.rule('a time in the period', (time) => isStamp(time) && time >= since && time < until),
    stream: is.oneOf(['stdout', 'stderr']),
    data: is.rule(`${LINE_BYTES_MAX} bytes at most`, ({ length }) => length <= LINE_BYTES_MAX),
  });
  const gapRule = is.fields<LogGap>({
    node_id: is.anything,
    service_name: is.orEmpty(is.name),
    since: timestampRule,
    until: timestampRule,
    cause: is.anything,
  });
  const responseRule = is.fields<SearchLogsResponse>({
    origins: is.list((origin, field) => originFields(origin, field) ?? isRequestedTask(origin, field), Infinity),
    lines: is.list(lineRule, spans > 0 ? 0 : Infinity),
    gaps: is.list(gapRule, Infinity),
    missing: is.anything,
    counts: is.rule('a count for each span', ({ length }) => length === 0 || length === spans),
    notes: is.anything,
  });

  return (received) => {
    const violation = responseRule(received, '');
    if (violation) {
      const detail = `its answer is wrong: ${violation.field} must be ${violation.expected}`;
      throw swarmError('NODE_CALL_BROKEN', { node, detail });
    }
    const withNodeId = <Item>(items: Item[]): Item[] => items.map((item) => ({ ...item, node_id }));
    const prefixWithNode = (text: string): string =>
      truncateToBytes(text.includes(node) ? text : `${node}: ${text}`, MESSAGE_BYTES_MAX);
    return {
      origins: withNodeId(received.origins),
      lines: withNodeId(received.lines),
      gaps: withNodeId(received.gaps),
      missing: received.missing.map(({ message }) => ({ node_id, message: prefixWithNode(message) })),
      counts: received.counts,
    };
  };
}
