/**
 * Runs a manager's log search on this node. It reads lines from the node's archive on disk, or from the engine's own
 * logs where the archive does not keep them. It also reports gaps (periods whose lines were lost), and lines that exist
 * but cannot be read.
 *
 * The archive returns "pieces", which are references to blocks of lines. An origin describes the task that wrote the
 * lines, or has `requests` set for the proxy's request log. The archive's `rules` say whose lines it keeps and for how
 * long. They also list the purges, each of which has deleted a service's lines up to a given time. A "stamp" is a
 * timestamp that sorts as text.
 */
import type { Clock } from '../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import {
  scopeIncludesOrigin,
  scopeIncludesService,
  parseLogTimeRange,
  findPurgeCutoff,
  type LogTimeRange,
} from '../../model/logs/filter.js';
import { compilePattern, type LogPatternSource } from '../../model/logs/pattern.js';
import { FIRST_STAMP } from '../../lib/log-stamp.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import type { MissingLogs } from '../../proto/gen/swarm/v1/MissingLogs.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Engine } from '../engine/engine.js';
import type { LogArchive } from './archive.js';
import type { KeptLogOrigin, StampRange } from './block.js';
import type { TailedContainer, Tailer } from './tailer.js';
import { createThreadMatcher, createWordMatcher, type BlockMatcher } from './matcher.js';
import { computeRetentionCutoff, shouldKeepLogs, computeServiceCutoff, maxStamp } from './rules.js';
import { SearchResults, toResponseGap, type SearchCandidate, type LogSearch } from './search-results.js';
import { EngineLogSearch } from './engine-log-search.js';

/** The existing container of a task. */
export interface TaskLogSource extends TailedContainer {
  hasEnded: boolean;
  /** Copies the container's log into the archive. Undefined if its lines are not kept. */
  tailer: Tailer | undefined;
}

export interface LogSearcherDependencies {
  nodeId: string;
  /** Returns the name of this node, for messages. */
  hostname: () => string;
  engine: Pick<Engine, 'logs'>;
  archive: LogArchive;
  sources: () => Iterable<TaskLogSource>;
  /** The program of the thread that matches patterns. */
  patternProgram: URL;
  clock: Clock;
}

/** One period of a search, and where its lines are. */
interface SearchPhase {
  period: LogTimeRange;
  archived: readonly SearchCandidate[];
  /** The containers whose lines must be read from the engine. */
  engineSources: readonly TaskLogSource[];
}

const EMPTY_SCOPE: LogScope = { stack: '', service_names: [], task_ids: [], slot: 0 };
const EMPTY_FILTER = { pattern: '', ignore_case: false, since: '', until: '', requests: false };

const overlaps = ({ first, last }: StampRange, { since, until }: LogTimeRange): boolean =>
  last >= since && first < until;

export class LogSearcher {
  readonly #deps: LogSearcherDependencies;
  #threadCount = 0;

  constructor(deps: LogSearcherDependencies) {
    this.#deps = deps;
  }

