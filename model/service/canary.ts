/**
 * Predicates for canary updates, in which tasks of the new version (canaries) run beside the stable tasks until they
 * are promoted. The phases are `starting`, `holding` (waiting for promotion), `switched` (only canaries get
 * connections) and `promoted`. docs/internals/releases.md has the details.
 */
import type { CanaryStatus, Service, Task, UpdateStatus } from '../../proto/types.js';
import { runsReady } from '../task/readiness.js';

type Updated = Pick<Service, 'spec' | 'update_status'>;

/** Returns undefined if no canary update is in progress. */
export const canaryPhase = ({ update_status: status }: Updated): CanaryStatus['phase'] | undefined =>
  status?.state === 'updating' ? status.canary?.phase : undefined;

/** Whether the stable version keeps all slots, because the new version still runs as a canary, or has failed as one. */
export const keepsStable = ({ update_status: status }: Updated): boolean =>
  Boolean(status?.canary) && status?.canary?.phase !== 'promoted';

/** Whether canaries run beside the stable tasks, or are about to. */
export const isOnTrial = (service: Updated): boolean => canaryPhase(service) !== undefined && keepsStable(service);

export function awaitsPromotion(service: Updated): boolean {
  const phase = canaryPhase(service);
  return phase === 'starting' || phase === 'holding';
}

/**
 * Returns the canaries' share of the requests to the service's routes. Undefined means that canaries get the same share
 * as any other task, or that there are no canaries.
 */
export const canaryPercent = (service: Updated): number | undefined =>
  awaitsPromotion(service) ? service.spec.canary?.traffic : undefined;

/** Whether the update continues only when a user promotes it. */
export const awaitsUser = (service: Updated): boolean =>
  canaryPhase(service) === 'holding' && service.spec.canary?.promote_after === 0;

/**
 * Returns the update state to show to Docker's clients. They do not know the phase `holding`, and would wait forever
 * for a manual promotion, so they see `paused`.
 */
export const dockerUpdateState = (service: Updated): UpdateStatus['state'] | undefined =>
  awaitsUser(service) ? 'paused' : service.update_status?.state;

/**
 * Whether the task can take connections: it is running and ready, not withdrawn as unhealthy, and its node is not down.
 */
export const isUp = ({ status }: Task): boolean => runsReady({ status }) && !status.withdrawn && !status.unheard;
