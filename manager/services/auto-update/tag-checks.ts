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
import { isRateLimited, wantsLogin } from '../../../lib/registry-refusal.js';
import { inTime } from '../../../lib/within.js';
import { digestOf, registryOf, withDigest } from '../../../model/image/reference.js';
import type { Platform } from '../../../proto/types.js';
import { isTooLate } from '../../rules/tasks/due-times.js';
import { askRegistry, type Registry } from '../images/digests.js';

export interface Tag {
  /** The image reference, without a digest. */
  image: string;
  /** The credentials for the registry, or "" if there are none. */
  login: string;
}

export interface TagCheckOptions {
  registry: Registry;
  /** Returns the tag's digest, if the registry can tell it without counting the request as a pull. */
  peekDigest: (tag: Tag, signal: AbortSignal) => Promise<string | undefined>;
  clock: Clock;
  log: Log;
}

export type TagCheck =
  /** The tag has one of the digests that the caller already knows. */
  | { kind: 'known'; digest: string }
  | { kind: 'new'; image: string; platforms: Platform[] }
  | { kind: 'rate-limited'; reason: string; until: Millis }
  | { kind: 'login-refused'; reason: string }
  | { kind: 'failed'; reason: string; at: Millis };

interface Answer {
  at: Millis;
  /** The result of `peekDigest`. */
  peeked: string | undefined;
  /** The result of resolving the tag through the engine, which is done only when a service needs it. */
  resolved?: Exclude<TagCheck, { kind: 'known' }>;
}

interface Pause {
  reason: string;
  length: Millis;
  until: Millis;
}

export class TagChecks {
  readonly #options: TagCheckOptions;
  /** Keyed by tag and login. */
  readonly #answers = new Map<string, Answer>();
  /** Keyed by registry and login, which is how registries count requests. */
  readonly #pauses = new Map<string, Pause>();

  constructor(options: TagCheckOptions) {
    this.#options = options;
  }

  /** Reuses a cached result from `freshSince` or later. For `knownDigests`, the caller does not need the platforms. */
  async check(tag: Tag, since: Millis, known: readonly string[], signal: AbortSignal): Promise<TagCheck> {
    const now = this.#options.clock.now();
    this.#forget(now);
    const key = `${withDigest(tag.image, '')} ${tag.login}`;
    let answer = this.#answers.get(key);
    const pause = this.#pauses.get(accountOf(tag));
    const paused = pause && now < pause.until ? rateLimited(pause) : undefined;
    if (!answer || answer.at < since) {
      if (paused) return paused;
      answer = { at: now, peeked: await this.#peek(tag, signal) };
      this.#answers.set(key, answer);
    }
    if (answer.peeked !== undefined && known.includes(answer.peeked)) return { kind: 'known', digest: answer.peeked };
    const resolved = (answer.resolved ??= paused ?? (await this.#resolve(tag)));
    if (resolved.kind !== 'new') return resolved;
    const digest = digestOf(resolved.image);
    return known.includes(digest) ? { kind: 'known', digest } : resolved;
  }

  #peek(tag: Tag, signal: AbortSignal): Promise<string | undefined> {
    const { clock, peekDigest } = this.#options;
    return inTime(clock, { ms: limits.hub_answer_ms, signal }, (limited) => peekDigest(tag, limited));
  }

  async #resolve(tag: Tag): Promise<NonNullable<Answer['resolved']>> {
    const { image, platforms, reason, warning } = await askRegistry(this.#options, tag.image, tag.login);
    const now = this.#options.clock.now();
    if (warning === '') return { kind: 'new', image, platforms };
    if (!isRateLimited(reason))
      return wantsLogin(reason) ? { kind: 'login-refused', reason } : { kind: 'failed', reason, at: now };
    const before = this.#pauses.get(accountOf(tag))?.length ?? 0;
    const length = Math.min(Math.max(2 * before, limits.registry_pause_ms_first), limits.registry_pause_ms_max);
    const pause = { reason, length, until: now + length };
    this.#pauses.set(accountOf(tag), pause);
    return rateLimited(pause);
  }

  /** Drops expired entries, and entries that seem to be from the future because the clock was set back. */
  #forget(now: Millis): void {
    for (const [key, { at }] of this.#answers) if (at > now || isTooLate(at, now)) this.#answers.delete(key);
    for (const [key, { until, length }] of this.#pauses)
      if (until - length > now || until + limits.registry_pause_ms_max < now) this.#pauses.delete(key);
  }
}

const accountOf = ({ image, login }: Tag): string => `${registryOf(image)} ${login}`;
const rateLimited = ({ reason, until }: Pause) => ({ kind: 'rate-limited', reason, until }) as const;
