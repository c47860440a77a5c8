/** Searches a task's logs in its Docker Engine. Used for nodes of older versions, which keep no lines themselves. */
import { parseTime } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { periodOf, purgedUntil } from '../../../../model/logs/filter.js';
import { taskName } from '../../../../model/task/name.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../../proto/gen/swarm/v1/LogOrigin.js';
import type { Task } from '../../../../proto/types.js';
import { pastLines, type LineSource } from '../task-lines.js';
import type { Found, Search } from './request.js';
import type { Sieve } from './sieve.js';

/** The memory that a line takes besides its text. */
const LINE_BYTES = 200;

export const originOf = (task: Task): LogOrigin => ({
  task_id: task.id,
  node_id: task.node_id,
  service_id: task.service_id,
  service_name: task.service_name,
  stack: task.service_labels[STACK_LABEL] ?? '',
  slot: task.slot,
});

/** Throws the errors of `TaskLogReader.read` and `LogLineFilter`. */
export async function* engineLines(
  source: LineSource & { sieve: Sieve },
  task: Task,
  search: Search,
  signal: AbortSignal,
): AsyncGenerator<Found> {
  const parts = matches(source, task, search, signal);
  if (search.spans > 0) {
    yield { counts: await counted(parts, search) };
    return;
  }
  yield { origins: [originOf(task)] };
  if (search.newest_first) yield* reversed(parts, task, mostOf(search));
  else for await (const lines of parts) yield { lines };
}

const mostOf = ({ limit, task_limit }: Search): number => Math.min(limit || Infinity, task_limit || Infinity);

async function* matches(
  source: LineSource & { sieve: Sieve },
  task: Task,
  search: Search,
  signal: AbortSignal,
): AsyncGenerator<LogLine[]> {
  const { pattern, stdout, stderr, until: end } = search.filter;
  const { since: begin, until } = periodOf(search.filter);
  const purged = purgedUntil(source.store.view.cluster()?.log_purges ?? [], task.service_name);
  const since = purged > begin ? purged : begin;
  // The engine applies `tail` before our filters, so it can only be used without them.
  const isTail = search.newest_first && search.spans === 0 && pattern === '' && end === '' && stdout && stderr;
  const tail = isTail && mostOf(search) < Infinity ? mostOf(search) : -1;
  for await (const part of pastLines(source, task, { follow: false, tail, since, stdout, stderr }, signal)) {
    const lines = await source.sieve(part.filter(({ timestamp }) => timestamp >= since && timestamp < until));
    yield lines.map((line) => ({ ...line, task_id: task.id, node_id: task.node_id }));
    if (part.some(({ timestamp }) => timestamp >= until)) return;
  }
}

async function counted(parts: AsyncIterable<LogLine[]>, { filter, spans }: Search): Promise<number[]> {
  const [since, until] = [parseTime(filter.since), parseTime(filter.until)];
  const counts = new Array<number>(spans).fill(0);
  for await (const lines of parts) {
    for (const { timestamp } of lines) {
      const span = Math.min(spans - 1, Math.floor(((parseTime(timestamp) - since) * spans) / (until - since)) || 0);
      counts[span] = (counts[span] ?? 0) + 1;
    }
  }
  return counts;
}

/** An engine only reads forward. So this buffers the last lines, and reports if they did not all fit. */
async function* reversed(parts: AsyncIterable<LogLine[]>, task: Task, most: number): AsyncGenerator<Found> {
  const bytesOf = ({ data }: LogLine): number => data.length + LINE_BYTES;
  const last: LogLine[] = [];
  let [bytes, isCut] = [0, false];
  for await (const lines of parts) {
    for (const line of lines) {
      last.push({ ...line, data: Buffer.from(line.data) }); // a copy, so that the whole read buffer is not retained
      bytes += bytesOf(line);
    }
    let dropped = 0;
    for (const line of last) {
      if (last.length - dropped <= most && bytes <= limits.log_reversed_bytes_max) break;
      bytes -= bytesOf(line);
      dropped++;
    }
    last.splice(0, dropped);
    if (dropped > 0) isCut = last.length < most;
  }
  const message = `${taskName(task)}: only its last ${last.length} lines were read, since its node runs an older version`;
  yield { lines: last.reverse(), missing: isCut ? [{ node_id: task.node_id, message }] : [] };
}
