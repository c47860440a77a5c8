/** Decides what an unchanged redeploy leaves unsaid. `swarm stack plan` still says all of it. */
import { listStoppedWarnings } from '../../stackfiles/plan/warnings.js';
import type { DeployProgress } from '../context.js';
import { listKeptImageWarnings } from './file-warnings.js';
import type { PlannedDeploy } from './make-plan.js';

/**
 * Returns the part of an event that is news. For an unchanged redeploy, that is only why this run may not do what its
 * user expects: the stack is stopped, a local value is ignored, an image that was set by hand stays, or the registry
 * could not be asked for a newer one.
 */
export function selectNews(progress: DeployProgress, planned: PlannedDeploy): DeployProgress[] {
  if (!planned.unchanged) return [progress];
  // Scripts read the orphans from the result.
  if (progress.type === 'orphans') return [{ ...progress, isRepeated: true }];
  if (progress.type === 'images-unresolved')
    return [{ ...progress, images: progress.images.filter(({ isKept }) => isKept) }];
  if (progress.type !== 'checked') return [progress];
  const warnings = [
    ...planned.unchanged.ignoredValues,
    ...listStoppedWarnings(planned.plan, planned.services),
    ...listKeptImageWarnings(planned.plan),
  ];
  return [{ type: 'checked', warnings, downtimes: [] }];
}
