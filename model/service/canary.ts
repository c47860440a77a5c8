/**
 * Predicates for canary updates, in which tasks of the new version (canaries) run beside the stable tasks until they
 * are promoted. The phases are `starting`, `holding` (waiting for promotion), `switched` (only canaries get
 * connections) and `promoted`.
 */
import type { CanaryStatus, Service, Task, UpdateStatus } from '../../proto/types.js';
import { isRunningAndReady } from '../task/readiness.js';
import { isRevertedAtGate } from './update-state.js';

type ServiceWithUpdate = Pick<Service, 'spec' | 'update_status'>;

/** Returns undefined if no canary update is in progress. */
export const getCanaryPhase = ({ update_status: status }: ServiceWithUpdate): CanaryStatus['phase'] | undefined =>
  status?.state === 'updating' ? status.canary?.phase : undefined;

/**
 * Whether the old (stable) version keeps all of the service's slots, because the new version still runs only as a
 * canary, or has failed as one.
 */
export const keepsStableVersion = ({ update_status: status }: ServiceWithUpdate): boolean =>
  Boolean(status?.canary) && status?.canary?.phase !== 'promoted';

/** Whether canaries run beside the stable tasks, or are about to. */
export const isInCanaryTrial = (service: ServiceWithUpdate): boolean =>
  getCanaryPhase(service) !== undefined && keepsStableVersion(service);

export function isAwaitingPromotion(service: ServiceWithUpdate): boolean {
  const phase = getCanaryPhase(service);
  return phase === 'starting' || phase === 'holding';
}

/**
 * Returns the canaries' share of the requests to the service's routes. Undefined means that canaries get the same share
 * as any other task, or that there are no canaries.
 */
export const getCanaryTrafficPercent = (service: ServiceWithUpdate): number | undefined =>
  isAwaitingPromotion(service) ? service.spec.canary?.traffic : undefined;

/** Whether the update continues only when a user promotes it. A `promote_after` of 0 means no automatic promotion. */
export const needsManualPromotion = (service: ServiceWithUpdate): boolean =>
  getCanaryPhase(service) === 'holding' && service.spec.canary?.promote_after === 0;

/**
 * Returns the update state to show to Docker's clients. They do not know the phase `holding`, and would wait forever
 * for a manual promotion. They also take a rollback for a success, though no setting of theirs has caused the one after
 * a failed gate. So they see `paused` in both cases, and fail with the message.
 */
export const getDockerUpdateState = (service: ServiceWithUpdate): UpdateStatus['state'] | undefined =>
  needsManualPromotion(service) || isRevertedAtGate(service) ? 'paused' : service.update_status?.state;

/**
 * Whether the task can take connections: it is running and ready, it was not taken out of load balancing as unhealthy
 * (`status.withdrawn`), and its node is not down (`status.unheard`).
 */
export const isTaskUp = ({ status }: Task): boolean =>
  isRunningAndReady({ status }) && !status.withdrawn && !status.unheard;
