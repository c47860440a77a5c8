/** Searches and prints the log lines that the nodes store. */
import { parseTime } from '../../../lib/clock.js';
import type { TimeZone } from '../../../lib/time-zone.js';
import type { LogStamp } from '../../../lib/log-stamp.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { App } from '../../app.js';
import { getTimeZone } from '../../flags/period.js';
import { formatLocalTime } from '../../render/timeline.js';
import { joinLines } from '../../render/escape.js';
import type { ParsedLogQuery } from './flags.js';
import type { LogPrinter } from './printer.js';

/**
 * A search that can be run repeatedly. Each log line is printed only once, and so is each note on stderr, such as one
 * about missing lines.
 */
export class StoredLogSearch {
  readonly #app: App;
  readonly #scope: LogScope;
  readonly #printer: LogPrinter;
  /** The timestamp of the last printed line of each task. */
  readonly #lastTimestamps = new Map<string, LogStamp>();
  readonly #printedNotes = new Set<string>();

  constructor(app: App, scope: LogScope, printer: LogPrinter) {
    this.#app = app;
    this.#scope = scope;
    this.#printer = printer;
  }

  get hasMatches(): boolean {
    return this.#lastTimestamps.size > 0;
  }

  /** Returns a predicate that accepts only lines that are newer than the lines printed so far. */
  createNewLineFilter(): (line: LogLine) => boolean {
    const lastTimestamps = new Map(this.#lastTimestamps);
    return (line) =>
      !lastTimestamps.has(getTaskKey(line)) || line.timestamp > (lastTimestamps.get(getTaskKey(line)) ?? '');
  }

  async print({ filter, tail }: Pick<ParsedLogQuery, 'filter' | 'tail'>, signal: AbortSignal): Promise<void> {
    /** A `tail` of -1 means all lines. In the request, a `task_limit` (lines for each task) of 0 means no limit. */
    const isTail = tail >= 0;
    const request = { scope: this.#scope, filter, newest_first: isTail, task_limit: isTail ? Math.max(1, tail) : 0 };
    const isNew = this.createNewLineFilter();
    const show = async (lines: LogLine[]): Promise<void> => {
      for (const line of lines) this.#lastTimestamps.set(getTaskKey(line), line.timestamp);
      if (tail !== 0) await this.#printer.print(lines); // with 0, only record the position
    };
    const newestFirst: LogLine[][] = [];
    for await (const response of this.#app.cluster.stream('SearchLogs', request, signal)) {
      this.#printer.addOrigins(response.origins);
      this.#printNotes(response);
      if (isTail) newestFirst.push(response.lines);
      else await show(response.lines.filter(isNew));
    }
    if (!signal.aborted) for (const lines of newestFirst.reverse()) await show(lines.reverse());
  }

  #printNotes({ gaps, missing, notes }: SearchLogsResponse): void {
    const { io } = this.#app;
    const markIfNew = (text: string): boolean => !this.#printedNotes.has(text) && Boolean(this.#printedNotes.add(text));
    for (const { message } of missing) if (markIfNew(message)) this.#printer.reportMissing(message);
    // A gap is a period whose lines a node no longer has. A retry would not fill it, so a gap does not fail the
    // command.
    const gapNotes = gaps.map((gap) => describeGap(gap, this.#printer.getNodeName(gap.node_id), getTimeZone(io)));
    for (const note of [...gapNotes, ...notes].filter(markIfNew)) io.err(joinLines([`Note: ${note}`]));
  }
}

const getTaskKey = ({ node_id, task_id }: LogLine): string => `${node_id} ${task_id}`;

const GAP_CAUSES: Readonly<Record<Exclude<LogGap['cause'], 'purged'>, string>> = {
  evicted: 'the node\'s logs had reached their size limit. "swarm update --keep-logs-size" raises it',
  rotated: 'the engine dropped them before the node had read them',
  disk_full: "the node's disk was full",
  lost: 'the node had to delete its store of lines, which was damaged or on a full disk',
};

function describeGap({ service_name, since, until, cause }: LogGap, node: string, timeZone: TimeZone): string {
  const formatTime = (time: string): string => formatLocalTime(parseTime(time), timeZone);
  if (cause === 'purged') return `the lines of ${service_name} before ${formatTime(until)} were purged`;
  const description = `lines of ${service_name || 'any service'} on ${node} from ${formatTime(since)} to ${formatTime(until)} are missing`;
  return Object.hasOwn(GAP_CAUSES, cause) ? `${description}: ${GAP_CAUSES[cause]}` : description; // a later version may know more causes
}
