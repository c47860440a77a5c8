/**
 * Computes the weights of HAProxy's servers that give canary tasks their exact share of a service's requests. A target
 * is a serving task. Pure.
 */
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';

/** HAProxy's limit. */
const MOST = 256;
/** A consistent hash spreads clients more evenly with higher weights, but they cost memory. */
const STICKY_FACTOR = 16;

type Weighted = [target: RouteTarget, weight: number];

/**
 * If there are only canaries or only stable tasks, they get all requests, except canaries with a share of 0 percent.
 */
export function weigh(
  targets: readonly RouteTarget[],
  { canary_percent: percent, sticky }: Pick<RoutedService, 'canary_percent' | 'sticky'>,
): Weighted[] {
  const weighted = smallest(targets, percent);
  const highest = Math.max(1, ...weighted.map(([, weight]) => weight));
  const factor = sticky ? Math.min(STICKY_FACTOR, Math.floor(MOST / highest)) : 1;
  return weighted.map(([target, weight]) => [target, factor * weight]);
}

/**
 * Small weights are better: after a change, HAProxy's round robin is uneven for up to 16 times as many requests as the
 * sum of the weights.
 */
function smallest(targets: readonly RouteTarget[], percent: number | undefined): Weighted[] {
  const canaries = targets.filter(({ canary }) => canary);
  const stable = targets.filter(({ canary }) => !canary);
  if (percent === undefined || canaries.length === 0 || stable.length === 0)
    return targets.map((target) => [target, target.canary && percent === 0 ? 0 : 1]);
  const unit = greatestDivisor(percent, 100);
  const [few, rest] = [percent / unit, (100 - percent) / unit];
  // The total weights of the canaries and of the stable tasks are always exact. Within each group, the weights are
  // equal if WEIGHT_MAX allows that.
  const most = Math.floor(MOST * Math.min(canaries.length / few, stable.length / rest));
  let scale = 1;
  while (scale < most && ((scale * few) % canaries.length) + ((scale * rest) % stable.length) > 0) scale++;
  return [...spread(scale * few, canaries), ...spread(scale * rest, stable)];
}

const greatestDivisor = (a: number, b: number): number => (b === 0 ? a : greatestDivisor(b, a % b));

function spread(sum: number, targets: readonly RouteTarget[]): Weighted[] {
  return targets.map((target, index) => [target, Math.floor((sum + index) / targets.length)]);
}
