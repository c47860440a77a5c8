/** Gathers the input of a rollback's plan from the cluster, and makes the plan. Changes nothing. */
import { swarmError } from '../../lib/errors.js';
import { foldersOf } from '../../model/project/folder-versions.js';
import { hasFailed, rollbackTarget } from '../../model/revision/stack-history.js';
import { planRollback } from '../plan/rollback.js';
import type { Context } from './context.js';
import { withFileChanges } from './filesets.js';
import { keptRevisions, revisionNumbered } from './history.js';
import { readObjects, type Credentials, type Planned } from './make-plan.js';

export interface RollbackRequest {
  stack: string;
  /** The number of the revision. Undefined: the last other good one. */
  to?: number | undefined;
  credentials: Credentials;
}

export async function makeRollbackPlan(
  context: Context,
  { stack, to, credentials }: RollbackRequest,
): Promise<Planned> {
  const revisions = await keptRevisions(context, stack);
  const target = to === undefined ? rollbackTarget(revisions) : revisionNumbered(revisions, stack, to);
  if (!target) throw swarmError('NO_EARLIER_REVISION', { stack });
  if (to === undefined && hasFailed(target))
    throw swarmError('EARLIER_REVISION_FAILED', { stack, number: target.number });
  // This is what a stack was before its first deploy.
  if (target.services.length === 0) throw swarmError('REVISION_EMPTY', { stack, number: target.number });
  const objects = await readObjects(context);
  const { feature_level: level } = await context.cluster.getCluster({}, context.call);
  const plan = await withFileChanges(
    context,
    planRollback({ ...objects, target, revisions, level }),
    {},
    foldersOf(target),
  );
  return { plan, services: objects.services, history: { revisions }, credentials };
}
