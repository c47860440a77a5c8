/** Whether a node may return to its old version. A manager must never run below the swarm's feature level. Pure. */
import type { Release } from '../release.js';
import { managersOf, type SwarmView } from '../view.js';
import type { Step } from './plan.js';

/** The level that the swarm has, or is about to get: the lowest that its managers have reported. */
function levelOf(view: SwarmView, target: Release, upgraded?: string): number {
  // A manager of 0.1.0 passes on the version of a node, but not its level.
  const levels = managersOf(view).map(({ id, description }) =>
    id === upgraded || description?.swarm_version === target.build ? target.level : (description?.feature_level ?? 0),
  );
  return Math.max(view.level, Math.min(...levels));
}

/** Judges by the swarm as it is in `view`. */
export const mayGoBack = ({ node, from }: Step, target: Release, view: SwarmView): boolean =>
  !node.manager_status || levelOf(view, target) <= from.level;

/** For when no manager answers. `view` is from before the restart, and the node may have reported since. */
export const mayGoBackUnseen = ({ node, from }: Step, target: Release, view: SwarmView): boolean =>
  !node.manager_status || levelOf(view, target, node.id) <= from.level;
