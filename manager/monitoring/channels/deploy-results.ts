/** What a channel for deploys is told about a stack. No text has the reason of a failure, which may quote a log. Pure. */
import { formatRevisionTitle, isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { Notice, StackRevision } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export const DEPLOY_RULES = {
  succeeded: 'deploy_succeeded',
  failed: 'deploy_failed',
  waiting: 'deploy_waiting',
  cancelled: 'deploy_cancelled',
} as const;

export interface DeployResult extends Pick<Notice, 'rule' | 'labels' | 'title' | 'text'> {
  /** Differs for each result, also for a later one of the same revision. */
  key: string;
}

/** Returns the results that the store still shows, oldest first. */
export function listDeployResults(view: StoreView, stack: string): DeployResult[] {
  return view.stackRevisions
    .byStack(stack)
    .filter((revision) => revision.cause !== 'found' && !isRevisionInProgress(revision))
    .map(describeRevision);
}

function describeRevision(revision: StackRevision): DeployResult {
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
