/**
 * What became of each commit of a followed branch. The command, the web UI, alerts and the statuses at the git server
 * all read this verdict.
 */
import { assertNever } from '../../lib/assert.js';
import type { FollowAttempt, GitCommit, StackFollow, WaitingCommit } from '../../proto/types.js';
import { formatCommit } from '../revision/commit.js';
import { describeFollowPause } from './pause.js';

export type CommitOutcome =
  | 'deploying'
  | 'live'
  | 'live_with_warnings'
  | 'failed'
  | 'waiting'
  | 'superseded'
  | 'rolled_back';

export type CommitWaitReason = Exclude<WaitingCommit['hold'], 'none'> | 'consent' | 'paused' | 'fetch';

export interface CommitVerdict {
  /** Of a commit that was never fetched, only the id is known. */
  commit: GitCommit;
  outcome: CommitOutcome;
  /** Set if the outcome is `waiting`. */
  waitsFor?: CommitWaitReason;
  /** Of the failure, the question, or the try that is repeated. "": there is none. */
  errorCode: string;
  /** 0: the commit has no revision. */
  revision: number;
  since: string;
  /**
   * Continues "commit a1b2c3d", as in "is deployed as revision 4". It quotes no file and no log, so it may leave the
   * swarm.
   */
  summary: string;
  /** The error or the question. It may quote the files, as may the warnings. */
  message: string;
  warnings: readonly string[];
}

/** Returns one verdict for each commit that the record remembers. The first is that of the branch's head. */
export function listCommitVerdicts(follow: StackFollow): CommitVerdict[] {
  const { waiting, attempt, earlier } = follow;
  const verdicts = [
    ...(waiting ? [judgeWaitingCommit(follow, waiting)] : []),
    ...(attempt ? [judgeAttempt(attempt, waiting ? undefined : follow)] : []),
    ...earlier.map((each) => judgeAttempt(each, undefined)),
  ];
  return verdicts.filter(({ commit }, index) => verdicts.findIndex((each) => each.commit.id === commit.id) === index);
}

/** Returns undefined until a poll has found the branch. */
export const judgeHeadCommit = (follow: StackFollow): CommitVerdict | undefined => listCommitVerdicts(follow)[0];

/** Returns text such as `commit a1b2c3d "Fix the basket" by Ana is deployed as revision 4`. */
export const describeCommitVerdict = ({ commit, summary }: CommitVerdict): string =>
  `commit ${formatCommit(commit)} ${summary}`;

/** Whether the code is that of a refusal which a share may end. */
export const isRightsRefusal = (code: string): boolean => code === 'UNCONFINED' || code === 'ROUTE_RESERVED';

const WAIT_SUMMARIES: Readonly<Record<Exclude<CommitWaitReason, 'paused'>, string>> = {
  consent: 'waits for consent',
  fetch: 'waits until the branch can be fetched',
  release: 'waits until the rollout before it has ended',
  earlier_build: 'waits for the build of an earlier commit, since pushes come faster than builds end',
  builds: 'waits for the builds of other stacks',
  operation: "waits until the work on the stack's data has ended",
  host: 'has failed while a host of the stack was down, and waits for that host',
  backoff: 'was interrupted, and gets another try',
};

const toWait = (
  { pause }: StackFollow,
  reason: Exclude<CommitWaitReason, 'paused'>,
): Pick<CommitVerdict, 'outcome' | 'waitsFor' | 'summary'> =>
  pause
    ? { outcome: 'waiting', waitsFor: 'paused', summary: `waits, since deploys are ${describeFollowPause(pause)}` }
    : { outcome: 'waiting', waitsFor: reason, summary: WAIT_SUMMARIES[reason] };

function judgeWaitingCommit(follow: StackFollow, { commit_id: id, since, hold }: WaitingCommit): CommitVerdict {
  const lastTry = follow.attempt?.commit.id === id ? follow.attempt : undefined;
  const interrupted = lastTry?.state === 'cancelled' ? lastTry : undefined;
  const reason = follow.fetch_failure ? 'fetch' : hold;
  return {
    commit: lastTry?.commit ?? { id, author: '', subject: '', is_modified: false },
    errorCode: interrupted?.error_code ?? '',
    message: interrupted?.message ?? '',
    ...{ revision: 0, since, warnings: [] },
    ...(reason === 'none' && !follow.pause
      ? { outcome: 'deploying', summary: 'is being fetched' }
      : toWait(follow, reason === 'none' ? 'backoff' : reason)),
  };
}

/** `follow` is undefined if the branch has moved on from the attempt's commit. */
function judgeAttempt(attempt: FollowAttempt, follow: StackFollow | undefined): CommitVerdict {
  const { commit, error_code: errorCode, revision, message, warnings } = attempt;
  const since = attempt.ended_at || attempt.started_at;
  return { commit, errorCode, revision, since, message, warnings, ...judgeState(attempt, follow) };
}

function judgeState(
  { state, revision, error_code, warnings, is_rolled_back }: FollowAttempt,
  follow: StackFollow | undefined,
): Pick<CommitVerdict, 'outcome' | 'waitsFor' | 'summary'> {
  if (is_rolled_back) return { outcome: 'rolled_back', summary: 'was rolled back by hand' };
  switch (state) {
    case 'preparing':
      return { outcome: 'deploying', summary: 'is being built and planned' };
    case 'deploying':
      return { outcome: 'deploying', summary: `is being deployed as revision ${revision}` };
    case 'deployed':
    case 'unchanged': {
      const summary = revision > 0 ? `is deployed as revision ${revision}` : 'changes nothing';
      if (warnings.length === 0) return { outcome: 'live', summary };
      const count = warnings.length === 1 ? 'a warning' : `${warnings.length} warnings`;
      return { outcome: 'live_with_warnings', summary: `${summary}, with ${count}` };
    }
    case 'failed':
      if (revision === 0 && isRightsRefusal(error_code))
        return { outcome: 'failed', summary: 'needs more than the role deploy allows in this stack' };
      return {
        outcome: 'failed',
        summary: revision === 0 ? 'has failed before it changed a service' : `has failed as revision ${revision}`,
      };
    case 'awaits_consent':
    case 'cancelled':
      if (!follow) return { outcome: 'superseded', summary: 'was superseded by a newer commit' };
      if (state === 'awaits_consent') return toWait(follow, 'consent');
      return revision > 0 && error_code === ''
        ? { outcome: 'superseded', summary: 'was superseded by another change of the stack' }
        : toWait(follow, 'backoff');
    default:
      return assertNever(state);
  }
}
