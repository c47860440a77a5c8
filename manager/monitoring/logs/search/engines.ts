/**
 * Searches a task's logs in its Docker Engine. Used for nodes of older versions, which store no log lines themselves.
 * With `spans` above 0, a search asks for a histogram: the number of matches in each of that many equal periods.
 * `sieve` filters lines by the search's pattern.
 */
import { parseTime } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { parseLogTimeRange, findPurgeCutoff } from '../../../../model/logs/filter.js';
import { formatTaskName } from '../../../../model/task/name.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../../proto/gen/swarm/v1/LogOrigin.js';
import type { Task } from '../../../../proto/types.js';
import { readExistingLines, type LogReadDependencies } from '../task-lines.js';
import type { PartialSearchResponse, ValidatedLogSearch } from './request.js';
import type { LogLineFilter } from './line-filter.js';

/** The memory that a line takes besides its text. */
const LINE_OVERHEAD_BYTES = 200;

/** Returns the description of the task that a search response sends ahead of the task's lines. */
export const toLogOrigin = (task: Task): LogOrigin => ({
  task_id: task.id,
  node_id: task.node_id,
  service_id: task.service_id,
  service_name: task.service_name,
  stack: task.service_labels[STACK_LABEL] ?? '',
  slot: task.slot,
});

/** Throws the errors of `TaskLogReader.read` and `LogLineFilter`. */
export async function* searchEngineLogs(
  dependencies: LogReadDependencies & { sieve: LogLineFilter },
  task: Task,
  search: ValidatedLogSearch,
  signal: AbortSignal,
): AsyncGenerator<PartialSearchResponse> {
  const batches = readMatchingLines(dependencies, task, search, signal);
  if (search.spans > 0) {
    yield { counts: await countPerSpan(batches, search) };
    return;
  }
  yield { origins: [toLogOrigin(task)] };
  if (search.newest_first) yield* readNewestFirst(batches, task, getLineLimit(search));
  else for await (const lines of batches) yield { lines };
}

/** A limit of 0 means none. */
const getLineLimit = ({ limit, task_limit }: ValidatedLogSearch): number =>
  Math.min(limit || Infinity, task_limit || Infinity);

async function* readMatchingLines(
  dependencies: LogReadDependencies & { sieve: LogLineFilter },
  task: Task,
  search: ValidatedLogSearch,
  signal: AbortSignal,
): AsyncGenerator<LogLine[]> {
  const { pattern, stdout, stderr, until: end } = search.filter;
  const { since: begin, until } = parseLogTimeRange(search.filter);
  const purgedBefore = findPurgeCutoff(dependencies.store.view.cluster()?.log_purges ?? [], task.service_name);
  const since = purgedBefore > begin ? purgedBefore : begin;
  // The engine applies `tail` before our filters, so `tail` can only be used if there are no filters. -1 means all
  // lines.
  const canUseTail = search.newest_first && search.spans === 0 && pattern === '' && end === '' && stdout && stderr;
  const tail = canUseTail && getLineLimit(search) < Infinity ? getLineLimit(search) : -1;
  for await (const batch of readExistingLines(
    dependencies,
    task,
    { follow: false, tail, since, stdout, stderr },
    signal,
  )) {
    const lines = await dependencies.sieve(batch.filter(({ timestamp }) => timestamp >= since && timestamp < until));
    yield lines.map((line) => ({ ...line, task_id: task.id, node_id: task.node_id }));
    if (batch.some(({ timestamp }) => timestamp >= until)) return;
  }
}

async function countPerSpan(
  batches: AsyncIterable<LogLine[]>,
  { filter, spans }: ValidatedLogSearch,
): Promise<number[]> {
  const [since, until] = [parseTime(filter.since), parseTime(filter.until)];
  const counts = new Array<number>(spans).fill(0);
  for await (const lines of batches) {
    for (const { timestamp } of lines) {
      const span = Math.min(spans - 1, Math.floor(((parseTime(timestamp) - since) * spans) / (until - since)) || 0);
      counts[span] = (counts[span] ?? 0) + 1;
    }
  }
  return counts;
}

/** An engine only reads forward. So this buffers the last lines, and reports if they did not all fit. */
async function* readNewestFirst(
  batches: AsyncIterable<LogLine[]>,
  task: Task,
  lineLimit: number,
): AsyncGenerator<PartialSearchResponse> {
  const getLineBytes = ({ data }: LogLine): number => data.length + LINE_OVERHEAD_BYTES;
  const lastLines: LogLine[] = [];
  let [bytes, isTruncated] = [0, false];
  for await (const lines of batches) {
    for (const line of lines) {
      lastLines.push({ ...line, data: Buffer.from(line.data) }); // a copy, so that the whole read buffer is not retained
      bytes += getLineBytes(line);
    }
    let dropped = 0;
    for (const line of lastLines) {
      if (lastLines.length - dropped <= lineLimit && bytes <= limits.log_reversed_bytes_max) break;
      bytes -= getLineBytes(line);
      dropped++;
    }
    lastLines.splice(0, dropped);
    if (dropped > 0) isTruncated = lastLines.length < lineLimit;
  }
  const message = `${formatTaskName(task)}: only its last ${lastLines.length} lines were read, since its node runs an older version`;
  yield { lines: lastLines.reverse(), missing: isTruncated ? [{ node_id: task.node_id, message }] : [] };
}
