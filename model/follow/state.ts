/** The state of a stack that follows a git branch, in the words that the command, `status` and the web UI share. */
import type { FollowAttempt, StackFollow } from '../../proto/types.js';
import { formatCommit } from '../revision/commit.js';
import { describeFollowPause } from './pause.js';

/** `checking`: the leader has yet to poll, after the start or after a user's request. */
export type FollowState = FollowAttempt['state'] | 'paused' | 'checking' | 'unreachable';

export const isAttemptInProgress = (attempt: FollowAttempt | null): boolean =>
  attempt?.state === 'preparing' || attempt?.state === 'deploying';

export const isCheckRequested = (follow: StackFollow): boolean => follow.checks_done < follow.checks_requested;

export function getFollowState(follow: StackFollow): FollowState {
  const { pause, attempt } = follow;
  if (pause) return 'paused';
  if (attempt && isAttemptInProgress(attempt)) return attempt.state;
  if (isCheckRequested(follow)) return 'checking';
  return follow.fetch_failure ? 'unreachable' : (attempt?.state ?? 'checking');
}

/** Returns text such as "branch main of git@example.com:acme/shop.git". */
export const describeFollowSource = ({ spec: { url, branch, folder } }: StackFollow): string =>
  `${folder && `folder ${folder} in `}branch ${branch} of ${url}`;

export function describeFollowAttempt({ commit, state, revision, error_code }: FollowAttempt): string {
  const outcomes: Record<FollowAttempt['state'], string> = {
    preparing: 'is being built and planned',
    deploying: `is being deployed as revision ${revision}`,
    deployed: `is deployed as revision ${revision}`,
    unchanged: 'changes nothing',
    failed: revision === 0 ? 'has failed before it changed a service' : `has failed as revision ${revision}`,
    awaits_consent: 'waits for consent',
    cancelled: error_code === '' ? 'was cancelled' : 'was interrupted, and gets another try',
  };
  return `commit ${formatCommit(commit)} ${outcomes[state]}`;
}

/** Returns one line, without the reason of a failure or the question. */
export function describeFollowState(follow: StackFollow): string {
  if (follow.pause) return describeFollowPause(follow.pause);
  const state = getFollowState(follow);
  if (state === 'unreachable') return 'the branch cannot be fetched';
  return follow.attempt && state !== 'checking' ? describeFollowAttempt(follow.attempt) : 'checking the branch';
}

/** Returns the reason of a failure or the question, with the log that belongs to it. The texts are "" without either. */
export function getFollowDetails(follow: StackFollow): { message: string; log: string } {
  const { message = '', log = '' } =
    (getFollowState(follow) === 'unreachable' ? follow.fetch_failure : follow.attempt) ?? {};
  return { message, log };
}
