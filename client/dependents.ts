import { limits } from '../lib/limits.js';
import { getMaxStopGracePeriod } from '../model/service/defaults.js';
import type { Service } from '../proto/types.js';
import type { DeployContext } from './context.js';
import { waitForTasksToStop } from './wait.js';

/**
 * Called before each service of a stack is removed. Waits until the already removed services that depend on
 * `serviceToRemove` have no running tasks, or until a timeout. Their tasks may need that service for a clean shutdown,
 * as in `docker compose down`. Returns whether the wait was interrupted.
 */
export async function waitForDependents(
  context: DeployContext<'watch'>,
  removedServices: readonly Service[],
  serviceToRemove: Service,
): Promise<{ interrupted: boolean }> {
  const dependents = removedServices.filter(({ spec }) =>
    spec.depends_on.some(({ service }) => service === serviceToRemove.spec.name),
  );
  if (dependents.length === 0) return { interrupted: false };
  const timeoutMs = limits.stop_wait_ms + getMaxStopGracePeriod(dependents.map(({ spec }) => spec.task_template));
  return waitForTasksToStop(context, { serviceIds: dependents.map(({ id }) => id), timeoutMs });
}
