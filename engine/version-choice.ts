/**
 * Chooses the API version of each request to an engine: the requested version, or the nearest that the engine supports.
 */
import type { Clock, Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import { unreachable, type ApiVersion, type EngineClient } from './client.js';
import { minorOf, NEWEST, NEWEST_FOR_TASKS, OLDEST, versionText } from './versions.js';

interface VersionRange {
  oldest: number;
  newest: number;
}

interface Options {
  /** Fetches the versions that the engine supports. Undefined if it does not report them: paths then get no prefix. */
  ask: () => Promise<VersionRange | undefined>;
  /** The version for requests that specify none. Default: no prefix, so the engine uses its newest version. */
  wanted?: number;
  /** With a clock, the cached range expires after CACHE_TTL. Otherwise it is refetched only after `invalidate`. */
  clock?: Clock;
}

/** How long the supported range is cached. The engine may restart as another version. */
const FRESH: Millis = 10_000;

/** An engine's error for an unsupported version. It names the nearest supported version. */
const VERSION_REFUSAL = /client version \S+ is too (?:old|new)\. (?:Min|Max)imum supported API version is (\d+\.\d+)/;

export class VersionChoice implements ApiVersion {
  readonly #options: Options;
  #range: Promise<VersionRange | undefined> | undefined;
  #askedAt: Millis = -Infinity;
  #lastNewest: number | undefined;

  private constructor(options: Options) {
    this.#options = options;
  }

  /** For the agent, which runs tasks. */
  static forTasks(plain: EngineClient): VersionChoice {
    return new VersionChoice({ ask: () => rangeByPing(plain), wanted: NEWEST_FOR_TASKS });
  }
  /** For clients of the Docker API, each of which requests its own version. */
  static forClients(plain: EngineClient, clock: Clock): VersionChoice {
    return new VersionChoice({ ask: () => rangeByVersion(plain), clock });
  }
  /** For a manager's requests through a tunnel. The node accepts all versions, and chooses again for its engine. */
  static forTunnel(): VersionChoice {
    return new VersionChoice({ ask: () => Promise.resolve({ oldest: OLDEST, newest: NEWEST }), wanted: NEWEST });
  }

  async prefix(asked = this.#options.wanted): Promise<string> {
    if (asked === undefined) return '';
    const range = await this.#supported();
    return range ? `/v${versionText(Math.min(Math.max(asked, range.oldest), range.newest))}` : '';
  }

  correct(refusal: unknown): boolean {
    const version = minorOf(VERSION_REFUSAL.exec(messageOf(refusal))?.[1]);
    if (version !== undefined) this.#range = Promise.resolve({ oldest: version, newest: version });
    return version !== undefined;
  }

  /** Call this after the engine was unreachable, since another version of it may come back. */
  forget(): void {
    this.#range = undefined;
  }

  /** Returns the newest version that the engine supports. Rejects if the engine does not answer. */
  async newest(): Promise<number> {
    return (await this.#supported())?.newest ?? NEWEST;
  }
  /** The newest supported version as last fetched, for callers that cannot wait. */
  get lastNewest(): number | undefined {
    return this.#lastNewest;
  }

  async #supported(): Promise<VersionRange | undefined> {
    const now = this.#options.clock?.monotonic() ?? 0;
    if (!this.#range || now - this.#askedAt > FRESH) {
      this.#askedAt = now;
      this.#range = this.#options.ask();
    }
    try {
      const range = await this.#range;
      this.#lastNewest = range?.newest;
      return range;
    } catch (error) {
      this.forget();
      throw error;
    }
  }
}

/**
 * A ping is the cheapest request, but does not report the oldest version. `adjustAfterError` learns that from an error.
 */
async function rangeByPing(engine: EngineClient): Promise<VersionRange | undefined> {
  const answer = await engine.stream('GET', '/_ping');
  answer.on('error', () => undefined).resume(); // only the headers matter
  const newest = minorOf(answer.headers['api-version']?.toString());
  return newest === undefined ? undefined : { oldest: OLDEST, newest };
}

/** A forwarded request cannot be retried after a version error, so both ends of the range must be known in advance. */
async function rangeByVersion(engine: EngineClient): Promise<VersionRange> {
  const fail = (error: unknown) => Promise.reject(unreachable(engine.addr, error)); // also if the body is not JSON
  const { ApiVersion, MinAPIVersion } = (await engine.find<Record<string, string>>('/version').catch(fail)) ?? {};
  return { oldest: minorOf(MinAPIVersion) ?? OLDEST, newest: Math.min(minorOf(ApiVersion) ?? NEWEST, NEWEST) };
}
