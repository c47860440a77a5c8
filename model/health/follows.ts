/** The health rules about stacks that follow a git branch. A paused stack has no such problems: a user has acted. */
import { parseTime } from '../../lib/clock.js';
import type { Problem } from '../../proto/gen/swarm/v1/Problem.js';
import type { StackFollow } from '../../proto/types.js';
import { describeFollowPause } from '../follow/pause.js';
import { describeFollowAttempt } from '../follow/state.js';
import { formatCommit, formatCommitId } from '../revision/commit.js';
import type { HealthFinding } from './problem.js';

const LOG_LINES_SHOWN = 8;
/** Other messages may quote the values of a stack file, which no alert carries out of the cluster. */
const CODES_FOR_ALERTS = /^(BUILD_|FOLLOW_|GIT_|UNCONFINED$)/;

export function findFailedCommit({ id, pause, attempt }: StackFollow): HealthFinding | undefined {
  if (pause || attempt?.state !== 'failed') return undefined;
  const { commit, error_code, message, log, ended_at, revision } = attempt;
  const title = `commit ${formatCommitId(commit)} of stack ${id} has failed`;
  const reason = CODES_FOR_ALERTS.test(error_code) ? `: ${message}` : '';
  const logCommand = `"swarm stack follow ${id} --log"`;
  return {
    title,
    // After a failed release, this is a line below the problem of that release, which has its own advice.
    text: `${describeFollowAttempt(attempt)}${reason}${revision > 0 ? ` (see ${logCommand})` : ''}`,
    detail: log.trimEnd().split('\n').slice(-LOG_LINES_SHOWN).join('\n') || message,
    since: parseTime(ended_at),
    advice: `Use ${logCommand} to see why. Then push a fix, or try again with "swarm stack follow ${id} --now"`,
    isUnrelatedToChange: true,
  };
}

export function findCommitAwaitingConsent({ id, pause, attempt }: StackFollow): HealthFinding | undefined {
  if (pause || attempt?.state !== 'awaits_consent') return undefined;
  const { commit, message, ended_at } = attempt;
  return {
    title: `a commit of stack ${id} waits for consent`,
    text: `commit ${formatCommit(commit)} is not deployed: ${message}`,
    since: parseTime(ended_at),
    advice: `Push a fix. Or, to deploy it as it is, run "swarm stack follow ${id} --approve ${formatCommitId(commit)}"`,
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
export function describeFollowWork({ id, spec, pause, attempt }: StackFollow): string | undefined {
  if (pause?.cause === 'removal') return undefined;
  if (pause)
    return `stack ${id} does not follow branch ${spec.branch}: ${describeFollowPause(pause)}. Use "swarm stack follow ${id} --resume" to go on`;
  return attempt?.state === 'preparing' ? `stack ${id}: ${describeFollowAttempt(attempt)}` : undefined;
}

/** The detail of a failed commit is the end of its log. Each line gets a mark, so that none can pose as one of ours. */
export const listDetailLines = ({ rule, detail }: Problem): string[] =>
  rule === 'commit_failed' && detail !== '' ? detail.split('\n').map((line) => `| ${line}`) : [detail];
