/** The changes that users and the leader make to the record of a followed stack. Pure. */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { FollowAttempt, FollowPause, StackFollow } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

export const updateFollow = (object: StackFollow): StoreChange => ({ action: 'update', kind: 'stack_follow', object });

/** Returns the write of a new or changed record. */
export function planFollowUpdate(view: StoreView, follow: StackFollow): StoreChange[] {
  const stored = view.stackFollows.get(follow.id);
  if (!stored) return [{ action: 'create', kind: 'stack_follow', object: follow }];
  return isSameMessage(follow, stored) ? [] : [updateFollow(follow)];
}

export const getRecoveryEpoch = (view: StoreView): string => view.cluster()?.recovered_at ?? '';

/** Has the leader poll at once. */
export const withCheckRequest = (follow: StackFollow): StackFollow => ({
  ...follow,
  checks_requested: follow.checks_requested + 1,
});

/** Has the leader poll at once, and deploy the head even if that commit has had its try, or its release has failed. */
export const withRetry = (view: StoreView, follow: StackFollow): StackFollow =>
  withCheckRequest({
    ...follow,
    tried_commit: '',
    retry_after_revision: view.stackRevisions.byStack(follow.id).at(-1)?.number ?? 0,
  });

/** Ends an attempt that has stored no revision yet. That does not count as the commit's try. */
export function withAttemptCancelled(follow: StackFollow, now: Millis): StackFollow {
  const { attempt } = follow;
  if (attempt?.state !== 'preparing') return follow;
  return { ...follow, tried_commit: '', attempt: { ...attempt, state: 'cancelled', ended_at: formatRfc3339(now) } };
}

/** Remembers what became of a commit from which the branch has moved on. */
export function withEarlierCommit(follow: StackFollow, attempt: FollowAttempt): StackFollow {
  const state = attempt.state === 'deploying' ? 'cancelled' : attempt.state;
  const others = follow.earlier.filter(({ commit }) => commit.id !== attempt.commit.id);
  const entry: FollowAttempt = {
    ...attempt,
    state,
    log: '',
    message: '',
    missing_consents: [],
    plan: '',
    downtimes: [],
  };
  return { ...follow, earlier: [entry, ...others].slice(0, limits.follow_earlier_commits_max) };
}

/** A stop changes nothing that a commit would undo, so it replaces no other pause, and each other pause replaces it. */
export function withPause(
  follow: StackFollow,
  { cause, author }: Pick<FollowPause, 'cause' | 'author'>,
  now: Millis,
): StackFollow {
  const { pause: current, attempt } = follow;
  const isChangeByHand = cause !== 'request' && cause !== 'stop';
  if (current && (current.cause === cause || (!isChangeByHand && current.cause !== 'stop'))) return follow;
  const pause = { cause, author, at: formatRfc3339(now), stopped_services: [] };
  const paused = { ...withAttemptCancelled(follow, now), pause, pulls_images: false };
  // The stack no longer is what the last commit has made it, so a resume deploys that again, unless its release failed.
  const hasReleaseFailed = attempt?.state === 'failed' && attempt.revision > 0;
  return isChangeByHand && !hasReleaseFailed ? { ...paused, tried_commit: '', approval: null } : paused;
}

/**
 * Keeps the pause of a stop until all services that were stopped during it run again. `newlyStopped` and `stopped` are
 * ids of the stack's services, and the second has all that are stopped now.
 */
export function withStoppedServices(
  follow: StackFollow,
  newlyStopped: readonly string[],
  stopped: readonly string[],
): StackFollow {
  const { pause } = follow;
  if (pause?.cause !== 'stop') return follow;
  const stopped_services = [...new Set([...pause.stopped_services, ...newlyStopped])].filter((id) =>
    stopped.includes(id),
  );
  return { ...follow, pause: stopped_services.length === 0 ? null : { ...pause, stopped_services } };
}
