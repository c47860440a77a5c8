/**
 * The leader's decisions about a stack that follows a git branch. Pure.
 *
 * The head of the branch is deployed, unless it has had its try. Whatever keeps it from that is in the record, where
 * model/follow/verdict.ts finds it.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { keepLastBytes, truncateToBytes } from '../../../lib/truncate.js';
import { stripControlCharacters } from '../../../model/follow/output.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import { isAutomaticRollback } from '../../../model/revision/automatic.js';
import { isRevisionInProgress, isSameStack } from '../../../model/revision/stack-history.js';
import { makeFollowAttempt } from '../../../proto/follow-objects.js';
import type { FollowAttempt, GitCommit, StackFollow, StackRevision, WaitingCommit } from '../../../proto/types.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { findHold, isBuildInGrace, isInterrupted, isPassingFailure } from './holds.js';
import { getRecoveryEpoch, planFollowUpdate, withAttemptCancelled, withEarlierCommit, withPause } from './record.js';
import type { CommitDeployOutcome } from './runner.js';

const toMessage = (text: string): string => truncateToBytes(text, limits.follow_message_bytes_max);

/** Keeps of each line what a terminal would show: a progress display overwrites it after each carriage return. */
function toLog(text: string): string {
  const lines = stripControlCharacters(text)
    .split('\n')
    .map((line) => line.trimEnd().split('\r').at(-1));
  return keepLastBytes(lines.join('\n'), limits.follow_log_bytes_max);
}

/** Each keeps its place, so that their number stays right. */
const toWarnings = (texts: readonly string[]): string[] =>
  texts
    .slice(0, 20)
    .map((text, _, kept) => truncateToBytes(text, Math.floor(limits.follow_message_bytes_max / kept.length)));

const isRevisionLive = ({ state }: StackRevision): boolean => state === 'succeeded' || state === 'untried';

/** What the leader knows about a stack besides its record. */
export interface FollowSituation {
  /** Set if a poll has just found the head. */
  polledHead: string | undefined;
  /** What the stack's run does, if it has one: it is `fetching` until it has stored its attempt. */
  run: 'fetching' | 'attempting' | undefined;
  hasRoomToBuild: boolean;
}

export interface FollowStep {
  changes: StoreChange[];
  /** The head, if its deploy is due. A run that has not ended must give way. */
  dueHead?: string;
  /** What the head waits for. Its end need not change the record. */
  hold?: WaitingCommit['hold'];
}

export function planFollowStep(moment: StoreMoment, stored: StackFollow, situation: FollowSituation): FollowStep {
  const { view, now } = moment;
  const { polledHead, run } = situation;
  if (stored.pause?.cause === 'removal' && view.stackRevisions.byStack(stored.id).length === 0)
    return { changes: [{ action: 'remove', kind: 'stack_follow', object: stored }] };
  const follow = withUpkeep(moment, stored, run === 'attempting');
  const { pause, attempt, waiting, tried_commit: tried } = follow;
  const head = polledHead ?? waiting?.commit_id ?? (tried === '' ? attempt?.commit.id : undefined);
  const withPoll = polledHead === undefined ? (same: StackFollow) => same : withPollDone;
  if (head === undefined || head === tried || (pause && head === attempt?.commit.id))
    return { changes: planFollowUpdate(view, withPoll(withWaitingCommit(follow, undefined, now))) };
  if (isBuildInGrace(follow, now)) {
    const hold = 'earlier_build';
    return {
      changes: planFollowUpdate(view, withPoll(withWaitingCommit(follow, { commit_id: head, hold }, now))),
      hold,
    };
  }

  // A user's request and a failed fetch are answered by the next poll.
  const isUndecided =
    pause !== null || (polledHead === undefined && (isCheckRequested(follow) || follow.fetch_failure));
  const hold = isUndecided || run === 'fetching' ? 'none' : chooseHold(moment, follow, head, situation);
  const next = withWaitingCommit(withAttemptCancelled(follow, now), { commit_id: head, hold }, now);
  if (pause || hold !== 'none') return { changes: planFollowUpdate(view, withPoll(next)), hold };
  return { changes: planFollowUpdate(view, next), ...(!isUndecided && run !== 'fetching' && { dueHead: head }) };
}

function chooseHold(
  moment: StoreMoment,
  follow: StackFollow,
  head: string,
  { run, hasRoomToBuild }: FollowSituation,
): WaitingCommit['hold'] {
  const hold = findHold(moment, follow, head);
  if (hold !== 'none') return hold;
  // The client of a finished rollout is about to deliver its log.
  const isFinishing =
    run && follow.attempt?.revision && !moment.view.stackRevisions.byStack(follow.id).some(isRevisionInProgress);
  if (isFinishing && !isCheckRequested(follow)) return 'release';
  return hasRoomToBuild ? 'none' : 'builds';
}

