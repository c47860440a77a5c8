/** Computes the number of replicas for a CPU load, by the rules of Kubernetes' HorizontalPodAutoscaler. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { clampReplicas } from '../../../model/service/replica-limits.js';
import type { Autoscale } from '../../../proto/gen/swarm/v1/Autoscale.js';

export interface ServiceCpuLoad {
  /** Sum of the measured tasks' usage, each in percent of its limit. */
  used: number;
  /** The number of measured tasks. The other tasks have just started, or their node does not respond. */
  measured: number;
}

/**
 * A load within this fraction of the target changes nothing: small differences are normal, and scaling has a cost too.
 */
const TOLERANCE = 0.1;
/** Limits growth in one step, since one measurement may show a short peak. */
const GROWTH_FACTOR_MAX = 2;
/**
 * A service scales down only after fewer replicas have been enough for this long. Load often returns, and starting a
 * task takes longer than stopping one.
 */
export const STABILIZATION_WINDOW: Millis = 300_000;

/**
 * Unmeasured tasks count as idle when scaling up, and as busy when scaling down, so that a guess never causes a change.
 */
export function computeReplicas({ used, measured }: ServiceCpuLoad, replicas: number, autoscale: Autoscale): number {
  const { cpu_percent: target } = autoscale;
  const needed = used / target;
  const unmeasured = Math.max(0, replicas - measured);
  if (needed > (1 + TOLERANCE) * replicas)
    return clampReplicas(Math.min(Math.ceil(needed), GROWTH_FACTOR_MAX * replicas), autoscale);
  if (needed + unmeasured < (1 - TOLERANCE) * replicas) return clampReplicas(Math.ceil(needed + unmeasured), autoscale);
  return replicas;
}

/** Delays scaling down, by remembering how many replicas one service's load has recently needed. */
export class ReplicaStabilizer {
  #recommendations: { at: Millis; replicas: number }[] = [];
  /** The number that `stabilize` last returned. */
  #lastResult: number | undefined;

  /**
   * Records the number of replicas that the load needs now, and returns the number to use. Scaling up applies at once.
   * The number falls only after fewer replicas have been enough for STABILIZATION_WINDOW. If `current` was not this
   * method's last result (a user or an earlier leader has chosen it), it counts as recently needed too.
   */
  stabilize(recommended: number, current: number, now: Millis): number {
    const replicas = current === this.#lastResult ? recommended : Math.max(recommended, current);
    this.#recommendations = [
      ...this.#recommendations.filter(({ at }) => at > now - STABILIZATION_WINDOW),
      { at: now, replicas },
    ];
    this.#lastResult =
      recommended >= current
        ? recommended
        : Math.min(current, Math.max(...this.#recommendations.map((recommendation) => recommendation.replicas)));
    return this.#lastResult;
  }
}
