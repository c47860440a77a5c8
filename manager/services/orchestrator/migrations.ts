/**
 * Finds the migration jobs (`x-pre-deploy`) on which a service depends indirectly. An old task of a dependency
 * satisfies `depends_on`, so the dependent's new code would otherwise start before the migration. The rule is not
 * written into specifications, because every change of a job's specification runs the job again.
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
