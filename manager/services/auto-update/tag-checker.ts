/**
 * Resolves image tags to digests with as few requests as possible, since registries have rate limits. Services with the
 * same tag and login share a cached result, and a registry that reports a rate limit is retried with exponential
 * backoff.
 *
 * The cache is in memory, so a new leader may repeat a request.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { isRateLimited, isLoginRequired } from '../../../lib/registry-refusal.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { getImageDigest, parseImageRegistry, withDigest } from '../../../model/image/reference.js';
import type { Platform } from '../../../proto/types.js';
import { isTooLate } from '../../rules/tasks/due-times.js';
import { queryRegistry, type ImageRegistry } from '../images/digests.js';

export interface ImageTag {
  /** The image reference, without a digest. */
  image: string;
  /** The credentials for the registry, or "" if there are none. */
  login: string;
}

export interface TagCheckOptions {
  registry: ImageRegistry;
  /** Returns the tag's digest, if the registry can tell it without counting the request as a pull. */
  peekDigest: (tag: ImageTag, signal: AbortSignal) => Promise<string | undefined>;
  clock: Clock;
  log: Log;
}

export type TagCheckResult =
  /** The tag has one of the digests that the caller already knows. */
  | { kind: 'known'; digest: string }
  | { kind: 'new'; image: string; platforms: Platform[] }
  | { kind: 'rate-limited'; reason: string; until: Millis }
  | { kind: 'login-refused'; reason: string }
  | { kind: 'failed'; reason: string; at: Millis };

interface CachedLookup {
  at: Millis;
  /** The result of `peekDigest`. */
  peeked: string | undefined;
  /** The result of resolving the tag through the engine, which is done only when a service needs it. */
  resolved?: Exclude<TagCheckResult, { kind: 'known' }>;
}

interface RateLimitBackoff {
  reason: string;
  length: Millis;
  until: Millis;
}

export class TagChecker {
  readonly #options: TagCheckOptions;
  /** Keyed by tag and login. */
  readonly #cache = new Map<string, CachedLookup>();
  /** Keyed by registry and login, which is how registries count requests. */
  readonly #backoffs = new Map<string, RateLimitBackoff>();

  constructor(options: TagCheckOptions) {
    this.#options = options;
  }

  /**
   * Returns what the tag points to now. Reuses a cached result from the time `freshSince` or later. If the digest is
   * one of `knownDigests`, the result is `known`: the caller then needs no platforms, which can save a request.
   */
  async check(
    tag: ImageTag,
    freshSince: Millis,
    knownDigests: readonly string[],
    signal: AbortSignal,
  ): Promise<TagCheckResult> {
    const now = this.#options.clock.now();
    this.#evictStale(now);
    const key = `${withDigest(tag.image, '')} ${tag.login}`;
    let lookup = this.#cache.get(key);
    const backoff = this.#backoffs.get(getRateLimitKey(tag));
    const limitedResult = backoff && now < backoff.until ? toRateLimitedResult(backoff) : undefined;
    if (!lookup || lookup.at < freshSince) {
      if (limitedResult) return limitedResult;
      lookup = { at: now, peeked: await this.#peekDigest(tag, signal) };
      this.#cache.set(key, lookup);
    }
    if (lookup.peeked !== undefined && knownDigests.includes(lookup.peeked))
      return { kind: 'known', digest: lookup.peeked };
    const resolved = (lookup.resolved ??= limitedResult ?? (await this.#resolve(tag)));
    if (resolved.kind !== 'new') return resolved;
    const digest = getImageDigest(resolved.image);
    return knownDigests.includes(digest) ? { kind: 'known', digest } : resolved;
  }

  #peekDigest(tag: ImageTag, signal: AbortSignal): Promise<string | undefined> {
    const { clock, peekDigest } = this.#options;
    return runWithTimeout(clock, { ms: limits.hub_answer_ms, signal }, (timeoutSignal) =>
      peekDigest(tag, timeoutSignal),
    );
  }

  async #resolve(tag: ImageTag): Promise<NonNullable<CachedLookup['resolved']>> {
    const { image, platforms, reason, warning } = await queryRegistry(this.#options, tag.image, tag.login);
    const now = this.#options.clock.now();
    if (warning === '') return { kind: 'new', image, platforms };
    if (!isRateLimited(reason))
      return isLoginRequired(reason) ? { kind: 'login-refused', reason } : { kind: 'failed', reason, at: now };
    const previousLength = this.#backoffs.get(getRateLimitKey(tag))?.length ?? 0;
    const length = Math.min(Math.max(2 * previousLength, limits.registry_pause_ms_first), limits.registry_pause_ms_max);
    const backoff = { reason, length, until: now + length };
    this.#backoffs.set(getRateLimitKey(tag), backoff);
    return toRateLimitedResult(backoff);
  }

  /** Drops expired entries, and entries that seem to be from the future because the clock was set back. */
  #evictStale(now: Millis): void {
    for (const [key, { at }] of this.#cache) if (at > now || isTooLate(at, now)) this.#cache.delete(key);
    for (const [key, { until, length }] of this.#backoffs)
      if (until - length > now || until + limits.registry_pause_ms_max < now) this.#backoffs.delete(key);
  }
}

const getRateLimitKey = ({ image, login }: ImageTag): string => `${parseImageRegistry(image)} ${login}`;
const toRateLimitedResult = ({ reason, until }: RateLimitBackoff) => ({ kind: 'rate-limited', reason, until }) as const;
