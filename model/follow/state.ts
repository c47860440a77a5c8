/** The state of a stack that follows a git branch, in the words that the command, `status` and the web UI share. */
import type { FollowAttempt, StackFollow } from '../../proto/types.js';
import { describeFollowPause } from './pause.js';
import { describeCommitVerdict, judgeHeadCommit } from './verdict.js';

/**
 * `checking`: the leader has yet to poll, after the start or after a user's request, or it fetches the head. `waiting`:
 * the leader holds the head.
 */
export type FollowState = FollowAttempt['state'] | 'paused' | 'checking' | 'waiting' | 'unreachable';

export const isAttemptInProgress = (attempt: FollowAttempt | null): boolean =>
  attempt?.state === 'preparing' || attempt?.state === 'deploying';

export const isCheckRequested = (follow: StackFollow): boolean => follow.checks_done < follow.checks_requested;

/** Whether a resume deploys the head again, in place of what users have changed by hand. */
export const resumeUndoesChanges = ({ pause, tried_commit, attempt }: StackFollow): boolean =>
  pause !== null && tried_commit === '' && attempt !== null;

export function getFollowState(follow: StackFollow): FollowState {
  const { pause, attempt, waiting } = follow;
  if (pause) return 'paused';
  if (attempt && !waiting && isAttemptInProgress(attempt)) return attempt.state;
  if (isCheckRequested(follow)) return 'checking';
  if (follow.fetch_failure) return 'unreachable';
  if (waiting) return waiting.hold === 'none' ? 'checking' : 'waiting';
  return attempt?.state ?? 'checking';
}

/** Returns text such as "branch main of git@example.com:acme/shop.git". */
export const describeFollowSource = ({ spec: { url, branch, folder } }: StackFollow): string =>
  `${folder && `folder ${folder} in `}branch ${branch} of ${url}`;

/** Returns one line, without the reason of a failure or the question. */
export function describeFollowState(follow: StackFollow): string {
  if (follow.pause) return describeFollowPause(follow.pause);
  const state = getFollowState(follow);
  if (state === 'unreachable') return 'the branch cannot be fetched';
  const verdict = judgeHeadCommit(follow);
  return verdict && state !== 'checking' ? describeCommitVerdict(verdict) : 'checking the branch';
}

/** Returns the reason of a failure or the question, with the log that belongs to it. The texts are "" without either. */
export function getFollowDetails(follow: StackFollow): { message: string; log: string } {
  const failure = getFollowState(follow) === 'unreachable' ? follow.fetch_failure : null;
  return { message: (failure ?? judgeHeadCommit(follow))?.message ?? '', log: (failure ?? follow.attempt)?.log ?? '' };
}
