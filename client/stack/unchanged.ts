import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import { isSameMessage } from '../../proto/objects.js';
import { hasChanges, type DeployPlan } from '../../stackfiles/plan/operations.js';
import type { DeployContext } from '../context.js';
import { fetchStoredFiles } from './stored-files.js';

/** Edited files may change nothing, as with a key that has no effect. Their warnings are then new, and not repeated. */
export async function isUnchangedRedeploy(
  context: DeployContext<'getCluster' | 'getStackDefinition'>,
  { plan, stackFiles }: { plan: DeployPlan; stackFiles?: StackFiles | undefined },
): Promise<boolean> {
  if (hasChanges(plan)) return false;
  const stored = stackFiles && (await fetchStoredFiles(context, plan.stack, { withMountedFiles: false }));
  if (!stored) return true;
  const [before, now] = [stored.definition.files, stackFiles].map(({ files, profiles }) => ({ files, profiles }));
  return isSameMessage([before], [now]);
}
