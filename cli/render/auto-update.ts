/** Reports automatic image updates that fail. Nobody watches those updates, so lists of services show the failures. */
import type { Service } from '../../proto/types.js';

/**
 * Returns a line for each service whose last check for a new image has failed, unless a retry is scheduled. A status of
 * an earlier schedule is ignored. `settled` is the last scheduled time that was handled.
 */
export function listAutoUpdateProblems(services: readonly Service[]): string[] {
  return services.flatMap(({ spec, auto_update_status: status }) =>
    status?.schedule === spec.auto_update && status.problem !== '' && status.retry_at === ''
      ? [`${spec.name}: no automatic update at ${status.settled}: ${status.problem}`]
      : [],
  );
}
