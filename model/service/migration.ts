/** Services whose end others wait for. Pure. */
import type { ServiceSpec } from '../../proto/types.js';
import { MIGRATION_SERVICES_LEVEL } from '../features/table.js';
import { isJob, isOneOffJob } from './mode.js';

/** Whether other services wait for its end: the job of `x-pre-deploy`, or Compose's service for that. */
export const isMigration = (specs: readonly ServiceSpec[], name: string): boolean =>
  specs.some(({ depends_on }) =>
    depends_on.some(({ service, condition }) => service === name && condition === 'completed'),
  );

/** Compose has no jobs, so its migration is a service that does not restart after a success. `specs`: its stack. */
export const isMigrationService = (specs: readonly ServiceSpec[], spec: ServiceSpec): boolean =>
  !isJob(spec) && (spec.task_template.restart_policy?.condition ?? 'any') !== 'any' && isMigration(specs, spec.name);

/**
 * Whether a rollback leaves out the run of a version that has proved itself. A global service prepares each node, also
 * those that join later. `level`: that of the cluster.
 */
export const isSkippable = (specs: readonly ServiceSpec[], spec: ServiceSpec, level: number): boolean =>
  isOneOffJob(spec) || (level >= MIGRATION_SERVICES_LEVEL && !spec.mode.global && isMigrationService(specs, spec));