/** The commit that has waited until now is superseded, unless it is the new one. */
function withWaitingCommit(
  follow: StackFollow,
  next: Omit<WaitingCommit, 'since'> | undefined,
  now: Millis,
): StackFollow {
  const { waiting, attempt } = follow;
  if (waiting && waiting.commit_id === next?.commit_id) return { ...follow, waiting: { ...waiting, ...next } };
  const time = formatRfc3339(now);
  const changed = { ...follow, waiting: next ? { ...next, since: time } : null };
  if (!waiting || waiting.commit_id === attempt?.commit.id) return changed;
  const skipped = {
    commit: { id: waiting.commit_id },
    state: 'cancelled',
    started_at: waiting.since,
    ended_at: time,
  } as const;
  return withEarlierCommit(changed, makeFollowAttempt(skipped));
}

function withUpkeep(moment: StoreMoment, stored: StackFollow, hasRun: boolean): StackFollow {
  const { view, now } = moment;
  const isRecovered = !stored.pause && stored.epoch !== getRecoveryEpoch(view);
  const judged = withLateFailures(view, stored);
  const follow = isRecovered ? withPause(judged, { cause: 'recovery', author: '' }, now) : judged;
  const { attempt } = follow;
  if (!attempt) return follow;
  if (attempt.state === 'deploying') return withRevisionResult(moment, follow, attempt, hasRun);
  if (attempt.state !== 'preparing') return withRollbackNoted(view, follow, attempt);
  const error = swarmError('FOLLOW_INTERRUPTED', { why: 'the manager that ran it no longer leads' });
  return hasRun ? follow : withOutcome(moment, follow, attempt.id, { error, log: '' });
}

/**
 * The revision decides, and not its client, so that the result is the same after a change of leader. The client's log
 * is awaited, except after a passing failure, whose cause may be gone by then.
 */
function withRevisionResult(
  { view, now }: StoreMoment,
  follow: StackFollow,
  attempt: FollowAttempt,
  hasRun: boolean,
): StackFollow {
  const revision = view.stackRevisions.byStack(follow.id).find(({ number }) => number === attempt.revision);
  if (revision && isRevisionInProgress(revision)) return follow;
  const ended = { ...attempt, ended_at: revision?.ended_at ?? formatRfc3339(now) };
  const message = toMessage(revision?.message ?? '');
  const failure = { ...ended, error_code: 'DEPLOY_FAILED', message };
  const hasFailed = revision?.state === 'failed';
  // After a pause, a user has decided what runs.
  if (
    hasFailed &&
    !follow.pause &&
    isPassingFailure(view, follow, attempt, { code: 'DEPLOY_FAILED', retryable: false })
  )
    return {
      ...{ ...follow, tried_commit: '', retry_after_revision: attempt.revision },
      attempt: { ...failure, state: 'cancelled' },
    };
  if (hasRun) return follow;
  if (hasFailed) return { ...follow, attempt: { ...failure, state: 'failed' } };
  const isLive = revision !== undefined && isRevisionLive(revision);
  return { ...follow, attempt: isLive ? { ...ended, state: 'deployed' } : { ...ended, state: 'cancelled', message } };
}

/** Returns the revision that has the content of a commit, even if that commit has changed nothing. */
const findAttemptRevision = (history: readonly StackRevision[], attempt: FollowAttempt): StackRevision | undefined =>
  attempt.state === 'unchanged'
    ? history.findLast(({ created_at }) => created_at <= attempt.ended_at)
    : history.find(({ number }) => number === attempt.revision);

/** A commit that was live has failed after all, if the leader has rolled its release back. */
function withLateFailures(view: StoreView, follow: StackFollow): StackFollow {
  const history = view.stackRevisions.byStack(follow.id);
  const judge = (attempt: FollowAttempt): FollowAttempt => {
    const own = ['deployed', 'unchanged'].includes(attempt.state) ? findAttemptRevision(history, attempt) : undefined;
    if (!own?.fault || !history.some((next) => next.number === own.number + 1 && isAutomaticRollback(next)))
      return attempt;
    const failure = { error_code: 'DEPLOY_FAILED', message: toMessage(own.fault.text), ended_at: own.fault.at };
    return { ...attempt, ...failure, state: 'failed', revision: own.number };
  };
  return { ...follow, attempt: follow.attempt && judge(follow.attempt), earlier: follow.earlier.map(judge) };
}

