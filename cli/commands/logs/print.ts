/**
 * Prints logs from two sources: first the lines that the nodes store (a search), then the live logs of the containers.
 */
import { MINUTE, parseTime, rfc3339, sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { periodOf } from '../../../model/logs/filter.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { waitingFor } from '../../progress/waiting.js';
import { logStream } from '../log-stream.js';
import { MergedLines, withEndOfPast } from '../merged-lines.js';
import type { LogFlags, LogQuery } from './flags.js';
import { printerFor, type LogSource, type Printer } from './printer.js';
import { KeptLines } from './search.js';

/**
 * A query that follows up on a search starts this much earlier than the search did, since the nodes' clocks differ from
 * the local clock.
 */
const OVERLAP: Millis = MINUTE;
const ASK_EVERY: Millis = 1_000;

interface Job {
  app: App;
  source: LogSource;
  query: LogQuery;
  printer: Printer;
  signal: AbortSignal;
}

/** Prints the existing lines sorted by time, and with --follow the later lines as they arrive. */
export async function printLogs(app: App, source: LogSource, asked: LogQuery, flags: LogFlags): Promise<ExitCode> {
  const { io } = app;
  const printer = await printerFor(app, source, flags);
  const left = asked.filter.until === '' ? Infinity : parseTime(asked.filter.until) - io.clock.now();
  const query = { ...asked, follow: asked.follow && left > 0 && source.live !== undefined };
  const interrupt = new AbortController();
  const forget = io.onInterrupt(() => interrupt.abort());
  const job = { app, source, query, printer, signal: interrupt.signal };
  try {
    await (query.isKept ? printKept(job) : printLive(job));
  } finally {
    forget();
  }
  if (interrupt.signal.aborted) return exitCodes.interrupted;
  return printer.isWhole || query.follow ? exitCodes.done : exitCodes.failed;
}

async function printKept(job: Job): Promise<void> {
  const { app, source, query, printer, signal } = job;
  const { filter } = query;
  const kept = new KeptLines(app, source.scope, printer);
  const begunAt = app.io.clock.now();
  try {
    await kept.print(query, signal);
  } catch (error) {
    if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
    return printWithOldManager(job);
  }
  if (signal.aborted) return;
  if (query.follow && filter.requests) return followRequests(job, kept, begunAt);
  if (query.follow) return printLive({ ...job, query: continued(query, begunAt) }, kept.laterLines());
  if (kept.hasFound || (filter.pattern === '' && source.live && !filter.requests)) return;
  app.io.err(filter.requests ? 'No requests found. A route logs them only with "log=true".\n' : 'No lines found.\n');
}

/** Returns the query for the lines that were written since a search started. */
function continued(query: LogQuery, begunAt: Millis): LogQuery {
  const since = rfc3339(Math.max(begunAt - OVERLAP, parseTime(query.filter.since) || 0));
  return { ...query, tail: -1, filter: { ...query.filter, since } };
}

/** The access logs of routes cannot be streamed, so this polls with repeated searches. */
async function followRequests({ app, query, signal }: Job, kept: KeptLines, begunAt: Millis): Promise<void> {
  const { clock } = app.io;
  const end = parseTime(query.filter.until) || Infinity;
  for (let last = begunAt; last < end && !signal.aborted;) {
    await sleep(clock, ASK_EVERY);
    const now = clock.now();
    try {
      await kept.print(continued(query, last), signal);
      last = now;
    } catch (error) {
      if (waitingFor(error) === undefined) throw error;
    }
  }
}

/** Fallback for an older manager, which cannot search stored logs and can only read the logs of existing containers. */
function printWithOldManager(job: Job): Promise<void> {
  const { app, source, query } = job;
  const { pattern, until, requests } = query.filter;
  const isNew = pattern !== '' || until !== '';
  if (!source.live) throw swarmError('NO_KEPT_LOGS', { what: 'the lines of what was removed' });
  if (requests) throw swarmError('NO_KEPT_LOGS', { what: '--requests' });
  // Engines apply the tail before this command filters, so the count would be wrong.
  if (isNew && query.tail > 0) throw swarmError('NO_KEPT_LOGS', { what: '--tail with --grep or --until' });
  if (isNew) app.io.err('Note: the manager runs an older version, so only containers that still exist are searched\n');
  return printLive(job);
}

async function printLive(job: Job, isNew: (line: LogLine) => boolean = () => true): Promise<void> {
  const { app, source, query, printer } = job;
  const { follow, tail, filter } = query;
  const { clock } = app.io;
  const { until } = periodOf(filter);
  const isWanted = (line: LogLine): boolean => line.timestamp < until && isNew(line) && query.matches(line.data);
  const over = new AbortController();
  const ends = follow && filter.until !== '';
  const cancel = ends ? clock.after(parseTime(until) - clock.now(), () => over.abort()) : undefined;
  const options = { follow, tail, since: filter.since, stdout: true, stderr: true };
  const responses = logStream(app, { ...source.live?.selector, options }, AbortSignal.any([job.signal, over.signal]));
  let past: MergedLines | undefined = new MergedLines();
  try {
    for await (const response of follow ? withEndOfPast(responses, clock) : responses) {
      if (response === 'end of past') {
        await printer.print(past?.rest() ?? []);
        past = undefined;
        continue;
      }
      if (response.notice !== '') printer.lack(response.notice);
      const lines = response.lines.filter(isWanted);
      await printer.print(past ? past.take(lines) : lines);
    }
    if (!job.signal.aborted) await printer.print(past?.rest() ?? []);
  } catch (error) {
    await printer.print(past?.rest() ?? []).catch(() => {
      throw error; // the same problem may prevent the lookup of task names
    });
    throw error;
  } finally {
    cancel?.();
  }
}
