/**
 * Canary analysis: compares the HTTP responses ("answers") of a routed service's canaries with those of its stable
 * tasks, to allow a promotion or abort the update. Pure, apart from reading the nodes' samples.
 */
import type { Millis } from '../../../lib/clock.js';
import { routePortsOf } from '../../../model/route/ports.js';
import { canaryVerdict, type CanaryVerdict } from '../../../model/service/canary-verdict.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Plan } from '../../rules/tasks/plan.js';
import { rulesOf } from '../../rules/tasks/update-rules.js';
import { dismiss } from './slot.js';
import { pauseOrRollBack } from './update.js';

/** Samples do not pass through the store, so no event triggers the next decision. */
const LOOK_EVERY: Millis = 2_000;

/** `knownUntil` is the time up to which samples have arrived. */
export type Judged = CanaryVerdict & { knownUntil: Millis };

/** Returns undefined if the analysis does not apply to this service. */
export function judgeAnswers(plan: Plan, service: Service): Judged | undefined {
  const { answers } = plan;
  const { spec } = service;
  const getsRequests = awaitsPromotion(service) && spec.canary?.traffic !== 0 && routePortsOf(spec).length > 0;
  if (!answers || !getsRequests || rulesOf(service).failureAction === 'continue') return undefined;
  plan.wake(plan.now + LOOK_EVERY);
  return { ...canaryVerdict(answers.ofTrial(service)), knownUntil: answers.knownUntil() };
}

/** Whether the samples cover the time up to the end of the canaries' hold, and raise no doubt. */
export const allowsPromotion = (judged: Judged | undefined, holdEnd: Millis): boolean =>
  !judged || (judged.kind !== 'doubtful' && judged.knownUntil >= holdEnd);

/**
 * Pauses or rolls back the update, and stops the canaries. Their status keeps the figures, for `service ps` and the
 * alert.
 */
export function abortForAnswers(plan: Plan, service: Service, canaries: readonly Task[], figures: string): void {
  const why = `canaries answered worse than the stable tasks: ${figures}`;
  pauseOrRollBack(plan, service, { because: `because its ${why}`, reason_code: 'answered_worse' });
  for (const task of canaries)
    if (!plan.full) dismiss(plan, task, { err: `the ${why}`, reason_code: 'answered_worse' });
}