/** A rollback or a restore by hand has undone the commit if the services are no longer what it has made them. */
function withRollbackNoted(view: StoreView, follow: StackFollow, attempt: FollowAttempt): StackFollow {
  const cause = follow.pause?.cause;
  if (cause !== 'rollback' && cause !== 'restore') return follow;
  const history = view.stackRevisions.byStack(follow.id);
  const own = findAttemptRevision(history, attempt);
  if (!own || attempt.error_code !== '') return follow;
  const current =
    history.findLast(isRevisionInProgress)?.services ?? listStackServices(view, follow.id).map(({ spec }) => spec);
  return { ...follow, attempt: { ...attempt, is_rolled_back: !isSameStack(own.services, current) } };
}

export interface FollowRunPlan {
  /** The record as it was when the run began. */
  started: StackFollow;
  head: string;
  attemptId: string;
}

/** Whether a run must end. Before its attempt is stored, a user's request or a newer commit ends it too. */
export function isRunObsolete(follow: StackFollow | undefined, { started, head, attemptId }: FollowRunPlan): boolean {
  if (!follow || follow.pause || follow.created_at !== started.created_at) return true;
  const { attempt, waiting } = follow;
  if (attempt?.id === attemptId) return attempt.state === 'cancelled' && attempt.revision === 0;
  return follow.checks_requested > started.checks_requested || (waiting !== null && waiting.commit_id !== head);
}

const withPollDone = (follow: StackFollow): StackFollow => ({
  ...follow,
  fetch_failure: null,
  checks_done: follow.checks_requested,
});

/** For a fetch that has found the branch back at the commit which has had its try. */
export const withoutNews = (follow: StackFollow, now: Millis): StackFollow =>
  withPollDone(withWaitingCommit(follow, undefined, now));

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

export function withAttempt(stored: StackFollow, id: string, commit: GitCommit, now: Millis): StackFollow {
  const { attempt: last, approval, waiting } = stored;
  if (last?.id === id) return stored;
  const isRepeat = last?.commit.id === commit.id;
  const isSuperseded = last?.state === 'cancelled' && last.revision === 0 && !isRepeat;
  const remembered = last && !isRepeat ? withEarlierCommit(stored, last) : stored;
  const follow = withWaitingCommit(
    waiting?.commit_id === commit.id ? { ...remembered, waiting: null } : remembered,
    undefined,
    now,
  );
  return {
    ...withPollDone(follow),
    tried_commit: commit.id,
    approval: approval && [commit.id, ''].includes(approval.commit) ? { ...approval, commit: commit.id } : null,
    attempt: makeFollowAttempt({
      id,
      commit,
      started_at: formatRfc3339(now),
      interruptions: isRepeat && isInterrupted(last) && !isCheckRequested(stored) ? last.interruptions + 1 : 0,
      superseded_builds: isSuperseded ? last.superseded_builds + 1 : 0,
    }),
  };
}

/** A consent is used up by the attempt that has stored a revision with it, or has failed with it. */
export function withOutcome(
  { view, now }: StoreMoment,
  follow: StackFollow,
  id: string,
  outcome: CommitDeployOutcome,
): StackFollow {
  if (follow.attempt?.id !== id) return follow;
  const attempt = { ...follow.attempt, log: toLog(outcome.log), warnings: toWarnings(outcome.warnings ?? []) };
  if (attempt.state !== 'preparing') return { ...follow, attempt };
  const { error, missing_consents, plan = '', downtimes = [] } = outcome;
  const end = (state: FollowAttempt['state']): FollowAttempt => ({
    ...attempt,
    state,
    ended_at: formatRfc3339(now),
    error_code: error?.code ?? '',
    message: toMessage(error?.message ?? ''),
  });
  if (missing_consents) {
    const question = { missing_consents, plan: toLog(plan), downtimes: toWarnings(downtimes) };
    return { ...follow, attempt: { ...end('awaits_consent'), ...question } };
  }
  if (error && isPassingFailure(view, follow, attempt, error))
    return { ...follow, tried_commit: '', attempt: end('cancelled') };
  const ended = error ? end('failed') : { ...end('unchanged'), revision: findLiveRevision(view, follow.id, attempt) };
  return { ...follow, approval: null, pulls_images: false, attempt: ended };
}

/** Returns the number of the revision as which an earlier try has deployed the commit, or 0. */
const findLiveRevision = (view: StoreView, stack: string, { commit }: FollowAttempt): number =>
  view.stackRevisions
    .byStack(stack)
    .findLast(
      (revision) =>
        revision.cause === 'deployed' &&
        isRevisionLive(revision) &&
        revision.commit?.id === commit.id &&
        !revision.commit.is_modified,
    )?.number ?? 0;
