/** The weights that give canaries their exact share of a service's requests. Pure. */
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';

/** HAProxy's limit. */
const MOST = 256;
/** A sticky service spreads its clients more evenly with higher weights, which cost memory. */
const PLAIN = 16;

/** Returns the weight of each target. If one side has no task, the other gets all, except canaries with 0 percent. */
export function weigh(targets: readonly RouteTarget[], percent: number | undefined): Map<RouteTarget, number> {
  const canaries = targets.filter(({ canary }) => canary);
  const stable = targets.filter(({ canary }) => !canary);
  if (percent === 0) return new Map(targets.map((target) => [target, target.canary ? 0 : PLAIN]));
  if (percent === undefined || canaries.length === 0 || stable.length === 0)
    return new Map(targets.map((target) => [target, PLAIN]));
  // The sum of each side is exact. The higher the sums, the less do the tasks of a side differ.
  const scale = Math.floor(MOST * Math.min(canaries.length / percent, stable.length / (100 - percent)));
  return new Map([...spread(scale * percent, canaries), ...spread(scale * (100 - percent), stable)]);
}

function spread(sum: number, targets: readonly RouteTarget[]): [RouteTarget, number][] {
  return targets.map((target, index) => [target, Math.floor((sum + index) / targets.length)]);
}
