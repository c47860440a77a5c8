/** Searches and prints the log lines that the nodes store. */
import { parseTime } from '../../../lib/clock.js';
import type { Zone } from '../../../lib/time-zone.js';
import type { Stamp } from '../../../lib/log-stamp.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { App } from '../../app.js';
import { zoneOf } from '../../flags/period.js';
import { localTime } from '../../render/timeline.js';
import { asLines } from '../../render/visible.js';
import type { LogQuery } from './flags.js';
import type { Printer } from './printer.js';

/** A search that can be run repeatedly. Each line and each note is printed only once. */
export class KeptLines {
  readonly #app: App;
  readonly #scope: LogScope;
  readonly #printer: Printer;
  /** The timestamp of the last printed line of each task. */
  readonly #last = new Map<string, Stamp>();
  readonly #said = new Set<string>();

  constructor(app: App, scope: LogScope, printer: Printer) {
    this.#app = app;
    this.#scope = scope;
    this.#printer = printer;
  }

  get hasFound(): boolean {
    return this.#last.size > 0;
  }

  /** Returns a predicate that accepts only lines that are newer than the lines printed so far. */
  laterLines(): (line: LogLine) => boolean {
    const last = new Map(this.#last);
    return (line) => !last.has(keyOf(line)) || line.timestamp > (last.get(keyOf(line)) ?? '');
  }

  async print({ filter, tail }: Pick<LogQuery, 'filter' | 'tail'>, signal: AbortSignal): Promise<void> {
    const isTail = tail >= 0;
    const request = { scope: this.#scope, filter, newest_first: isTail, task_limit: isTail ? Math.max(1, tail) : 0 };
    const isNew = this.laterLines();
    const show = async (lines: LogLine[]): Promise<void> => {
      for (const line of lines) this.#last.set(keyOf(line), line.timestamp);
      if (tail !== 0) await this.#printer.print(lines); // with 0, only record the position
    };
    const newestFirst: LogLine[][] = [];
    for await (const response of this.#app.cluster.stream('SearchLogs', request, signal)) {
      this.#printer.learn(response.origins);
      this.#remark(response);
      if (isTail) newestFirst.push(response.lines);
      else await show(response.lines.filter(isNew));
    }
    if (!signal.aborted) for (const lines of newestFirst.reverse()) await show(lines.reverse());
  }

  #remark({ gaps, missing, notes }: SearchLogsResponse): void {
    const { io } = this.#app;
    const isNews = (text: string): boolean => !this.#said.has(text) && Boolean(this.#said.add(text));
    for (const { message } of missing) if (isNews(message)) this.#printer.lack(message);
    // A retry would not fill a gap, so a gap does not fail the command.
    const losses = gaps.map((gap) => gapText(gap, this.#printer.nodeName(gap.node_id), zoneOf(io)));
    for (const note of [...losses, ...notes].filter(isNews)) io.err(asLines([`Note: ${note}`]));
  }
}

const keyOf = ({ node_id, task_id }: LogLine): string => `${node_id} ${task_id}`;

const CAUSES: Readonly<Record<Exclude<LogGap['cause'], 'purged'>, string>> = {
  evicted: 'the node\'s logs had reached their size limit. "swarm update --keep-logs-size" raises it',
  rotated: 'the engine dropped them before the node had read them',
  disk_full: "the node's disk was full",
  lost: 'the node had to delete its store of lines, which was damaged or on a full disk',
};

function gapText({ service_name, since, until, cause }: LogGap, node: string, zone: Zone): string {
  const local = (time: string): string => localTime(parseTime(time), zone);
  if (cause === 'purged') return `the lines of ${service_name} before ${local(until)} were purged`;
  const lost = `lines of ${service_name || 'any service'} on ${node} from ${local(since)} to ${local(until)} are missing`;
  return Object.hasOwn(CAUSES, cause) ? `${lost}: ${CAUSES[cause]}` : lost; // a later version may know more causes
}
