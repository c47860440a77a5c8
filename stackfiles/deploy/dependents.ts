import { limits } from '../../lib/limits.js';
import { graceOf } from '../../model/service/defaults.js';
import type { Service } from '../../proto/types.js';
import type { Context } from './context.js';
import { waitForEnd } from './wait.js';

/**
 * Before `next` is removed, waits until the `removed` services that depend on it have no running tasks, or until a
 * timeout. They may need `next` for a clean shutdown, as in `docker compose down`. Returns whether the wait was
 * interrupted.
 */
export async function waitForDependents(
  context: Context<'watch'>,
  removed: readonly Service[],
  next: Service,
): Promise<{ interrupted: boolean }> {
  const dependents = removed.filter(({ spec }) => spec.depends_on.some(({ service }) => service === next.spec.name));
  if (dependents.length === 0) return { interrupted: false };
  const timeoutMs = limits.stop_wait_ms + graceOf(dependents.map(({ spec }) => spec.task_template));
  return waitForEnd(context, { serviceIds: dependents.map(({ id }) => id), timeoutMs });
}
