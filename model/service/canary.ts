/** Questions about the canaries of a service. docs/internals/releases.md explains the phases. */
import type { CanaryStatus, Service, Task, UpdateStatus } from '../../proto/types.js';
import { runsReady } from '../task/readiness.js';

type Updated = Pick<Service, 'spec' | 'update_status'>;

/** Undefined: no update with canaries is under way. */
export const canaryPhase = ({ update_status: status }: Updated): CanaryStatus['phase'] | undefined =>
  status?.state === 'updating' ? status.canary?.phase : undefined;

/** Whether the stable version keeps all slots, since the new one is tried beside it, or has failed there. */
export const keepsStable = ({ update_status: status }: Updated): boolean =>
  Boolean(status?.canary) && status?.canary?.phase !== 'promoted';

/** Whether canaries run beside the stable tasks, or are about to. */
export const isOnTrial = (service: Updated): boolean => canaryPhase(service) !== undefined && keepsStable(service);

/** Whether canaries start or hold. */
export function awaitsPromotion(service: Updated): boolean {
  const phase = canaryPhase(service);
  return phase === 'starting' || phase === 'holding';
}

/** Returns the canaries' share of the requests to the routes. Undefined: they count like other tasks, or there are none. */
export const canaryPercent = (service: Updated): number | undefined =>
  awaitsPromotion(service) ? service.spec.canary?.traffic : undefined;

/** Whether the update continues only when a user promotes it. */
export const awaitsUser = (service: Updated): boolean =>
  canaryPhase(service) === 'holding' && service.spec.canary?.promote_after === 0;

/**
 * Returns the state of the update for Docker's clients. They know no hold, and would wait forever for one that only a
 * user ends.
 */
export const dockerUpdateState = (service: Updated): UpdateStatus['state'] | undefined =>
  awaitsUser(service) ? 'paused' : service.update_status?.state;

/** Whether the task has shown that it can take connections, and nothing says otherwise since. */
export const isUp = ({ status }: Task): boolean => runsReady({ status }) && !status.withdrawn && !status.unheard;
