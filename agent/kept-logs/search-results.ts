/**
 * Produces the responses to a search in the container logs that this node stores: either the matching lines, or a
 * histogram of their counts over time. Lines are stored in blocks. The search has already selected the "pieces" to
 * scan, which are references to such blocks. A piece's `origin` describes the task that wrote it, or has `requests` set
 * for the reverse proxy's request log. A block that was evicted meanwhile is reported as a gap: a period whose lines
 * are lost.
 */
import { pauseBulkWork } from '../../lib/bulk-throttle.js';
import { nextTurn, parseTime, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { LogTimeRange } from '../../model/logs/filter.js';
import { LAST_STAMP } from '../../lib/log-stamp.js';
import type { LogGapInput } from '../../proto/gen/swarm/v1/LogGap.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { LogBlock, KeptLine, KeptLogOrigin, LogPiece } from './block.js';
import { createGap, mergeGaps, type KeptLogGap } from './eviction.js';
import type { BlockMatcher } from './matcher.js';
import { loadWithPrefetch, mergeByTime } from './merge.js';

/** A piece, with the period to which its lines are restricted. */
export type SearchCandidate = LogPiece & LogTimeRange;

export interface LogSearch {
  /**
   * `spans` is the number of the histogram's buckets, or 0 to ask for lines. `limit` limits all lines, and `task_limit`
   * the lines of each task; 0 means no limit.
   */
  request: SearchLogsRequest;
  period: LogTimeRange;
  nodeId: string;
  matcher: BlockMatcher;
  clock: Clock;
  startedAt: Millis;
  signal: AbortSignal;
}

/** The time between two responses with a partial histogram. */
const COUNTS_INTERVAL: Millis = 250;

export const toResponseGap = (
  { service_name, first, last, cause }: KeptLogGap,
  { nodeId, period }: LogSearch,
): LogGapInput => ({
  ...{ node_id: nodeId, service_name, cause },
  since: first > period.since ? first : period.since,
  until: last < period.until ? last : period.until,
});

async function findMatchingLines(
  block: LogBlock,
  piece: SearchCandidate,
  { matcher, request }: LogSearch,
): Promise<number[]> {
  const { stdout = true, stderr = true } = request.filter ?? {};
  const streams = { stdout, stderr };
  const isWithinPeriod = piece.first >= piece.since && piece.last < piece.until;
  return (await matcher.match(block)).filter((line) => {
    if (line >= piece.count || !(piece.origin.requests || streams[block.getStream(line)])) return false;
    if (isWithinPeriod) return true;
    const timestamp = block.getStamp(line);
    return timestamp >= piece.since && timestamp < piece.until;
  });
}

/**
 * Produces the responses to one search. The pieces may be passed in several calls, whose periods follow each other in
 * the search's order.
 */
export class SearchResults {
  readonly #search: LogSearch;
  readonly #histogram: number[];
  /** The number of lines sent so far, by task id. */
  readonly #sentLines = new Map<string, number>();
  #remainingLines: number;
  readonly #evictedGaps: KeptLogGap[] = [];

  constructor(search: LogSearch) {
    this.#search = search;
    this.#histogram = new Array<number>(search.request.spans).fill(0);
    this.#remainingLines = search.request.limit || Infinity;
  }

  /** Whether the request's limits allow more lines of a task. */
  canSendMore({ task_id }: KeptLogOrigin): boolean {
    return (
      this.#remainingLines > 0 && (this.#sentLines.get(task_id) ?? 0) < (this.#search.request.task_limit || Infinity)
    );
  }

  async *streamResponses(pieces: readonly SearchCandidate[]): AsyncGenerator<SearchLogsResponseInput> {
    if (this.#histogram.length > 0) yield* this.#streamHistogram(pieces);
    else if (this.#remainingLines > 0) yield* this.#streamLines(pieces);
    const gaps = mergeGaps([], this.#evictedGaps.splice(0));
    if (gaps.length > 0) yield { gaps: gaps.map((gap) => toResponseGap(gap, this.#search)) };
  }

  async #scan(piece: SearchCandidate): Promise<{ block: LogBlock; hits: number[] } | undefined> {
    await pauseBulkWork();
    this.#search.signal.throwIfAborted();
    const block = await piece.load();
    if (block) return { block, hits: await findMatchingLines(block, piece, this.#search) };
    this.#evictedGaps.push(createGap(piece.origin, piece, 'evicted'));
    return undefined;
  }

  async *#streamHistogram(pieces: readonly SearchCandidate[]): AsyncGenerator<SearchLogsResponseInput> {
    const { period, clock, startedAt } = this.#search;
    const counts = this.#histogram;
    const since = parseTime(period.since);
    /** A search without an end has LAST_STAMP as its `until`. */
    const duration = Math.max(1, (period.until === LAST_STAMP ? startedAt : parseTime(period.until)) - since);
    let sentAt = clock.monotonic();
    for await (const scanned of loadWithPrefetch(pieces, (piece) => this.#scan(piece))) {
      for (const line of scanned?.hits ?? []) {
        const share = ((scanned?.block.getMillis(line) ?? 0) - since) / duration;
        const bucket = Math.min(counts.length - 1, Math.floor(share * counts.length));
        counts[bucket] = (counts[bucket] ?? 0) + 1;
      }
      await nextTurn();
      if (clock.monotonic() - sentAt < COUNTS_INTERVAL) continue;
      sentAt = clock.monotonic();
      yield { counts: [...counts] };
    }
    yield { counts: [...counts] };
  }

  async *#streamLines(pieces: readonly SearchCandidate[]): AsyncGenerator<SearchLogsResponseInput> {
    const { request, nodeId } = this.#search;
    const sentLinesByTask = this.#sentLines;
    const load = async (piece: SearchCandidate): Promise<(KeptLine & { origin: KeptLogOrigin })[]> => {
      const scanned = this.canSendMore(piece.origin) ? await this.#scan(piece) : undefined;
      await nextTurn();
      return scanned?.hits.map((line) => ({ ...scanned.block.getLine(line), origin: piece.origin })) ?? [];
    };
    const order = { newestFirst: request.newest_first, most: limits.log_batch_lines_max };
    for await (const batch of mergeByTime(pieces, load, order)) {
      let response: Required<Pick<SearchLogsResponseInput, 'origins' | 'lines'>> = { origins: [], lines: [] };
      let bytes = 0;
      for (const { origin, timestamp, stream, data } of batch) {
        if (!this.canSendMore(origin)) continue;
        const { task_id, service_id, service_name, stack, slot } = origin;
        if (bytes > limits.log_batch_bytes_max) {
          yield response;
          [response, bytes] = [{ origins: [], lines: [] }, 0];
        }
        if (!sentLinesByTask.has(task_id))
          response.origins.push({ task_id, node_id: nodeId, service_id, service_name, stack, slot });
        sentLinesByTask.set(task_id, (sentLinesByTask.get(task_id) ?? 0) + 1);
        response.lines.push({ task_id, node_id: nodeId, timestamp, stream, data });
        bytes += data.length;
        this.#remainingLines--;
      }
      if (response.lines.length > 0) yield response;
      if (this.#remainingLines === 0) return;
      await nextTurn();
    }
  }
}
