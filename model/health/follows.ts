/** The health rules about stacks that follow a git branch. A pause is a problem only while a commit waits. */
import { parseTime } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Problem } from '../../proto/gen/swarm/v1/Problem.js';
import type { StackFollow } from '../../proto/types.js';
import { describeFollowPause } from '../follow/pause.js';
import { describeCommitVerdict, judgeHeadCommit, type CommitWaitReason } from '../follow/verdict.js';
import { formatCommit, formatCommitId } from '../revision/commit.js';
import type { HealthContext, HealthFinding } from './problem.js';

const LOG_LINES_SHOWN = 8;
/** Other messages may quote the values of a stack file, which no alert carries out of the cluster. */
const CODES_FOR_ALERTS = /^(BUILD_|FOLLOW_|GIT_|UNCONFINED$)/;

export function findFailedCommit(follow: StackFollow): HealthFinding | undefined {
  const { id, pause, attempt } = follow;
  const verdict = judgeHeadCommit(follow);
  if (pause || verdict?.outcome !== 'failed') return undefined;
  const { commit, errorCode, message, since, revision } = verdict;
  const reason = CODES_FOR_ALERTS.test(errorCode) ? `: ${message}` : '';
  const logCommand = `"swarm stack follow ${id} --log"`;
  return {
    title: `commit ${formatCommitId(commit)} of stack ${id} has failed`,
    // After a failed release, this is a line below the problem of that release, which has its own advice.
    text: `${describeCommitVerdict(verdict)}${reason}${revision > 0 ? ` (see ${logCommand})` : ''}`,
    detail: attempt?.log.trimEnd().split('\n').slice(-LOG_LINES_SHOWN).join('\n') || message,
    since: parseTime(since),
    advice: `Use ${logCommand} to see why. Then push a fix, or try again with "swarm stack follow ${id} --now"`,
    isUnrelatedToChange: true,
    occurrence: commit.id,
  };
}

export function findCommitAwaitingConsent(follow: StackFollow): HealthFinding | undefined {
  const verdict = judgeHeadCommit(follow);
  if (verdict?.waitsFor !== 'consent') return undefined;
  const { commit, message, since } = verdict;
  return {
    title: `a commit of stack ${follow.id} waits for consent`,
    text: `commit ${formatCommit(commit)} is not deployed: ${message}`,
    since: parseTime(since),
    advice: `Push a fix. Or, to deploy it as it is, run "swarm stack follow ${follow.id} --approve ${formatCommitId(commit)}"`,
    isUnrelatedToChange: true,
    occurrence: commit.id,
  };
}

/** The other reasons have rules of their own. */
const WAIT_ADVICE: Partial<Record<CommitWaitReason, (stack: string) => string>> = {
  paused: (stack) => `To deploy it, run "swarm stack follow ${stack} --resume"`,
  host: (stack) =>
    `Bring the host back, and the commit is tried again. "swarm stack follow ${stack} --log" shows how it has failed`,
  release: (stack) =>
    `Use "swarm stack history ${stack}" to see that rollout. "swarm stack follow ${stack} --now" replaces it`,
  earlier_build: (stack) => `To end that build, run "swarm stack follow ${stack} --now"`,
  builds: () => 'Use "swarm stack follow" to see which stacks build',
  operation: () => 'Wait for its end. Then the commit is deployed',
};

/** One problem covers all pushes during a wait. A wait that ends by itself counts only when it is long. */
export function findWaitingCommit(follow: StackFollow, { now }: HealthContext): HealthFinding | undefined {
  const verdict = judgeHeadCommit(follow);
  const advise = verdict?.waitsFor && WAIT_ADVICE[verdict.waitsFor];
  if (!advise || follow.pause?.cause === 'removal') return undefined;
  const since = parseTime(verdict.since);
  const needsUser = verdict.waitsFor === 'paused' || verdict.waitsFor === 'host';
  if (!needsUser && now - since < limits.follow_wait_ms) return undefined;
  return {
    title: `a commit of stack ${follow.id} is not deployed`,
    text: describeCommitVerdict(verdict),
    since,
    advice: advise(follow.id),
    isUnrelatedToChange: true,
  };
}

export function findUnreachableBranch({ id, pause, fetch_failure: failure }: StackFollow): HealthFinding | undefined {
  if (pause || !failure) return undefined;
  const title = `the branch of stack ${id} cannot be fetched`;
  return {
    title,
    text: `${title}: ${failure.message}`,
    since: parseTime(failure.since),
    advice: `Check that the repository is up, and accepts the deploy key or the token. "swarm stack follow ${id} --log" shows what git has said`,
    isUnrelatedToChange: true,
  };
}

/** Once a commit has its revision, that is described as any other deploy. */
export function describeFollowWork(follow: StackFollow): string | undefined {
  const { id, spec, pause } = follow;
  if (pause?.cause === 'removal') return undefined;
  if (pause)
    return `stack ${id} does not follow branch ${spec.branch}: ${describeFollowPause(pause)}. Use "swarm stack follow ${id} --resume" to go on`;
  const verdict = judgeHeadCommit(follow);
  if (!verdict || verdict.revision > 0) return undefined;
  const endsByItself = verdict.waitsFor && !['consent', 'fetch', 'host'].includes(verdict.waitsFor);
  return verdict.outcome === 'deploying' || endsByItself ? `stack ${id}: ${describeCommitVerdict(verdict)}` : undefined;
}

/** The detail of a failed commit is the end of its log. Each line gets a mark, so that none can pose as one of ours. */
export const listDetailLines = ({ rule, detail }: Problem): string[] =>
  rule === 'commit_failed' && detail !== '' ? detail.split('\n').map((line) => `| ${line}`) : [detail];
