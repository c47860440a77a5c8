/** Whether a service wants tasks at present. Its specification alone does not tell: a user may have stopped it. */
import type { Service } from '../../proto/types.js';

type Stoppable = Pick<Service, 'spec' | 'stopped'>;

/** Returns how many slots of a replicated service should have a task. Undefined: the service has another mode. */
export function wantedReplicas({ spec, stopped }: Stoppable): number | undefined {
  const { replicated } = spec.mode;
  return replicated ? (stopped ? 0 : replicated.replicas) : undefined;
}

/** Whether the service is stopped, or scaled to 0. */
export const wantsNoTasks = (service: Stoppable): boolean => service.stopped || wantedReplicas(service) === 0;
