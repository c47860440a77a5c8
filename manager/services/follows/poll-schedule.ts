/** Decides which followed branch is polled next, and when. It has no timers, and only a leader's memory. */
import { HOUR, MINUTE, nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { parseGitRemote } from '../../../model/follow/remote.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import type { StackFollow } from '../../../proto/types.js';
import type { GitRefusal } from './runner.js';

const ACTIVE_INTERVAL: Millis = limits.follow_interval_ms_min;
const QUIET_INTERVAL: Millis = 15_000;
/** The interval grows evenly with the time since the last activity, and is that of a quiet stack after this time. */
const QUIET_AFTER: Millis = HOUR;
/** OpenSSH adds 5 s of penalty for each refused key, and blocks an address whose penalties accumulate. */
const BACKOFF_MIN: Millis = 10_000;
const BACKOFF_MAX: Millis = MINUTE;
/** The time between the starts of two polls of one server. With it, the most stacks are each polled within a minute. */
const SERVER_GAP: Millis = 500;
/** The same for any two polls, each of which costs the leader a run of git. */
const SWARM_GAP: Millis = 250;
/** Polls at a time, so that a server that hangs leaves room for those of the others. */
const SERVER_POLLS_MAX = 3;
/** How long a server that has failed is polled less often. A firewall's rate limit would otherwise be hit again and again. */
const SLOWDOWN_TIME: Millis = HOUR;
/**
 * The fail2ban jail in Gitea's manual bans an address for ten refused logins in an hour. The first few are repeated
 * soon, since a user is usually about to add the key.
 */
const REFUSED_LOGINS = { window: HOUR, quickTries: 5, quickGap: MINUTE, slowGap: 15 * MINUTE };
/** A server's `Retry-After` counts up to this time. */
const RETRY_AFTER_MAX: Millis = HOUR;
/** How often a stack polls with its own credentials, while the polls of other stacks tell it the head. */
const OWN_POLL_INTERVAL: Millis = 10 * MINUTE;

export interface PollTime {
  /** On the wall clock, to compare with stored times. */
  now: Millis;
  monotonic: Millis;
}

interface StackPolls {
  /** Tells a record from an earlier one with its name. */
  createdAt: string;
  /** Also a poll of another stack that follows the same branch. */
  lastStart: Millis;
  lastOwnStart: Millis;
  checksServed: number;
  /** On the wall clock. */
  requestedAt: Millis;
  hasFailed: boolean;
  isLoginRefused: boolean;
}

interface ServerPolls {
  lastStart: Millis;
  running: number;
  /** In a row, of any stack. */
  failures: number;
  slowdown: { interval: Millis; until: Millis };
  /** The times of the latest ones, of any stack. */
  refusedLogins: Millis[];
  retryAt: Millis;
}

/** Activity is a commit, its result, or a user's request. Only the leader that has served a request knows its time. */
function computePollInterval(follow: StackFollow, requestedAt: Millis, now: Millis): Millis {
  const { spec, created_at, attempt, fetch_failure } = follow;
  const clamp = (ms: Millis, min: Millis, max: Millis): Millis => Math.min(Math.max(ms, min), max);
  const activeAt = Math.max(requestedAt, parseTime(attempt ? attempt.ended_at || attempt.started_at : created_at));
  const quietShare = (now - activeAt) / QUIET_AFTER;
  const interval = nanosToMillis(spec.interval) || clamp(quietShare * QUIET_INTERVAL, ACTIVE_INTERVAL, QUIET_INTERVAL);
  if (!fetch_failure) return interval;
  return Math.max(interval, clamp(now - parseTime(fetch_failure.since), BACKOFF_MIN, BACKOFF_MAX));
}

function getServerKey({ spec }: StackFollow): string {
  const { host, port } = parseGitRemote(spec.url);
  return `${host} ${port}`;
}

function findNextLoginTime({ refusedLogins }: ServerPolls): Millis {
  const { quickTries, quickGap, slowGap } = REFUSED_LOGINS;
  return (refusedLogins.at(-1) ?? -Infinity) + (refusedLogins.length < quickTries ? quickGap : slowGap);
}

export class PollSchedule {
  readonly #stacks = new Map<string, StackPolls>();
  readonly #servers = new Map<string, ServerPolls>();
  #lastStart: Millis = -Infinity;

  /**
   * Returns the stack to poll now, or how long none is due unless a poll ends. A user's request goes first. Where the
   * limits do not allow all polls, the intervals of all stacks grow in proportion.
   */
  findNext(candidates: readonly StackFollow[], time: PollTime): StackFollow | Millis {
    let [wait, most] = [Infinity, 0];
    let next: StackFollow | undefined;
    for (const follow of candidates) {
      const [stack, server] = [this.#getStack(follow), this.#getServer(follow)];
      if (isCheckRequested(follow) && stack.checksServed !== follow.checks_requested) return follow;
      if (server.running >= SERVER_POLLS_MAX) continue;
      const isSlowed = follow.spec.interval === 0 && time.monotonic < server.slowdown.until;
      const interval = Math.max(
        computePollInterval(follow, stack.requestedAt, time.now),
        isSlowed ? server.slowdown.interval : 0,
      );
      const start = Math.max(
        stack.lastStart + interval,
        server.lastStart + Math.min(SERVER_GAP * 2 ** server.failures, QUIET_INTERVAL),
        this.#lastStart + SWARM_GAP,
        server.retryAt,
        stack.isLoginRefused ? findNextLoginTime(server) : -Infinity,
      );
      const lateness = (time.monotonic - stack.lastStart) / interval;
      if (start > time.monotonic) wait = Math.min(wait, Math.ceil(start - time.monotonic));
      else if (lateness > most) [next, most] = [follow, lateness];
    }
    return next ?? wait;
  }

  /** Returns the other stacks that learn the head from this poll, as those of one repository with many folders do. */
  recordStart(
    follow: StackFollow,
    candidates: readonly StackFollow[],
    { now, monotonic: at }: PollTime,
  ): StackFollow[] {
    const server = this.#getServer(follow);
    const stack = this.#getStack(follow);
    if (isCheckRequested(follow) && stack.checksServed !== follow.checks_requested) stack.requestedAt = now;
    stack.lastStart = stack.lastOwnStart = at;
    stack.checksServed = follow.checks_requested;
    server.running++;
    server.lastStart = this.#lastStart = at;
    const others = candidates.filter((other) => {
      const { hasFailed, lastOwnStart } = this.#getStack(other);
      const { url, branch, interval } = other.spec;
      const isSameBranch = other.id !== follow.id && url === follow.spec.url && branch === follow.spec.branch;
      const needsOwnPoll = hasFailed || other.fetch_failure !== null || at - lastOwnStart >= OWN_POLL_INTERVAL;
      return isSameBranch && interval === 0 && !needsOwnPoll && !isCheckRequested(other);
    });
    for (const other of others) this.#getStack(other).lastStart = at;
    return others;
  }

  /** `missing`: the server has answered, but lacks the branch. */
  recordEnd(follow: StackFollow, result: 'found' | 'missing' | 'failed' | 'cancelled', at: Millis): void {
    const [stack, server] = [this.#getStack(follow), this.#getServer(follow)];
    server.running--;
    if (result === 'cancelled') return;
    const hadWorked = !stack.hasFailed && !follow.fetch_failure && !isCheckRequested(follow);
    if (result === 'failed' && hadWorked && server.failures === 0) {
      const last = at < server.slowdown.until ? server.slowdown.interval : ACTIVE_INTERVAL;
      server.slowdown = { interval: Math.min(2 * last, QUIET_INTERVAL), until: at + SLOWDOWN_TIME };
    }
    server.failures = result === 'failed' ? server.failures + 1 : 0;
    stack.hasFailed = result !== 'found';
    if (result !== 'failed') stack.isLoginRefused = false;
  }

  recordRefusal(follow: StackFollow, { isLogin, retryAfter }: GitRefusal, at: Millis): void {
    const server = this.#getServer(follow);
    server.retryAt = at + Math.min(retryAfter, RETRY_AFTER_MAX);
    if (!isLogin) return;
    this.#getStack(follow).isLoginRefused = true;
    server.refusedLogins = [...server.refusedLogins.filter((time) => at - time <= REFUSED_LOGINS.window), at];
  }

  hasLastPollFailed(follow: StackFollow): boolean {
    return this.#getStack(follow).hasFailed;
  }

  /** Forgets the stacks and servers that are no longer followed. */
  retain(follows: readonly StackFollow[]): void {
    const [stacks, servers] = [new Set(follows.map(({ id }) => id)), new Set(follows.map(getServerKey))];
    for (const id of this.#stacks.keys()) if (!stacks.has(id)) this.#stacks.delete(id);
    for (const [key, { running }] of this.#servers) if (!servers.has(key) && running === 0) this.#servers.delete(key);
  }

  /** A stack that this leader has not polled is due. */
  #getStack({ id, created_at: createdAt }: StackFollow): StackPolls {
    const known = this.#stacks.get(id);
    if (known?.createdAt === createdAt) return known;
    const stack = {
      ...{ createdAt, checksServed: -1, hasFailed: false, isLoginRefused: false },
      ...{ lastStart: -Infinity, lastOwnStart: -Infinity, requestedAt: -Infinity },
    };
    this.#stacks.set(id, stack);
    return stack;
  }

  #getServer(follow: StackFollow): ServerPolls {
    return this.#servers.getOrInsertComputed(getServerKey(follow), () => ({
      ...{ lastStart: -Infinity, running: 0, failures: 0, refusedLogins: [], retryAt: -Infinity },
      slowdown: { interval: 0, until: -Infinity },
    }));
  }
}
