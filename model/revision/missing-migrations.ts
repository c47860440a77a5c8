import { createWarning, type Warning } from '../warnings/warning.js';
import type { StackRevision } from '../../proto/types.js';
import { isOneOffJob } from '../service/mode.js';
import { isDependencyBehind } from './stack-history.js';

/**
 * Warns if a service in the revision is newer than the database migration job that it depends on. That happens if
 * somebody has rolled back only the job. With `together: false`, the warning does not require that the job and the
 * service were changed by the same deploy.
 */
export function listMissingMigrationWarnings(
  { number, services }: StackRevision,
  history: readonly StackRevision[],
): Warning[] {
  return services.flatMap((spec) =>
    services
      .filter((job) => isOneOffJob(job) && spec.depends_on.some(({ service }) => service === job.name))
      .filter((job) => isDependencyBehind(history, job, spec, { together: false }))
      .map((job) =>
        createWarning(
          'revision_lacks_migration',
          `in revision ${number}, job ${job.name} is older than ${spec.name}. So that code may run without its migration`,
        ),
      ),
  );
}