  async *run(request: SearchLogsRequest, signal: AbortSignal): AsyncGenerator<SearchLogsResponseInput> {
    const { nodeId, clock } = this.#deps;
    const filter = request.filter ?? EMPTY_FILTER;
    const matcher = createWordMatcher(filter) ?? (await this.#startThreadMatcher(filter, signal));
    try {
      yield* this.#search({
        request,
        period: parseLogTimeRange(filter),
        nodeId,
        matcher,
        clock,
        startedAt: clock.now(),
        signal,
      });
    } finally {
      matcher.close();
    }
  }

  /** Starts a worker thread that matches the pattern. Throws LOG_PATTERNS_BUSY if too many such threads run. */
  async #startThreadMatcher(pattern: LogPatternSource, signal: AbortSignal): Promise<BlockMatcher> {
    const { patternProgram, clock } = this.#deps;
    await compilePattern(pattern);
    if (this.#threadCount >= limits.log_pattern_threads_max)
      throw swarmError('LOG_PATTERNS_BUSY', { most: this.#threadCount });
    const matcher = createThreadMatcher(patternProgram, pattern, clock, signal);
    this.#threadCount++;
    const close = (): void => {
      this.#threadCount--;
      matcher.close();
    };
    return { match: (block) => matcher.match(block), close };
  }

  async *#search(search: LogSearch): AsyncGenerator<SearchLogsResponseInput> {
    const { archive, sources, hostname } = this.#deps;
    const { request, period, nodeId, startedAt } = search;
    const scope = request.scope ?? EMPTY_SCOPE;
    const { requests } = request.filter ?? EMPTY_FILTER;
    const isInScope = (origin: KeptLogOrigin): boolean =>
      origin.requests === requests && scopeIncludesOrigin(scope, { ...origin, node_id: nodeId });
    /** What the archive has for this search. */
    const archiveMatches = await archive.find(
      (candidate) => overlaps(candidate, period) && isInScope(candidate.origin),
    );
    const { rules } = archive;
    const retainedPeriods = new Map<string, LogTimeRange>();
    const getRetainedPeriod = (name: string): LogTimeRange =>
      retainedPeriods.getOrInsertComputed(name, () => ({
        ...period,
        since: maxStamp(period.since, computeServiceCutoff(rules, name, startedAt)),
      }));

    /** A gap with the cause `lost` means that the whole archive was lost, so it concerns every service. */
    const gaps = archiveMatches.gaps.filter(
      (gap) =>
        overlaps(gap, getRetainedPeriod(gap.service_name)) &&
        (gap.cause === 'lost' || (gap.requests === requests && scopeIncludesService(scope, gap))),
    );
    const matchingSources = [...sources()].filter(({ origin }) => isInScope(origin));
    /**
     * A tailer has a `backlog` if it has failed or is far behind. The archive then lacks the container's lines from
     * `backlog.since` on.
     */
    const missing = matchingSources.flatMap(({ origin, tailer }) => {
      const backlog = tailer?.backlog;
      return backlog && backlog.since < period.until ? this.#describeMissingLines(origin, backlog.why) : [];
    });
    if (archiveMatches.readError)
      missing.push({
        node_id: nodeId,
        message: `node ${hostname()} cannot read the lines that it keeps: ${archiveMatches.readError}`,
      });
    yield {
      gaps: gaps.map((gap) => toResponseGap(gap, { ...search, period: getRetainedPeriod(gap.service_name) })),
      missing,
    };

    /** Restricts each piece to the retained period, and omits the pieces that have no lines in that period. */
    const archived = archiveMatches.pieces
      .map((piece) => ({ ...piece, ...getRetainedPeriod(piece.origin.service_name) }))
      .filter((piece) => overlaps(piece, piece) && shouldKeepLogs(rules, piece.origin));
    // The engine may still have lines that are too old for the archive. They get a phase of their own, since they are
    // slow to read, and the newer lines are often enough.
    const cutoff = rules.retention?.off ? FIRST_STAMP : computeRetentionCutoff(rules, startedAt);
    const beforeRetentionPhase: SearchPhase = {
      period: { ...period, until: cutoff < period.until ? cutoff : period.until },
      archived: [],
      engineSources: matchingSources.filter(({ createdAt, tailer }) => createdAt < cutoff && !tailer?.backlog),
    };
    const withinRetentionPhase: SearchPhase = {
      period: { ...period, since: maxStamp(period.since, cutoff) },
      archived,
      engineSources: matchingSources.filter(({ origin }) => !shouldKeepLogs(rules, origin)),
    };
    const results = new SearchResults(search);
    for (const phase of request.newest_first
      ? [withinRetentionPhase, beforeRetentionPhase]
      : [beforeRetentionPhase, withinRetentionPhase])
      yield* this.#searchPhase(search, phase, results);
  }

  async *#searchPhase(
    search: LogSearch,
    { period, archived, engineSources }: SearchPhase,
    results: SearchResults,
  ): AsyncGenerator<SearchLogsResponseInput> {
    const { archive, engine } = this.#deps;
    const engineLines = new EngineLogSearch(engine, search);
    for (const { origin, containerId } of engineSources) {
      const since = maxStamp(period.since, findPurgeCutoff(archive.rules.purges, origin.service_name));
      if (since >= period.until || !results.canSendMore(origin)) continue;
      try {
        await engineLines.read(origin, containerId, { ...period, since });
      } catch (error) {
        if (!(error instanceof SwarmError) || hasCode(error, 'LOG_PATTERN_SLOW')) throw error;
        if (!hasCode(error, 'CONTAINER_NOT_FOUND'))
          yield { missing: [this.#describeMissingLines(origin, error.message)] };
      }
    }
    yield* results.streamResponses([...engineLines.pieces, ...archived]);
  }

  #describeMissingLines({ service_name, slot, task_id }: KeptLogOrigin, reason: string): MissingLogs {
    const { nodeId, hostname } = this.#deps;
    const task = `${service_name}.${slot || nodeId}.${task_id}`;
    return { node_id: nodeId, message: `node ${hostname()} lacks lines of ${task}: ${reason}` };
  }
}
