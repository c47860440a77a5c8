/** Asks a node to search the log lines that it keeps, and validates its responses, since a worker is not trusted. */
import { PassThrough } from 'node:stream';
import { cut } from '../../../../lib/cut.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { isStamp } from '../../../../lib/log-stamp.js';
import { searchAnswers } from '../../../../model/logs/calls.js';
import { hasOrigin, periodOf } from '../../../../model/logs/filter.js';
import * as is from '../../../../proto/check.js';
import type { LogGap } from '../../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../../proto/gen/swarm/v1/LogOrigin.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { shownNode } from '../../../rules/volumes/find.js';
import type { StoreView } from '../../../store/types.js';
import type { Found, Search } from './request.js';

const MESSAGE_BYTES = 1024;
/** A truncated line ends with a remark, which needs some room. */
const LINE_BYTES = limits.log_line_bytes_max + 100;

/**
 * The node is read no faster than the caller consumes. Throws the errors of `CallNode`, and NODE_CALL_BROKEN for an
 * invalid response.
 */
export async function* keptLines(
  { callNode, view }: { callNode: CallNode; view: StoreView },
  nodeId: string,
  search: Search,
  signal: AbortSignal,
): AsyncGenerator<Found> {
  const check = checker(view, nodeId, search);
  const answers = new PassThrough({ objectMode: true, highWaterMark: 0 });
  // A destroyed stream never calls back a writer that waits for room.
  let resume = (): void => undefined;
  answers.on('close', () => resume());
  const download = searchAnswers(async (response) => {
    const found = check(response);
    if (answers.destroyed) return;
    await new Promise<void>((resolve) => answers.write(found, (resume = () => resolve())));
  });
  let failure: { error: unknown } | undefined;
  void callNode(nodeId, 'logs-search', search, { signal, download })
    .catch((error: unknown) => (failure = { error }))
    .then(() => answers.end());
  yield* answers as AsyncIterable<Found>;
  if (failure) throw failure.error;
}

/** Returns a function that validates each response of the node in turn. */
function checker(view: StoreView, node_id: string, search: Search): (response: SearchLogsResponse) => Found {
  const { scope, filter, spans } = search;
  const { since, until } = periodOf(filter);
  const node = shownNode(view, node_id);
  const tasks = new Set<string>();

  const stamp = is.rule('a time with nanoseconds', isStamp);
  const originFields = is.fields<LogOrigin>({
    task_id: is.name,
    node_id: is.anything, // the manager knows the node by its certificate
    service_id: is.orEmpty(is.id),
    service_name: is.name,
    stack: is.orEmpty(is.name),
    slot: is.anything,
  });
  const isOwn = is.rule('a task of this node that was asked for', (origin: LogOrigin) => {
    const task = view.tasks.get(origin.task_id);
    if (task && (task.node_id !== node_id || task.service_name !== origin.service_name)) return false;
    return hasOrigin(scope, origin) && tasks.add(origin.task_id).size <= limits.log_search_tasks_max;
  });
  const line = is.fields<LogLine>({
    task_id: is.rule('a task that the node has named', (id) => tasks.has(id)),
    node_id: is.anything,
    timestamp: is.rule('a time in the period', (time) => isStamp(time) && time >= since && time < until),
    stream: is.oneOf(['stdout', 'stderr']),
    data: is.rule(`${LINE_BYTES} bytes at most`, ({ length }) => length <= LINE_BYTES),
  });
  const gap = is.fields<LogGap>({
    node_id: is.anything,
    service_name: is.orEmpty(is.name),
    since: stamp,
    until: stamp,
    cause: is.anything,
  });
  const response = is.fields<SearchLogsResponse>({
    origins: is.list((origin, field) => originFields(origin, field) ?? isOwn(origin, field), Infinity),
    lines: is.list(line, spans > 0 ? 0 : Infinity),
    gaps: is.list(gap, Infinity),
    missing: is.anything,
    counts: is.rule('a count for each span', ({ length }) => length === 0 || length === spans),
    notes: is.anything,
  });

  return (answer) => {
    const fault = response(answer, '');
    if (fault) {
      const detail = `its answer is wrong: ${fault.field} must be ${fault.expected}`;
      throw swarmError('NODE_CALL_BROKEN', { node, detail });
    }
    const own = <Item>(items: Item[]): Item[] => items.map((item) => ({ ...item, node_id }));
    const named = (text: string): string => cut(text.includes(node) ? text : `${node}: ${text}`, MESSAGE_BYTES);
    return {
      origins: own(answer.origins),
      lines: own(answer.lines),
      gaps: own(answer.gaps),
      missing: answer.missing.map(({ message }) => ({ node_id, message: named(message) })),
      counts: answer.counts,
    };
  };
}
