/**
 * Reads the cluster's current state, and computes the plan that rolls a stack back to a revision. Changes nothing. The
 * removal of a stack is recorded as a revision too, so a rollback can bring a removed stack back.
 */
import { swarmError } from '../../lib/errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import {
  findLastGoodStackRevision,
  hasRevisionFailed,
  isRemoval,
  findRepeatedRollbackTarget,
  findRollbackTarget,
} from '../../model/revision/stack-history.js';
import type { StackRevision } from '../../proto/types.js';
import { planRollback } from '../../stackfiles/plan/rollback.js';
import type { DeployContext } from '../context.js';
import { withFileChanges } from './filesets.js';
import { requireRevisions, fetchStackHistory, getRevisionByNumber } from '../history.js';
import { fetchClusterObjects, type RegistryAuthLookup, type PlannedDeploy } from './make-plan.js';

export interface RollbackRequest {
  stack: string;
  /**
   * The number of the target revision. Default: the last successful revision other than the current one. After a
   * rollback, it is that rollback's target, and for a removed stack, the revision that served until the removal.
   */
  to?: number | undefined;
  credentials: RegistryAuthLookup;
}

export async function makeRollbackPlan(
  context: DeployContext,
  { stack, to, credentials }: RollbackRequest,
): Promise<PlannedDeploy> {
  const history = await fetchStackHistory(context, stack);
  const revisions = requireRevisions(history, stack);
  const objects = await fetchClusterObjects(context);
  const stackExists = objects.services.some(({ spec }) => spec.labels[STACK_LABEL] === stack);
  /**
   * The number of the revision that was running when the stack was last removed. A revision that records a removal has
   * that number in `removal.target`. Undefined if the stack was never removed.
   */
  const numberBeforeRemoval = revisions.findLast(stackExists ? isRemoval : ({ removal }) => removal)?.removal?.target;
  const targetNumber = to ?? (stackExists ? findRepeatedRollbackTarget(revisions)?.number : numberBeforeRemoval);
  const target =
    targetNumber === undefined ? findRollbackTarget(revisions) : getRevisionByNumber(revisions, stack, targetNumber);
  if (!target && numberBeforeRemoval) throw swarmError('STACK_REPLACED', { stack, number: numberBeforeRemoval });
  if (!target) throw swarmError('NO_EARLIER_REVISION', { stack, condition: describeMissingTarget(revisions) });
  if (targetNumber === undefined && hasRevisionFailed(target))
    throw swarmError('EARLIER_REVISION_FAILED', { stack, number: target.number });
  // A revision without services is the state before the stack's first deploy.
  if (target.services.length === 0) throw swarmError('REVISION_EMPTY', { stack, number: target.number });
  const plan = await withFileChanges(context, planRollback({ ...objects, ...history, target }), {}, target.folders);
  return { plan, services: objects.services, history: { revisions }, credentials };
}

const describeMissingTarget = (revisions: readonly StackRevision[]): string =>
  findLastGoodStackRevision(revisions.slice(0, -1))?.services.length
    ? 'succeeded, and differs in more than the numbers of replicas'
    : 'succeeded';
