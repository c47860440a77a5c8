/**
 * Finds the migration jobs (`x-pre-deploy`) on which a service depends indirectly, so that its tasks wait for them too.
 *
 * Suppose that `web` depends on `api`, and `api` on a migration. An old task of `api` already satisfies the
 * `depends_on` of `web`, so the new code of `web` could start before the migration. These dependencies are computed
 * here, and not written into specifications, because every change of a job's specification runs the job again.
 */
import { PRE_DEPLOY_LABEL } from '../../../model/labels.js';
import type { Service, ServiceDependency } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Omits the migrations that the service's own `depends_on` names. */
export function listInheritedMigrations({ spec }: Service, view: StoreView): ServiceDependency[] {
  const reached = new Set(spec.depends_on.map(({ service }) => service));
  const jobs: ServiceDependency[] = [];
  for (const name of reached) {
    for (const dependency of view.services.byName(name)?.spec.depends_on ?? []) {
      if (reached.has(dependency.service)) continue;
      reached.add(dependency.service);
      const isMigration = view.services.byName(dependency.service)?.spec.labels[PRE_DEPLOY_LABEL] !== undefined;
      if (isMigration) jobs.push(dependency);
    }
  }
  return jobs;
}
