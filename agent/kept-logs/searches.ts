/** Answers a manager's search: chooses where the lines are, and says which are lost or out of reach. */
import type { Clock } from '../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { hasOrigin, hasService, periodOf, purgedUntil, type Period } from '../../model/logs/filter.js';
import { compilePattern, type PatternText } from '../../model/logs/pattern.js';
import type { Stamp } from '../../model/logs/stamp.js';
import type { LogScope } from '../../proto/gen/swarm/v1/LogScope.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Engine } from '../engine/engine.js';
import type { Archive } from './archive.js';
import type { Origin, Span } from './block.js';
import type { Follower } from './follower.js';
import { threadMatcher, wordMatcher, type Matcher } from './matcher.js';
import { horizonOf, isKept, keptFrom, later } from './rules.js';
import { responses, toldGap, type Search } from './search.js';
import { UnkeptLines } from './unkept.js';

/** A task's container that exists. */
export interface Source {
  origin: Origin;
  containerId: string;
  createdAt: Stamp;
  hasEnded: boolean;
  /** Undefined: its lines are not kept. */
  follower: Follower | undefined;
}

export interface SearchesDeps {
  nodeId: string;
  /** The name of this node, for messages. */
  hostname: () => string;
  engine: Pick<Engine, 'logs'>;
  archive: Archive;
  sources: () => Iterable<Source>;
  /** The program of the thread that matches patterns. */
  patternProgram: URL;
  clock: Clock;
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
      yield* this.#answer({ request, period: periodOf(filter), nodeId, matcher, clock, signal });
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
    const { archive, engine, sources, hostname, clock } = this.#deps;
    const { request, period, nodeId } = search;
    const scope = request.scope ?? ALL;
    const { requests } = request.filter ?? ANY;
    const isWanted = (origin: Origin): boolean =>
      origin.requests === requests && hasOrigin(scope, { ...origin, node_id: nodeId });
    const found = await archive.find((of) => overlaps(of, period) && isWanted(of.origin));
    const [rules, now] = [archive.rules, clock.now()];
    const periods = new Map<string, Period>();
    const keptPeriod = (name: string): Period => {
      const kept = periods.get(name) ?? { ...period, since: later(period.since, keptFrom(rules, name, now)) };
      periods.set(name, kept);
      return kept;
    };

    const missing = found.trouble ? [`node ${hostname()} cannot read the lines that it keeps: ${found.trouble}`] : [];
    const unkept = new UnkeptLines(engine, search);
    for (const { origin, containerId, createdAt, follower } of [...sources()].filter((one) => isWanted(one.origin))) {
      const task = `${origin.service_name}.${origin.slot || nodeId}.${origin.task_id}`;
      const miss = (why: string) => missing.push(`node ${hostname()} lacks lines of ${task}: ${why}`);
      const trouble = follower?.trouble;
      if (trouble && trouble.since < period.until) miss(trouble.why);
      // The engine may still have lines that are too old to be kept.
      const horizon = horizonOf(rules, now);
      const until = isKept(rules, origin) && horizon < period.until ? horizon : period.until;
      const since = later(period.since, purgedUntil(rules.purges, origin.service_name));
      if (trouble || later(since, isKept(rules, origin) ? createdAt : '') >= until) continue;
      await unkept.read(origin, containerId, { since, until }).catch((error: unknown) => {
        if (!(error instanceof SwarmError) || hasCode(error, 'LOG_PATTERN_SLOW')) throw error;
        if (!hasCode(error, 'CONTAINER_NOT_FOUND')) miss(error.message);
      });
    }

    const gaps = found.gaps.filter(
      (gap) =>
        overlaps(gap, keptPeriod(gap.service_name)) &&
        (gap.cause === 'lost' || (gap.requests === requests && hasService(scope, gap))),
    );
    yield {
      gaps: gaps.map((gap) => toldGap(gap, { ...search, period: keptPeriod(gap.service_name) })),
      missing: missing.map((message) => ({ node_id: nodeId, message })),
    };
    const kept = found.pieces
      .map((piece) => ({ ...piece, ...keptPeriod(piece.origin.service_name) }))
      .filter((piece) => overlaps(piece, piece) && isKept(rules, piece.origin));
    yield* responses(search, [...unkept.pieces, ...kept]);
  }
}
