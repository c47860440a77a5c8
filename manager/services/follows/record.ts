/** The changes that users make to the record of a followed stack. Pure. */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { FollowPause, StackFollow } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

export const updateFollow = (object: StackFollow): StoreChange => ({ action: 'update', kind: 'stack_follow', object });

export const getRecoveryEpoch = (view: StoreView): string => view.cluster()?.recovered_at ?? '';

/** Has the leader poll at once. */
export const withCheckRequest = (follow: StackFollow): StackFollow => ({
  ...follow,
  checks_requested: follow.checks_requested + 1,
});

/** Has the leader poll at once, and deploy the head even if that commit has had its try. */
export const withRetry = (follow: StackFollow): StackFollow => withCheckRequest({ ...follow, tried_commit: '' });

/** Ends an attempt that has stored no revision yet. That does not count as the commit's try. */
export function withAttemptCancelled(follow: StackFollow, now: Millis): StackFollow {
  const { attempt } = follow;
  if (attempt?.state !== 'preparing') return follow;
  return { ...follow, tried_commit: '', attempt: { ...attempt, state: 'cancelled', ended_at: formatRfc3339(now) } };
}

type PauseCause = Pick<FollowPause, 'cause' | 'author'>;

/** After a change by hand, the stack no longer is what the last commit has made it, so a resume deploys that again. */
export function withPause(follow: StackFollow, { cause, author }: PauseCause, now: Millis): StackFollow {
  const pause = { cause, author, at: formatRfc3339(now), stopped_services: [] };
  const paused = { ...withAttemptCancelled(follow, now), pause };
  return cause === 'request' ? paused : { ...paused, tried_commit: '', approval: null };
}
