/**
 * Computes the weights of HAProxy's servers that give canary tasks their exact share of a service's requests. A
 * `RouteTarget` is a task that can receive requests. The tasks that are not canaries are called stable. Pure.
 */
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';

/** The highest weight that HAProxy allows. */
const WEIGHT_MAX = 256;
/**
 * Multiplies the weights of a service with sticky sessions. With higher weights, HAProxy's consistent hash spreads
 * clients more evenly, but needs more memory.
 */
const STICKY_FACTOR = 16;

type WeightedTarget = [target: RouteTarget, weight: number];

/**
 * Returns each target with its weight. If all targets are canaries, or all are stable, they share the requests equally.
 * The exception is a canary share of 0 percent: then canaries get no requests.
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
 * Returns the smallest weights that give the canaries `percent` percent of the requests; equal weights if `percent` is
 * undefined. Small weights are better: after a change, HAProxy's round robin is uneven for up to 16 times as many
 * requests as the sum of the weights.
 */
function computeSmallestWeights(targets: readonly RouteTarget[], percent: number | undefined): WeightedTarget[] {
  const canaries = targets.filter(({ canary }) => canary);
  const stable = targets.filter(({ canary }) => !canary);
  if (percent === undefined || canaries.length === 0 || stable.length === 0)
    return targets.map((target) => [target, target.canary && percent === 0 ? 0 : 1]);
  const divisor = greatestCommonDivisor(percent, 100);
  const [canaryShare, stableShare] = [percent / divisor, (100 - percent) / divisor];
  // Find the smallest multiplier at which the canaries' share and the stable share both divide evenly among their
  // tasks. If WEIGHT_MAX does not allow that, the weights within a group differ slightly, but the total of each group
  // is still exact.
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
