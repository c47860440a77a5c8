/** Reads the cluster's current state, and computes the plan that rolls a stack back to a revision. Changes nothing. */
import { swarmError } from '../../lib/errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import { foldersOf } from '../../model/project/folder-versions.js';
import { hasFailed, isRemoval, removalAfter, rollbackTarget } from '../../model/revision/stack-history.js';
import { planRollback } from '../plan/rollback.js';
import type { Context } from './context.js';
import { withFileChanges } from './filesets.js';
import { existingRevisions, readHistory, revisionNumbered } from './history.js';
import { readObjects, type Credentials, type Planned } from './make-plan.js';

export interface RollbackRequest {
  stack: string;
  /**
   * The number of the target revision. Default: the last good revision other than the current one or, for a removed
   * stack, the revision that served until the removal.
   */
  to?: number | undefined;
  credentials: Credentials;
}

export async function makeRollbackPlan(
  context: Context,
  { stack, to, credentials }: RollbackRequest,
): Promise<Planned> {
  const history = await readHistory(context, stack);
  const revisions = existingRevisions(history, stack);
  const objects = await readObjects(context);
  const exists = objects.services.some(({ spec }) => spec.labels[STACK_LABEL] === stack);
  const removed = revisions.findLast(exists ? isRemoval : ({ removal }) => removal)?.removal?.target;
  const last = revisions.at(-1);
  const isHalfUndone = last && last.steps_done < last.steps.length && removalAfter(revisions, last.restores);
  const number = to ?? (!exists ? removed : isHalfUndone ? last.restores : undefined);
  const target = number === undefined ? rollbackTarget(revisions) : revisionNumbered(revisions, stack, number);
  if (!target && removed) throw swarmError('STACK_REPLACED', { stack, number: removed });
  if (!target) throw swarmError('NO_EARLIER_REVISION', { stack });
  if (number === undefined && hasFailed(target))
    throw swarmError('EARLIER_REVISION_FAILED', { stack, number: target.number });
  // A revision without services is the state before the stack's first deploy.
  if (target.services.length === 0) throw swarmError('REVISION_EMPTY', { stack, number: target.number });
  const { feature_level: level } = await context.cluster.getCluster({}, context.call);
  const plan = await withFileChanges(
    context,
    planRollback({ ...objects, ...history, target, level }),
    {},
    foldersOf(target),
  );
  return { plan, services: objects.services, history: { revisions }, credentials };
}
