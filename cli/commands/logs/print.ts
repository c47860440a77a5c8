/**
 * Prints logs from two sources: first the lines that the nodes store (a search), then the live logs of the containers.
 * `source.live` is undefined if the service or stack has been removed, so that only stored lines exist.
 * `filter.requests` selects the reverse proxy's access logs instead of the output of tasks.
 */
import { MINUTE, parseTime, formatRfc3339, sleep, type Millis } from '../../../lib/clock.js';
import { parseLogTimeRange } from '../../../model/logs/filter.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { describeTransientError } from '../../progress/waiting.js';
import { streamLogs } from '../log-stream.js';
import { LogLineSorter, markEndOfBacklog } from '../merged-lines.js';
import type { LogFlags, ParsedLogQuery } from './flags.js';
import { createLogPrinter, type LogTarget, type LogPrinter } from './printer.js';
import { StoredLogSearch } from './search.js';

/**
 * A query that follows up on a search starts this much earlier than the search did, since the nodes' clocks differ from
 * the local clock.
 */
const CLOCK_SKEW_MARGIN: Millis = MINUTE;
const POLL_INTERVAL: Millis = 1_000;

interface PrintJob {
  app: App;
  source: LogTarget;
  query: ParsedLogQuery;
  printer: LogPrinter;
  signal: AbortSignal;
}

/** Prints the existing lines sorted by time, and with --follow the later lines as they arrive. */
export async function printLogs(
  app: App,
  source: LogTarget,
  requested: ParsedLogQuery,
  flags: LogFlags,
): Promise<ExitCode> {
  const { io } = app;
  const printer = await createLogPrinter(app, source, flags);
  const remainingMs = requested.filter.until === '' ? Infinity : parseTime(requested.filter.until) - io.clock.now();
  const query = { ...requested, follow: requested.follow && remainingMs > 0 && source.live !== undefined };
  const interrupt = new AbortController();
  const removeListener = io.onInterrupt(() => interrupt.abort());
  const job = { app, source, query, printer, signal: interrupt.signal };
  try {
    await (query.searchesStoredLogs ? printStoredLogs(job) : printContainerLogs(job));
  } finally {
    removeListener();
  }
  if (interrupt.signal.aborted) return exitCodes.interrupted;
  return printer.isComplete || query.follow ? exitCodes.done : exitCodes.failed;
}

async function printStoredLogs(job: PrintJob): Promise<void> {
  const { app, source, query, printer, signal } = job;
  const { filter } = query;
  const search = new StoredLogSearch(app, source.scope, printer);
  const startedAt = app.io.clock.now();
  await search.print(query, signal);
  if (signal.aborted) return;
  if (query.follow && filter.requests) return followRequests(job, search, startedAt);
  if (query.follow)
    return printContainerLogs({ ...job, query: createFollowUpQuery(query, startedAt) }, search.createNewLineFilter());
  if (search.hasMatches || (filter.pattern === '' && source.live && !filter.requests)) return;
  app.io.err(filter.requests ? 'No requests found. A route logs them only with "log=true".\n' : 'No lines found.\n');
}

/** Returns the query for the lines that were written since a search started. A `tail` of -1 means all of them. */
function createFollowUpQuery(query: ParsedLogQuery, startedAt: Millis): ParsedLogQuery {
  const since = formatRfc3339(Math.max(startedAt - CLOCK_SKEW_MARGIN, parseTime(query.filter.since) || 0));
  return { ...query, tail: -1, filter: { ...query.filter, since } };
}

/** The access logs of routes cannot be streamed, so this polls with repeated searches. */
async function followRequests(
  { app, query, signal }: PrintJob,
  search: StoredLogSearch,
  startedAt: Millis,
): Promise<void> {
  const { clock } = app.io;
  const end = parseTime(query.filter.until) || Infinity;
  for (let lastSearchAt = startedAt; lastSearchAt < end && !signal.aborted;) {
    await sleep(clock, POLL_INTERVAL);
    const now = clock.now();
    try {
      await search.print(createFollowUpQuery(query, lastSearchAt), signal);
      lastSearchAt = now;
    } catch (error) {
      if (describeTransientError(error) === undefined) throw error;
    }
  }
}

async function printContainerLogs(job: PrintJob, isNew: (line: LogLine) => boolean = () => true): Promise<void> {
  const { app, source, query, printer } = job;
  const { follow, tail, filter } = query;
  const { clock } = app.io;
  const { until } = parseLogTimeRange(filter);
  const shouldPrint = (line: LogLine): boolean => line.timestamp < until && isNew(line) && query.matches(line.data);
  const untilReached = new AbortController();
  const hasEndTime = follow && filter.until !== '';
  const cancel = hasEndTime ? clock.after(parseTime(until) - clock.now(), () => untilReached.abort()) : undefined;
  const options = { follow, tail, since: filter.since, stdout: true, stderr: true };
  const responses = streamLogs(
    app,
    { ...source.live?.selector, options },
    AbortSignal.any([job.signal, untilReached.signal]),
  );
  /**
   * Sorts the lines that already existed by time. The marker 'end of past' in the stream says that all of those have
   * arrived. This variable then becomes undefined, and later lines are printed as they arrive.
   */
  let backlog: LogLineSorter | undefined = new LogLineSorter();
  try {
    for await (const response of follow ? markEndOfBacklog(responses, clock) : responses) {
      if (response === 'end of past') {
        await printer.print(backlog?.flush() ?? []);
        backlog = undefined;
        continue;
      }
      if (response.notice !== '') printer.reportMissing(response.notice);
      const lines = response.lines.filter(shouldPrint);
      await printer.print(backlog ? backlog.add(lines) : lines);
    }
    if (!job.signal.aborted) await printer.print(backlog?.flush() ?? []);
  } catch (error) {
    await printer.print(backlog?.flush() ?? []).catch(() => {
      throw error; // printing looks up task names, and may fail for the same reason
    });
    throw error;
  } finally {
    cancel?.();
  }
}
