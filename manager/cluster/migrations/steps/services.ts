/** Applies a migration of services to each object that embeds a service, a specification or a confinement. */
import {
  convertConfinement,
  convertService,
  convertServiceSpec,
  convertTask,
  type ServiceMigration,
} from '../../../../model/migrations/services.js';
import type { ServiceRevision, StackBackup, StackRevision } from '../../../../proto/types.js';
import { planRewrites, type Migration } from '../migration.js';

export const toStateMigration = (migration: ServiceMigration): Migration => ({
  name: migration.name,
  ...(migration.level !== undefined && { level: migration.level }),
  plan: planRewrites({
    service: (service) => convertService(migration, service),
    task: (task) => convertTask(migration, task),
    service_revision: (revision) => convertServiceRevision(migration, revision),
    stack_revision: (revision) => convertStackRevision(migration, revision),
    removed_object: (removed) => ({
      ...removed,
      service: removed.service && convertService(migration, removed.service),
    }),
    stack_backup: (record) => convertRestore(migration, record),
  }),
});

function convertServiceRevision(migration: ServiceMigration, revision: ServiceRevision): ServiceRevision {
  const spec = convertServiceSpec(migration, revision.spec);
  const confinement = revision.confinement && convertConfinement(migration, revision.confinement, [spec]);
  return { ...revision, spec, confinement };
}

function convertStackRevision(migration: ServiceMigration, revision: StackRevision): StackRevision {
  const services = revision.services.map((spec) => convertServiceSpec(migration, spec));
  const confinements = Object.entries(revision.confinements).map(([name, confinement]) => {
    const specs = services.filter((spec) => spec.name === name);
    return [name, convertConfinement(migration, confinement, specs)] as const;
  });
  return { ...revision, services, confinements: Object.fromEntries(confinements) };
}

function convertRestore(migration: ServiceMigration, record: StackBackup): StackBackup {
  const { operation } = record;
  if (!operation) return record;
  const services = operation.services.map((service) => convertService(migration, service));
  return { ...record, operation: { ...operation, services } };
}
