/**
 * Chooses the API version of each request to an engine: the requested version, or the nearest that the engine supports.
 */
import type { Clock, Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import { toUnreachableError, type ApiVersionSelector, type EngineClient } from './client.js';
import {
  parseMinorVersion,
  NEWEST_API_VERSION,
  NEWEST_AGENT_API_VERSION,
  OLDEST_API_VERSION,
  formatApiVersion,
} from './versions.js';

/** Minor versions of the Docker API: 41 stands for 1.41. */
interface VersionRange {
  oldest: number;
  newest: number;
}

interface NegotiatorOptions {
  /**
   * Fetches the versions that the engine supports. Undefined if it does not report them: URL paths then get no version
   * prefix, such as "/v1.41".
   */
  fetchRange: () => Promise<VersionRange | undefined>;
  /** The version for requests that specify none. Default: no prefix, so the engine uses its newest version. */
  defaultVersion?: number;
  /** With a clock, the cached range expires after CACHE_TTL. Otherwise it is refetched only after `invalidate`. */
  clock?: Clock;
}

/** How long the supported range is cached. The engine may restart as another version. */
const CACHE_TTL: Millis = 10_000;

/** An engine's error for an unsupported version. It names the nearest supported version. */
const VERSION_ERROR = /client version \S+ is too (?:old|new)\. (?:Min|Max)imum supported API version is (\d+\.\d+)/;

export class VersionNegotiator implements ApiVersionSelector {
  readonly #options: NegotiatorOptions;
  #range: Promise<VersionRange | undefined> | undefined;
  #fetchedAt: Millis = -Infinity;
  #lastFetchedNewest: number | undefined;

  private constructor(options: NegotiatorOptions) {
    this.#options = options;
  }

  /** For the agent, which runs tasks. */
  static forTasks(unversionedClient: EngineClient): VersionNegotiator {
    return new VersionNegotiator({
      fetchRange: () => fetchRangeByPing(unversionedClient),
      defaultVersion: NEWEST_AGENT_API_VERSION,
    });
  }
  /** For clients of the Docker API, each of which requests its own version. */
  static forClients(unversionedClient: EngineClient, clock: Clock): VersionNegotiator {
    return new VersionNegotiator({ fetchRange: () => fetchRangeByVersion(unversionedClient), clock });
  }
  /**
   * For a manager's requests to another node's engine. That node accepts all versions, and converts them to one that
   * its engine supports.
   */
  static forTunnel(): VersionNegotiator {
    return new VersionNegotiator({
      fetchRange: () => Promise.resolve({ oldest: OLDEST_API_VERSION, newest: NEWEST_API_VERSION }),
      defaultVersion: NEWEST_API_VERSION,
    });
  }

  async getPathPrefix(apiVersion = this.#options.defaultVersion): Promise<string> {
    if (apiVersion === undefined) return '';
    const range = await this.#getSupportedRange();
    return range ? `/v${formatApiVersion(Math.min(Math.max(apiVersion, range.oldest), range.newest))}` : '';
  }

  /**
   * If the engine has rejected the version of a request, switches to the version that its error names, and returns
   * true.
   */
  adjustAfterError(failure: unknown): boolean {
    const version = parseMinorVersion(VERSION_ERROR.exec(getErrorMessage(failure))?.[1]);
    if (version !== undefined) this.#range = Promise.resolve({ oldest: version, newest: version });
    return version !== undefined;
  }

  /** Call this after the engine was unreachable, since another version of it may come back. */
  invalidate(): void {
    this.#range = undefined;
  }

  /** Returns the newest version that the engine supports. Rejects if the engine does not answer. */
  async fetchNewest(): Promise<number> {
    return (await this.#getSupportedRange())?.newest ?? NEWEST_API_VERSION;
  }
  /** The newest supported version as last fetched, for callers that cannot wait. */
  get lastNewest(): number | undefined {
    return this.#lastFetchedNewest;
  }

  async #getSupportedRange(): Promise<VersionRange | undefined> {
    const now = this.#options.clock?.monotonic() ?? 0;
    if (!this.#range || now - this.#fetchedAt > CACHE_TTL) {
      this.#fetchedAt = now;
      this.#range = this.#options.fetchRange();
    }
    try {
      const range = await this.#range;
      this.#lastFetchedNewest = range?.newest;
      return range;
    } catch (error) {
      this.invalidate();
      throw error;
    }
  }
}

/**
 * A ping is the cheapest request, but does not report the oldest version. `adjustAfterError` learns that from an error.
 */
async function fetchRangeByPing(engine: EngineClient): Promise<VersionRange | undefined> {
  const response = await engine.stream('GET', '/_ping');
  response.on('error', () => undefined).resume(); // only the headers matter
  const newest = parseMinorVersion(response.headers['api-version']?.toString());
  return newest === undefined ? undefined : { oldest: OLDEST_API_VERSION, newest };
}

/** A forwarded request cannot be retried after a version error, so both ends of the range must be known in advance. */
async function fetchRangeByVersion(engine: EngineClient): Promise<VersionRange> {
  const fail = (error: unknown) => Promise.reject(toUnreachableError(engine.addr, error)); // also if the body is not JSON
  const { ApiVersion, MinAPIVersion } = (await engine.find<Record<string, string>>('/version').catch(fail)) ?? {};
  return {
    oldest: parseMinorVersion(MinAPIVersion) ?? OLDEST_API_VERSION,
    newest: Math.min(parseMinorVersion(ApiVersion) ?? NEWEST_API_VERSION, NEWEST_API_VERSION),
  };
}
