/**
 * Scans the pieces (references to blocks of log lines) that a log search has selected, and produces the search's
 * responses: either the matching lines, or a histogram of their counts over time. A block that was evicted meanwhile is
 * reported as a gap.
 */
import { nextTurn, parseTime, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Period } from '../../model/logs/filter.js';
import { LAST_STAMP } from '../../lib/log-stamp.js';
import type { LogGapInput } from '../../proto/gen/swarm/v1/LogGap.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Block, Line, Origin, Piece } from './block.js';
import { gapOf, withGaps, type Gap } from './bounds.js';
import type { Matcher } from './matcher.js';
import { loaded, merged } from './merge.js';

/** A piece, with the period to which its lines are restricted. */
export type Candidate = Piece & Period;

export interface Search {
  request: SearchLogsRequest;
  period: Period;
  nodeId: string;
  matcher: Matcher;
  clock: Clock;
  begunAt: Millis;
  signal: AbortSignal;
}

/** The time between two responses with a partial histogram. */
const COUNTS_EVERY: Millis = 250;

export const toldGap = ({ service_name, first, last, cause }: Gap, { nodeId, period }: Search): LogGapInput => ({
  ...{ node_id: nodeId, service_name, cause },
  since: first > period.since ? first : period.since,
  until: last < period.until ? last : period.until,
});

async function hitsIn(block: Block, piece: Candidate, { matcher, request }: Search): Promise<number[]> {
  const { stdout = true, stderr = true } = request.filter ?? {};
  const streams = { stdout, stderr };
  const isInside = piece.first >= piece.since && piece.last < piece.until;
  return (await matcher.match(block)).filter((line) => {
    if (line >= piece.count || !(piece.origin.requests || streams[block.stream(line)])) return false;
    if (isInside) return true;
    const stamp = block.stamp(line);
    return stamp >= piece.since && stamp < piece.until;
  });
}

/**
 * Produces the responses to one search. The pieces may be passed in several calls, whose periods follow each other in
 * the search's order.
 */
export class SearchResults {
  readonly #search: Search;
  readonly #counts: number[];
  /** The number of lines sent so far, by task id. */
  readonly #sent = new Map<string, number>();
  #left: number;
  readonly #evicted: Gap[] = [];

  constructor(search: Search) {
    this.#search = search;
    this.#counts = new Array<number>(search.request.spans).fill(0);
    this.#left = search.request.limit || Infinity;
  }

  /** Whether the request's limits allow more lines of a task. */
  wants({ task_id }: Origin): boolean {
    return this.#left > 0 && (this.#sent.get(task_id) ?? 0) < (this.#search.request.task_limit || Infinity);
  }

  async *responses(pieces: readonly Candidate[]): AsyncGenerator<SearchLogsResponseInput> {
    if (this.#counts.length > 0) yield* this.#count(pieces);
    else if (this.#left > 0) yield* this.#lines(pieces);
    const gaps = withGaps([], this.#evicted.splice(0));
    if (gaps.length > 0) yield { gaps: gaps.map((gap) => toldGap(gap, this.#search)) };
  }

  async #scan(piece: Candidate): Promise<{ block: Block; hits: number[] } | undefined> {
    this.#search.signal.throwIfAborted();
    const block = await piece.load();
    if (block) return { block, hits: await hitsIn(block, piece, this.#search) };
    this.#evicted.push(gapOf(piece.origin, piece, 'evicted'));
    return undefined;
  }

  async *#count(pieces: readonly Candidate[]): AsyncGenerator<SearchLogsResponseInput> {
    const { period, clock, begunAt } = this.#search;
    const counts = this.#counts;
    const since = parseTime(period.since);
    const length = Math.max(1, (period.until === LAST_STAMP ? begunAt : parseTime(period.until)) - since);
    let toldAt = clock.monotonic();
    for await (const found of loaded(pieces, (piece) => this.#scan(piece))) {
      for (const line of found?.hits ?? []) {
        const share = ((found?.block.millis(line) ?? 0) - since) / length;
        const span = Math.min(counts.length - 1, Math.floor(share * counts.length));
        counts[span] = (counts[span] ?? 0) + 1;
      }
      await nextTurn();
      if (clock.monotonic() - toldAt < COUNTS_EVERY) continue;
      toldAt = clock.monotonic();
      yield { counts: [...counts] };
    }
    yield { counts: [...counts] };
  }

  async *#lines(pieces: readonly Candidate[]): AsyncGenerator<SearchLogsResponseInput> {
    const { request, nodeId } = this.#search;
    const sent = this.#sent;
    const load = async (piece: Candidate): Promise<(Line & { origin: Origin })[]> => {
      const found = this.wants(piece.origin) ? await this.#scan(piece) : undefined;
      await nextTurn();
      return found?.hits.map((line) => ({ ...found.block.line(line), origin: piece.origin })) ?? [];
    };
    const order = { newestFirst: request.newest_first, most: limits.log_batch_lines_max };
    for await (const batch of merged(pieces, load, order)) {
      let response: Required<Pick<SearchLogsResponseInput, 'origins' | 'lines'>> = { origins: [], lines: [] };
      let bytes = 0;
      for (const { origin, timestamp, stream, data } of batch) {
        if (!this.wants(origin)) continue;
        const { task_id, service_id, service_name, stack, slot } = origin;
        if (bytes > limits.log_batch_bytes_max) {
          yield response;
          [response, bytes] = [{ origins: [], lines: [] }, 0];
        }
        if (!sent.has(task_id))
          response.origins.push({ task_id, node_id: nodeId, service_id, service_name, stack, slot });
        sent.set(task_id, (sent.get(task_id) ?? 0) + 1);
        response.lines.push({ task_id, node_id: nodeId, timestamp, stream, data });
        bytes += data.length;
        this.#left--;
      }
      if (response.lines.length > 0) yield response;
      if (this.#left === 0) return;
      await nextTurn();
    }
  }
}
