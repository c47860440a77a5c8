/**
 * Runs a manager's log search on this node. It reads lines from the node's archive, or from the engine's own logs where
 * the archive does not keep them, and reports which lines were lost (gaps) or cannot be read.
 */
import type { Clock } from '../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { hasOrigin, hasService, periodOf, purgedUntil, type Period } from '../../model/logs/filter.js';
import { compilePattern, type PatternText } from '../../model/logs/pattern.js';
import { FIRST_STAMP } from '../../lib/log-stamp.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import type { MissingLogs } from '../../proto/gen/swarm/v1/MissingLogs.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Engine } from '../engine/engine.js';
import type { Archive } from './archive.js';
import type { Origin, Span } from './block.js';
import type { Followed, Tailer } from './tailer.js';
import { threadMatcher, wordMatcher, type Matcher } from './matcher.js';
import { horizonOf, isKept, keptFrom, later } from './rules.js';
import { SearchResults, toldGap, type Candidate, type Search } from './search.js';
import { UnkeptLines } from './unkept.js';

/** The existing container of a task. */
export interface Source extends Followed {
  hasEnded: boolean;
  /** Copies the container's log into the archive. Undefined if its lines are not kept. */
  tailer: Tailer | undefined;
}

export interface SearchesDeps {
  nodeId: string;
  /** Returns the name of this node, for messages. */
  hostname: () => string;
  engine: Pick<Engine, 'logs'>;
  archive: Archive;
  sources: () => Iterable<Source>;
  /** The program of the thread that matches patterns. */
  patternProgram: URL;
  clock: Clock;
}

/** One period of a search, and where its lines are. */
interface Part {
  period: Period;
  kept: readonly Candidate[];
  /** The containers whose lines must be read from the engine. */
  unkept: readonly Source[];
}

const ALL: LogScope = { stack: '', service_names: [], task_ids: [], slot: 0 };
const ANY = { pattern: '', ignore_case: false, since: '', until: '', requests: false };

const overlaps = ({ first, last }: Span, { since, until }: Period): boolean => last >= since && first < until;

export class Searches {
  readonly #deps: SearchesDeps;
  #threads = 0;

  constructor(deps: SearchesDeps) {
    this.#deps = deps;
  }

  async *run(request: SearchLogsRequest, signal: AbortSignal): AsyncGenerator<SearchLogsResponseInput> {
    const { nodeId, clock } = this.#deps;
    const filter = request.filter ?? ANY;
    const matcher = wordMatcher(filter) ?? (await this.#thread(filter, signal));
    try {
      yield* this.#answer({ request, period: periodOf(filter), nodeId, matcher, clock, begunAt: clock.now(), signal });
    } finally {
      matcher.close();
    }
  }

  async #thread(pattern: PatternText, signal: AbortSignal): Promise<Matcher> {
    const { patternProgram, clock } = this.#deps;
    await compilePattern(pattern);
    if (this.#threads >= limits.log_pattern_threads_max) throw swarmError('LOG_PATTERNS_BUSY', { most: this.#threads });
    const matcher = threadMatcher(patternProgram, pattern, clock, signal);
    this.#threads++;
    const close = (): void => {
      this.#threads--;
      matcher.close();
    };
    return { match: (block) => matcher.match(block), close };
  }

  async *#answer(search: Search): AsyncGenerator<SearchLogsResponseInput> {
    const { archive, sources, hostname } = this.#deps;
    const { request, period, nodeId, begunAt } = search;
    const scope = request.scope ?? ALL;
    const { requests } = request.filter ?? ANY;
    const isWanted = (origin: Origin): boolean =>
      origin.requests === requests && hasOrigin(scope, { ...origin, node_id: nodeId });
    const found = await archive.find((of) => overlaps(of, period) && isWanted(of.origin));
    const { rules } = archive;
    const periods = new Map<string, Period>();
    const keptPeriod = (name: string): Period => {
      const kept = periods.get(name) ?? { ...period, since: later(period.since, keptFrom(rules, name, begunAt)) };
      periods.set(name, kept);
      return kept;
    };

    const gaps = found.gaps.filter(
      (gap) =>
        overlaps(gap, keptPeriod(gap.service_name)) &&
        (gap.cause === 'lost' || (gap.requests === requests && hasService(scope, gap))),
    );
    const wanted = [...sources()].filter(({ origin }) => isWanted(origin));
    const missing = wanted.flatMap(({ origin, tailer }) => {
      const trouble = tailer?.trouble;
      return trouble && trouble.since < period.until ? this.#lack(origin, trouble.why) : [];
    });
    if (found.trouble)
      missing.push({
        node_id: nodeId,
        message: `node ${hostname()} cannot read the lines that it keeps: ${found.trouble}`,
      });
    yield { gaps: gaps.map((gap) => toldGap(gap, { ...search, period: keptPeriod(gap.service_name) })), missing };

    const kept = found.pieces
      .map((piece) => ({ ...piece, ...keptPeriod(piece.origin.service_name) }))
      .filter((piece) => overlaps(piece, piece) && isKept(rules, piece.origin));
    // The engine may still have lines that are too old for the archive. They get a phase of their own, since they are
    // slow to read, and the newer lines are often enough.
    const horizon = rules.retention?.off ? FIRST_STAMP : horizonOf(rules, begunAt);
    const old: Part = {
      period: { ...period, until: horizon < period.until ? horizon : period.until },
      kept: [],
      unkept: wanted.filter(({ createdAt, tailer }) => createdAt < horizon && !tailer?.trouble),
    };
    const recent: Part = {
      period: { ...period, since: later(period.since, horizon) },
      kept,
      unkept: wanted.filter(({ origin }) => !isKept(rules, origin)),
    };
    const answer = new SearchResults(search);
    for (const part of request.newest_first ? [recent, old] : [old, recent]) yield* this.#part(search, part, answer);
  }

  async *#part(
    search: Search,
    { period, kept, unkept }: Part,
    answer: SearchResults,
  ): AsyncGenerator<SearchLogsResponseInput> {
    const { archive, engine } = this.#deps;
    const engineLines = new UnkeptLines(engine, search);
    for (const { origin, containerId } of unkept) {
      const since = later(period.since, purgedUntil(archive.rules.purges, origin.service_name));
      if (since >= period.until || !answer.wants(origin)) continue;
      try {
        await engineLines.read(origin, containerId, { ...period, since });
      } catch (error) {
        if (!(error instanceof SwarmError) || hasCode(error, 'LOG_PATTERN_SLOW')) throw error;
        if (!hasCode(error, 'CONTAINER_NOT_FOUND')) yield { missing: [this.#lack(origin, error.message)] };
      }
    }
    yield* answer.responses([...engineLines.pieces, ...kept]);
  }

  #lack({ service_name, slot, task_id }: Origin, why: string): MissingLogs {
    const { nodeId, hostname } = this.#deps;
    const task = `${service_name}.${slot || nodeId}.${task_id}`;
    return { node_id: nodeId, message: `node ${hostname()} lacks lines of ${task}: ${why}` };
  }
}
