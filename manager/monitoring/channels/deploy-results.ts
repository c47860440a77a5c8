/** What a channel for deploys is told. No text has the reason of a failure, which may quote a log. Pure. */
import {
  describeCommitVerdict,
  listCommitVerdicts,
  type CommitVerdict,
  type CommitWaitReason,
} from '../../../model/follow/verdict.js';
import { formatRevisionTitle, isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { Notice, StackRevision } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export const DEPLOY_RULES = {
  succeeded: 'deploy_succeeded',
  failed: 'deploy_failed',
  waiting: 'deploy_waiting',
  cancelled: 'deploy_cancelled',
} as const;

export interface DeployAnnouncement extends Pick<Notice, 'rule' | 'labels' | 'title' | 'text'> {
  /** Differs for each result, also for a later one of the same revision. */
  key: string;
}

/** The other waits end soon by themselves. */
const LONG_WAITS: readonly (CommitWaitReason | undefined)[] = ['consent', 'paused', 'host', 'operation'];

/** Returns the results that the store still shows: those of revisions, and of commits that have got none. */
export function listDeployResults(view: StoreView, stack: string): DeployAnnouncement[] {
  const follow = view.stackFollows.get(stack);
  const commits = (follow ? listCommitVerdicts(follow) : [])
    .filter(
      ({ outcome, revision, waitsFor }) => revision === 0 && (outcome === 'failed' || LONG_WAITS.includes(waitsFor)),
    )
    .map((verdict) => describeCommit(stack, verdict));
  const revisions = view.stackRevisions
    .byStack(stack)
    .filter((revision) => revision.cause !== 'found' && !isRevisionInProgress(revision))
    .map(describeRevision);
  return [...revisions, ...commits.reverse()];
}

function describeCommit(stack: string, verdict: CommitVerdict): DeployAnnouncement {
  const { commit, outcome, waitsFor = '', errorCode, since } = verdict;
  const title = `stack ${stack}: ${describeCommitVerdict(verdict)}${errorCode && ` (${errorCode})`}`;
  return {
    key: `${stack} ${commit.id} ${since} ${waitsFor}`,
    rule: outcome === 'failed' ? DEPLOY_RULES.failed : DEPLOY_RULES.waiting,
    labels: { stack, commit: commit.id },
    title,
    text: `${title}\nUse "swarm stack follow ${stack}" to see why.`,
  };
}

function describeRevision(revision: StackRevision): DeployAnnouncement {
  const { id, created_at, stack, number, author, commit, cause, restores } = revision;
  const [rule, outcome] = judgeRevision(revision);
  const rollback = restores === 0 ? ', a rollback,' : `, a rollback to revision ${restores},`;
  const subject = `${formatRevisionTitle(revision)}${author && ` by ${author}`}${cause === 'rolled_back' ? rollback : ''}`;
  const title = `stack ${stack}: ${subject} ${outcome}`;
  return {
    key: `${id} ${created_at} ${rule}`,
    rule,
    labels: { stack, revision: String(number), ...(commit && { commit: commit.id }) },
    title,
    text: rule === DEPLOY_RULES.failed ? `${title}\nUse "swarm stack history ${stack}" to see why.` : title,
  };
}

function judgeRevision({ state, fault }: StackRevision): [rule: string, outcome: string] {
  if (state === 'failed') return [DEPLOY_RULES.failed, 'has failed'];
  if (state === 'superseded') return [DEPLOY_RULES.cancelled, 'was replaced by another change before it had ended'];
  if (fault) return [DEPLOY_RULES.failed, 'does not run well'];
  return [DEPLOY_RULES.succeeded, state === 'untried' ? 'is stored, but its services are stopped' : 'is live'];
}
