/**
 * Computes the weights of HAProxy's servers that give canary tasks their exact share of a service's requests. A target
 * is a serving task. Pure.
 */
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';

/** The highest weight that HAProxy allows. */
const WEIGHT_MAX = 256;
/**
 * Multiplies the weights of a service with sticky sessions. Its consistent hash spreads clients more evenly with higher
 * weights, but they cost memory.
 */
const STICKY_FACTOR = 16;

type WeightedTarget = [target: RouteTarget, weight: number];

/**
 * If there are only canaries or only stable tasks, they get all requests, except canaries with a share of 0 percent.
 */
export function computeWeights(
  targets: readonly RouteTarget[],
  { canary_percent: percent, sticky }: Pick<RoutedService, 'canary_percent' | 'sticky'>,
): WeightedTarget[] {
  const weighted = computeSmallestWeights(targets, percent);
  const highest = Math.max(1, ...weighted.map(([, weight]) => weight));
  const factor = sticky ? Math.min(STICKY_FACTOR, Math.floor(WEIGHT_MAX / highest)) : 1;
  return weighted.map(([target, weight]) => [target, factor * weight]);
}

/**
 * Small weights are better: after a change, HAProxy's round robin is uneven for up to 16 times as many requests as the
 * sum of the weights.
 */
function computeSmallestWeights(targets: readonly RouteTarget[], percent: number | undefined): WeightedTarget[] {
  const canaries = targets.filter(({ canary }) => canary);
  const stable = targets.filter(({ canary }) => !canary);
  if (percent === undefined || canaries.length === 0 || stable.length === 0)
    return targets.map((target) => [target, target.canary && percent === 0 ? 0 : 1]);
  const divisor = greatestCommonDivisor(percent, 100);
  const [canaryShare, stableShare] = [percent / divisor, (100 - percent) / divisor];
  // The total weights of the canaries and of the stable tasks are always exact. Within each group, the weights are
  // equal if WEIGHT_MAX allows that.
  const maxScale = Math.floor(WEIGHT_MAX * Math.min(canaries.length / canaryShare, stable.length / stableShare));
  let scale = 1;
  while (scale < maxScale && ((scale * canaryShare) % canaries.length) + ((scale * stableShare) % stable.length) > 0)
    scale++;
  return [...distributeWeight(scale * canaryShare, canaries), ...distributeWeight(scale * stableShare, stable)];
}

const greatestCommonDivisor = (a: number, b: number): number => (b === 0 ? a : greatestCommonDivisor(b, a % b));

function distributeWeight(sum: number, targets: readonly RouteTarget[]): WeightedTarget[] {
  return targets.map((target, index) => [target, Math.floor((sum + index) / targets.length)]);
}
