/**
 * Canary analysis: compares the HTTP responses of a service's canaries with those of its stable tasks, to
 * allow a promotion or abort the update. The counts come from the nodes' reverse proxies in periodic reports (samples),
 * so only services with routes have them. Pure, apart from reading those samples.
 */
import type { Millis } from '../../../lib/clock.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { evaluateCanaries, type CanaryVerdict } from '../../../model/service/canary-verdict.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import type { Service, Task } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { stopTask } from './slot.js';
import { pauseOrRollBack } from './update-status.js';

/** Samples do not pass through the cluster store, so no event triggers the next decision. */
const RECHECK_INTERVAL: Millis = 2_000;

/** `knownUntil` is the time up to which samples have arrived. */
export type CanaryAnalysis = CanaryVerdict & { knownUntil: Millis };

/**
 * `plan` is the orchestrator's current reconciliation. Returns undefined if the analysis does not apply: the service
 * has no canaries that get HTTP requests, or its update continues despite failures.
 */
export function analyzeCanaries(plan: ReconcilePlan, service: Service): CanaryAnalysis | undefined {
  const { requestStats } = plan;
  const { spec } = service;
  const getsRequests = isAwaitingPromotion(service) && spec.canary?.traffic !== 0 && listRoutePorts(spec).length > 0;
  if (!requestStats || !getsRequests || getUpdateRules(service).failureAction === 'continue') return undefined;
  plan.scheduleWakeup(plan.now + RECHECK_INTERVAL);
  return {
    ...evaluateCanaries(requestStats.getPeriodsSinceUpdate(service)),
    knownUntil: requestStats.getCompleteUntil(),
  };
}

/**
 * Whether the samples cover the time up to `promotionDueAt`, and do not suggest that the canaries might be worse
 * (`doubtful`). Without an analysis, nothing prevents the promotion.
 */
export const allowsPromotion = (analysis: CanaryAnalysis | undefined, promotionDueAt: Millis): boolean =>
  !analysis || (analysis.kind !== 'doubtful' && analysis.knownUntil >= promotionDueAt);

/**
 * Pauses or rolls back the update, and stops the canaries. Their status keeps `comparisonText` (the compared counts),
 * for `service ps` and the alert. `plan.isFull` means that the transaction has no room for more writes.
 */
export function abortFailedCanaries(
  plan: ReconcilePlan,
  service: Service,
  canaries: readonly Task[],
  comparisonText: string,
): void {
  const reason = `canaries answered worse than the stable tasks: ${comparisonText}`;
  pauseOrRollBack(plan, service, { because: `because its ${reason}`, reason_code: 'answered_worse' });
  for (const task of canaries)
    if (!plan.isFull) stopTask(plan, task, { err: `the ${reason}`, reason_code: 'answered_worse' });
}
