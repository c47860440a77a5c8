/** The leader's decisions about a stack that follows a git branch. Pure. */
import { formatRfc3339, parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { keepLastBytes, truncateToBytes } from '../../../lib/truncate.js';
import { QUESTIONS_LEVEL } from '../../../model/features/levels.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import { findLastRequestedRevision, isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { makeFollowAttempt } from '../../../proto/follow-objects.js';
import type { FollowAttempt, GitCommit, StackFollow } from '../../../proto/types.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { getRecoveryEpoch, updateFollow, withPause } from './record.js';
import type { CommitDeployOutcome } from './runner.js';

const toMessage = (text: string): string => truncateToBytes(text, limits.follow_message_bytes_max);

/** Keeps of each line what a terminal would show: a progress display overwrites it after each carriage return. */
function toLog(text: string): string {
  const lines = text.split('\n').map((line) => line.trimEnd().split('\r').at(-1));
  return keepLastBytes(lines.join('\n'), limits.follow_log_bytes_max);
}

/** Returns what is due for a stack for which this leader runs no poll and no deploy. */
export function planUpkeep(moment: StoreMoment, follow: StackFollow): StoreChange[] {
  const { view, now } = moment;
  if (follow.pause?.cause === 'removal' && view.stackRevisions.byStack(follow.id).length === 0)
    return [{ action: 'remove', kind: 'stack_follow', object: follow }];
  if (!follow.pause && follow.epoch !== getRecoveryEpoch(view))
    return [updateFollow(withPause(follow, { cause: 'recovery', author: '' }, now))];
  const { attempt } = follow;
  if (attempt?.state === 'preparing') {
    const error = swarmError('FOLLOW_INTERRUPTED', { why: 'the manager that ran it no longer leads' });
    return [updateFollow(withOutcome(follow, attempt.id, { error, log: '' }, now))];
  }
  const settled = attempt?.state === 'deploying' ? settleByRevision(moment, follow.id, attempt) : undefined;
  return settled ? [updateFollow({ ...follow, attempt: settled })] : [];
}

/** The revision decides, and not its client, so that the result is the same after a change of leader. */
function settleByRevision(
  { view, now }: StoreMoment,
  stack: string,
  attempt: FollowAttempt,
): FollowAttempt | undefined {
  const revision = view.stackRevisions.byStack(stack).find(({ number }) => number === attempt.revision);
  if (revision && isRevisionInProgress(revision)) return undefined;
  const ended = { ...attempt, ended_at: revision?.ended_at ?? formatRfc3339(now) };
  if (revision?.state === 'succeeded' || revision?.state === 'untried') return { ...ended, state: 'deployed' };
  const message = toMessage(revision?.message ?? '');
  if (revision?.state === 'failed') return { ...ended, state: 'failed', error_code: 'DEPLOY_FAILED', message };
  return { ...ended, state: 'cancelled', message };
}

/**
 * Whether the next commit must wait for the last one's release, or for its rollback. Canaries that wait for a user
 * hold nothing up, and a user's request goes first.
 */
export function isAwaitingRelease({ view, now }: StoreMoment, follow: StackFollow): boolean {
  const { id, attempt } = follow;
  const history = view.stackRevisions.byStack(id);
  return (
    attempt !== null &&
    attempt.revision === findLastRequestedRevision(history)?.number &&
    history.some(isRevisionInProgress) &&
    !isCheckRequested(follow) &&
    !listStackServices(view, id).some(isAwaitingPromotion) &&
    now - parseTime(attempt.started_at) < limits.follow_deploy_ms
  );
}

/**
 * Whether a poll or a deploy that began with the record `started` must end. A user's request does not end an attempt
 * that still builds, unless it has cancelled that.
 */
export function isRunObsolete(follow: StackFollow | undefined, started: StackFollow, attemptId: string): boolean {
  if (!follow || follow.pause || follow.created_at !== started.created_at) return true;
  const isPreparing = follow.attempt?.id === attemptId && follow.attempt.state === 'preparing';
  return !isPreparing && follow.checks_requested > started.checks_requested;
}

export const withPollDone = (follow: StackFollow): StackFollow => ({
  ...follow,
  fetch_failure: null,
  checks_done: follow.checks_requested,
});

/** Keeps a stored failure that differs only in its numbers, such as a duration, so that an outage is written once. */
export function withFetchFailure(follow: StackFollow, error: SwarmError, log: string, now: Millis): StackFollow {
  const { fetch_failure: stored } = follow;
  const message = toMessage(error.message);
  const isSame = stored?.message.replace(/\d+/g, '') === message.replace(/\d+/g, '');
  const since = stored?.since ?? formatRfc3339(now);
  return {
    ...withPollDone(follow),
    fetch_failure: isSame ? stored : { since, error_code: error.code, message, log: toLog(log) },
  };
}

export function withAttempt(follow: StackFollow, id: string, commit: GitCommit, now: Millis): StackFollow {
  const { attempt: last, approval } = follow;
  if (last?.id === id) return follow;
  const wasInterrupted = last?.commit.id === commit.id && last.state === 'cancelled' && last.error_code !== '';
  return {
    ...withPollDone(follow),
    tried_commit: commit.id,
    approval: approval?.commit === commit.id ? approval : null,
    attempt: makeFollowAttempt({
      id,
      commit,
      started_at: formatRfc3339(now),
      interruptions: wasInterrupted ? last.interruptions + 1 : 0,
    }),
  };
}

/** Errors that say nothing about the commit: a variable has changed while it was planned. */
const CONFLICT_CODES = ['DEPLOY_OVERTAKEN', 'OUT_OF_DATE'];

/** While a manager cannot store the missing consents, an approval answers the question that the error's code names. */
export const toStorableOutcome = (outcome: CommitDeployOutcome, level: number): CommitDeployOutcome =>
  outcome.missing_consents && level < QUESTIONS_LEVEL ? { ...outcome, missing_consents: [] } : outcome;

/** A consent is used up by the attempt that has stored a revision with it, or has failed with it. */
export function withOutcome(follow: StackFollow, id: string, outcome: CommitDeployOutcome, now: Millis): StackFollow {
  if (follow.attempt?.id !== id) return follow;
  const attempt = { ...follow.attempt, log: toLog(outcome.log) };
  if (attempt.state !== 'preparing') return { ...follow, attempt };
  const { error } = outcome;
  const end = (state: FollowAttempt['state']): FollowAttempt => ({
    ...attempt,
    state,
    ended_at: formatRfc3339(now),
    error_code: error?.code ?? '',
    message: toMessage(error?.message ?? ''),
  });
  const { missing_consents } = outcome;
  if (missing_consents) return { ...follow, attempt: { ...end('awaits_consent'), missing_consents } };
  const isInterruption = error !== undefined && (error.retryable || CONFLICT_CODES.includes(error.code));
  if (isInterruption && attempt.interruptions + 1 < limits.follow_interruptions_max)
    return { ...follow, tried_commit: '', attempt: end('cancelled') };
  return { ...follow, approval: null, attempt: end(error ? 'failed' : 'unchanged') };
}
