/**
 * Whether a service should currently have tasks. The specification alone does not tell: a user may have stopped the
 * service, or a rollback may have set `run_skipped`, so that a job or a run-once service (a migration) whose version
 * has already completed does not run again.
 */
import type { Service, ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { isJob } from './mode.js';

type Stoppable = Pick<Service, 'spec' | 'stopped'> & Partial<Pick<Service, 'run_skipped'>>;

/** Returns how many slots of a replicated service should have a task. Returns undefined for other modes. */
export function getDesiredReplicas({ spec, stopped, run_skipped }: Stoppable): number | undefined {
  const { replicated } = spec.mode;
  return replicated ? (stopped || run_skipped ? 0 : replicated.replicas) : undefined;
}

/** Whether the service is stopped, scaled to 0, or a migration that a rollback has skipped. */
export const shouldHaveNoTasks = (service: Stoppable): boolean =>
  service.stopped || getDesiredReplicas(service) === 0 || (service.run_skipped === true && !isJob(service.spec));

/**
 * Whether a user has taken away tasks that others may need: the service is stopped, or its last change has scaled it to
 * 0. That excludes a service that is only kept at 0 replicas, to be run by hand, and any job.
 */
export const wasTakenDown = ({ spec, previous_spec: previous, stopped }: Service): boolean =>
  !isJob(spec) && (stopped || (spec.mode.replicated?.replicas === 0 && (previous?.mode.replicated?.replicas ?? 0) > 0));

/**
 * Whether a new service is created as stopped, because all other services of its stack are stopped. Otherwise a deploy
 * would run it (a new migration, for example) without the services that it needs.
 */
export function joinsStoppedStack({ labels }: ServiceSpec, services: Iterable<Stoppable>): boolean {
  const stack = labels[STACK_LABEL];
  if (stack === undefined) return false;
  const others = [...services].filter(({ spec }) => spec.labels[STACK_LABEL] === stack);
  return others.length > 0 && others.every(({ stopped }) => stopped);
}

/** Returns a note that tells users that the services are stopped, and how to start them. */
export function describeStoppedServices(names: readonly string[]): string {
  const [subject, object] = names.length === 1 ? ['is', 'it'] : ['are', 'them'];
  return `${names.join(', ')} ${subject} stopped. Use "swarm service start ${names.join(' ')}" to start ${object}`;
}
