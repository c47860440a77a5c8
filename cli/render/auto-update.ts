/**
 * Reports failures of automatic image updates, in which the cluster checks for a new image on a service's schedule
 * (`auto_update`). No user is present during those updates, so the commands that list services show the failures.
 */
import type { Service } from '../../proto/types.js';

/**
 * Returns a line for each service whose last check for a new image has failed, unless a retry is pending (`retry_at`).
 * `status.settled` is the time for which that check was scheduled. A service is skipped if its schedule has changed
 * since the check.
 */
export function listAutoUpdateProblems(services: readonly Service[]): string[] {
  return services.flatMap(({ spec, auto_update_status: status }) =>
    status?.schedule === spec.auto_update && status.problem !== '' && status.retry_at === ''
      ? [`${spec.name}: no automatic update at ${status.settled}: ${status.problem}`]
      : [],
  );
}
