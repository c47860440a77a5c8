/**
 * Searches logs for a user who gets masked lines. Nodes match the real text, so their results would confirm a guess at a
 * password, one character at a time. Hence the matches are filtered here, and only then limited and counted.
 */
import { stripColours } from '../../lib/ansi.js';
import { parseTime } from '../../lib/clock.js';
import { HIDDEN } from '../../lib/hidden.js';
import { parseLiteralPattern } from '../../lib/literal-pattern.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { StreamSink } from '../cluster-api.js';
import type { LogPatternSource } from '../logs/pattern.js';
import { parseSearchRequest, type PartialSearchResponse, type ValidatedLogSearch } from '../logs/search-request.js';
import type { LogMasker } from './log-masker.js';

export type RunSearch = (request: SearchLogsRequest, sink: StreamSink<unknown>, stop?: AbortSignal) => Promise<unknown>;

/** Writes the results of `run` that do not depend on masked text. The lines are left for the caller to mask. */
export async function runMaskedSearch(
  masker: LogMasker,
  request: SearchLogsRequest,
  sink: StreamSink<PartialSearchResponse>,
  run: RunSearch,
): Promise<void> {
  if (!request.filter?.pattern) return void (await run(request, sink));
  const results = new MaskedResults(masker, parseSearchRequest(request));
  const stop = new AbortController();
  const write = (message: unknown): boolean => {
    if (stop.signal.aborted) return true;
    const response = results.filter(message as PartialSearchResponse);
    const hasRoom = Object.values(response).every(({ length }) => length === 0) || sink.write(response);
    if (results.isComplete) stop.abort();
    return hasRoom;
  };
  try {
    const unlimited = { ...request, limit: 0, task_limit: 0, spans: 0 };
    await run(unlimited, { write, onDrain: (listener) => sink.onDrain(listener) }, stop.signal);
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  }
  if (request.spans > 0)
    sink.write({ origins: [], lines: [], gaps: [], missing: [], notes: [], counts: results.counts });
}

/**
 * A masked line counts only if a literal pattern is in the text between its masks. The nodes find such a line whatever
 * the password is. Other patterns give no such guarantee, and could block this thread for seconds.
 */
function createMaskedLineMatcher({ pattern, ignore_case }: LogPatternSource): (line: LogLine) => boolean {
  const literal = parseLiteralPattern(pattern);
  if (literal === undefined) return () => false;
  const expression = new RegExp(RegExp.escape(literal), ignore_case ? 'i' : '');
  return ({ data }) =>
    data
      .toString()
      .split(HIDDEN)
      .some((part) => expression.test(stripColours(part)));
}

class MaskedResults {
  readonly counts: number[];
  readonly #masker: LogMasker;
  readonly #search: ValidatedLogSearch;
  readonly #matchesMasked: (line: LogLine) => boolean;
  /** An origin shows that its task has a match, so it waits for the first line that is sent. */
  readonly #origins = new Map<string, LogOrigin>();
  readonly #sentByTask = new Map<string, number>();
  #remaining: number;

  constructor(masker: LogMasker, search: ValidatedLogSearch) {
    this.counts = new Array<number>(search.spans).fill(0);
    this.#masker = masker;
    this.#search = search;
    this.#matchesMasked = createMaskedLineMatcher(search.filter);
    this.#remaining = search.limit || Infinity;
  }

  get isComplete(): boolean {
    return this.#remaining === 0;
  }

  filter(response: PartialSearchResponse): PartialSearchResponse {
    const { lines: found = [], origins: described = [] } = response;
    for (const origin of described) this.#origins.set(origin.task_id, origin);
    const masked = this.#masker.maskResponse({ origins: described, lines: found }).lines;
    const matches = found.filter((line, index) => {
      const shown = masked[index] ?? line;
      return shown === line || this.#matchesMasked(shown);
    });
    if (this.#search.spans === 0) return { ...response, ...this.#applyLimits(matches) };
    for (const line of matches) this.#count(line);
    return { ...response, origins: [], lines: [], counts: matches.length > 0 ? [...this.counts] : [] };
  }

  #applyLimits(matches: readonly LogLine[]): { origins: LogOrigin[]; lines: LogLine[] } {
    const result = { origins: [] as LogOrigin[], lines: [] as LogLine[] };
    for (const line of matches) {
      const key = `${line.node_id} ${line.task_id}`;
      const sent = this.#sentByTask.get(key) ?? 0;
      if (this.isComplete || sent >= (this.#search.task_limit || Infinity)) continue;
      const origin = this.#origins.get(line.task_id);
      if (origin && sent === 0) result.origins.push(origin);
      result.lines.push(line);
      this.#sentByTask.set(key, sent + 1);
      this.#remaining--;
    }
    return result;
  }

  #count({ timestamp }: LogLine): void {
    const { spans, filter } = this.#search;
    const since = parseTime(filter.since);
    const share = (parseTime(timestamp) - since) / Math.max(1, parseTime(filter.until) - since);
    const span = Math.min(spans - 1, Math.floor(share * spans));
    this.counts[span] = (this.counts[span] ?? 0) + 1;
  }
}
