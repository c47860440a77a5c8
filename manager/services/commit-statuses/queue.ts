/** Which statuses a followed stack has to post, and when. Pure. */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { formatRfc3339, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import { listCommitVerdicts, type CommitOutcome, type CommitVerdict } from '../../../model/follow/verdict.js';
import { findWebAddress } from '../../../model/follow/web-address.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import type { CommitStatusQueue } from '../../../proto/gen/swarm/v1/CommitStatusQueue.js';
import type { StackFollow } from '../../../proto/types.js';
import type { StatusPostResult } from './poster.js';

const FIRST_RETRY_MS: Millis = 5_000;
/** A new commit may at once turn out to wait, and GitLab can show that only by cancelling a running status. */
const RUNNING_DEBOUNCE_MS: Millis = 1_000;

const STATES: Readonly<Record<CommitOutcome, CommitStatus['state']>> = {
  deploying: 'running',
  waiting: 'waiting',
  live: 'succeeded',
  live_with_warnings: 'succeeded',
  failed: 'failed',
  rolled_back: 'failed',
  superseded: 'cancelled',
};

/** The steps of a deploy share one text, since GitLab cannot change that of a running status. */
function describeVerdict({ outcome, summary, errorCode }: CommitVerdict): string {
  if (outcome === 'deploying') return 'Is being built and deployed';
  const code = errorCode === '' || outcome === 'superseded' ? '' : ` (${errorCode})`;
  return `${summary.charAt(0).toUpperCase()}${summary.slice(1)}${code}`;
}

const isSameStatus = (a: CommitStatus, b: CommitStatus): boolean =>
  a.commit === b.commit && a.state === b.state && a.description === b.description;

/** Names the repository and the branch whose commits get the statuses. */
export function formatStatusTarget({ spec }: StackFollow): string {
  const { origin, path } = findWebAddress(spec);
  return `${origin}/${path.join('/')} ${spec.branch}`;
}

/** Returns the queue with the present verdicts. A status that is not posted yet gives way to its commit's next one. */
export function planQueue(follow: StackFollow, now: Millis): CommitStatusQueue | null {
  if (!follow.has_token) return null;
  const target = formatStatusTarget(follow);
  const stored = follow.status_queue?.target === target ? follow.status_queue : undefined;
  // Until the next poll, the verdicts are about the former branch.
  if (!stored && isCheckRequested(follow)) return null;
  const findStored = (commit: string) => stored?.statuses.find((status) => status.commit === commit);
  // A status may be public, so it names no user of the swarm.
  const verdicts = listCommitVerdicts({ ...follow, pause: follow.pause && { ...follow.pause, author: '' } });
  const oldest = Math.max(
    0,
    verdicts.findLastIndex(({ commit }) => findStored(commit.id) !== undefined),
  );
  const isRetryRequested = stored !== undefined && stored.checks_requested < follow.checks_requested;
  const statuses = verdicts.slice(0, oldest + 1).map((verdict): CommitStatus => {
    const state = STATES[verdict.outcome];
    const fresh = {
      ...{ commit: verdict.commit.id, state, description: describeVerdict(verdict) },
      ...{ due_at: formatRfc3339(now + (state === 'running' ? RUNNING_DEBOUNCE_MS : 0)), failures: 0, failure: '' },
    };
    const old = findStored(fresh.commit);
    return old && isSameStatus(old, fresh) && !(isRetryRequested && old.failures > 0) ? old : fresh;
  });
  if (statuses.length === 0) return null;
  const { provider = '', limited_until = '' } = stored ?? {};
  return { target, statuses: statuses.reverse(), provider, limited_until, checks_requested: follow.checks_requested };
}

/**
 * Returns the statuses that are left to post when the stack stops following the branch of this record. One that stayed
 * pending would hold the commit's pipeline at GitLab for ever.
 */
export function listFinalStatuses(follow: StackFollow, now: Millis): CommitStatus[] {
  const description = 'Has no result, since the stack no longer follows this branch';
  const queue = follow.status_queue && planQueue(follow, now);
  return (queue?.statuses ?? []).flatMap((status): CommitStatus[] => {
    if (status.state === 'running' || status.state === 'waiting')
      return [{ ...status, state: 'cancelled', description }];
    return status.due_at === '' ? [] : [status];
  });
}

/** A time that is further away than any wait was written by a clock that is wrong. */
export function computeWait(time: string, now: Millis): Millis {
  const wait = time === '' ? 0 : parseTime(time) - now;
  return wait > 0 && wait <= limits.commit_status_wait_ms_max ? wait : 0;
}

/** Of those that are due, the newest commit goes first, since its author waits for it. */
export function findNextStatus(
  { statuses }: CommitStatusQueue,
  now: Millis,
): { status: CommitStatus; wait: Millis } | undefined {
  const open = statuses.flatMap((status) =>
    status.due_at === '' ? [] : { status, wait: computeWait(status.due_at, now) },
  );
  return open.reverse().sort((a, b) => a.wait - b.wait)[0];
}

export function withPostResult(
  queue: CommitStatusQueue,
  tried: CommitStatus,
  { outcome, failure, provider, limitedFor }: StatusPostResult,
  now: Millis,
): CommitStatusQueue {
  const waitMax = limits.commit_status_wait_ms_max;
  const settle = (status: CommitStatus): CommitStatus => {
    if (outcome === 'posted') return { ...status, due_at: '', failures: 0, failure: '' };
    const failures = status.failures + 1;
    const isGivenUp = outcome === 'refused' || failures >= limits.commit_status_tries_max;
    const due_at = isGivenUp ? '' : formatRfc3339(now + computeBackoffDelay(failures, FIRST_RETRY_MS, waitMax));
    return { ...status, due_at, failures, failure };
  };
  return {
    ...queue,
    statuses: queue.statuses.map((status) => (isSameStatus(status, tried) ? settle(status) : status)),
    provider: provider || queue.provider,
    limited_until: limitedFor > 0 ? formatRfc3339(now + Math.min(limitedFor, waitMax)) : '',
  };
}
