/**
 * Migrations: services or jobs that must complete before other services of their stack start, typically to migrate a
 * database schema. Pure.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { isJob, isOneOffJob } from './mode.js';

/** Whether other services wait for `name` to complete: it is an `x-pre-deploy` job, or its equivalent in Compose. */
export const isMigration = (specs: readonly ServiceSpec[], name: string): boolean =>
  specs.some(({ depends_on }) =>
    depends_on.some(({ service, condition }) => service === name && condition === 'completed'),
  );

/**
 * Whether `spec` is a Compose-style migration. Compose has no jobs, so a migration there is a service that does not
 * restart after a success. `specs` are the services of its stack.
 */
export const isMigrationService = (specs: readonly ServiceSpec[], spec: ServiceSpec): boolean =>
  !isJob(spec) && (spec.task_template.restart_policy?.condition ?? 'any') !== 'any' && isMigration(specs, spec.name);

/**
 * Whether a rollback may skip running this job or migration again, if its version has already succeeded. A global
 * service is never skipped, since it prepares each node, including nodes that join later. A one-off job is one without
 * a schedule.
 */
export const canSkipOnRollback = (specs: readonly ServiceSpec[], spec: ServiceSpec): boolean =>
  isOneOffJob(spec) || (!spec.mode.global && isMigrationService(specs, spec));
