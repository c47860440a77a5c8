/** The loop of rolling upgrades and rolling reboots, which restarts nodes one at a time. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { messageOf, SwarmError } from '../../../lib/errors.js';
import type { SwarmView } from '../view.js';
import { untilHealthy } from '../wait.js';
import { majorityObstacle } from './majority.js';
import { inOrder, type NodeStep } from './plan.js';

/** How long a node must stay healthy: a daemon that exits soon after its start must not count as healthy. */
export const STEADY_MS: Millis = 3_000;
/** Longer than a leader election takes. */
export const PATIENCE_MS: Millis = 60_000;

export interface RollingContext {
  /** Fetches the swarm's state from any manager that responds. */
  view: () => Promise<SwarmView>;
  /** "" without autolock. */
  unlockKey: string;
  /** How long a node may take to become healthy. */
  timeout: Millis;
  clock: Clock;
  /** Prints a line of progress. */
  say: (line: string) => void;
}

export interface Work {
  /** Resolves when the node is healthy again. `view` is the swarm's state before the step. */
  run(view: SwarmView): Promise<void>;
  /** Returns the error for a step that cannot begin. */
  refused(why: string): SwarmError;
}

/** Stops at the first error. Never begins a step that would cost the managers their quorum. */
export async function oneByOne<T extends NodeStep>(
  round: RollingContext,
  steps: readonly T[],
  workOf: (step: T, later: readonly T[]) => Work,
): Promise<void> {
  let left = steps;
  for (let [next] = left; next; [next] = left) {
    const view = await patientView(round);
    if (!view) throw workOf(next, left.slice(1)).refused('no manager answers');
    const [step = next, ...later] = inOrder(left, view);
    const work = workOf(step, later);
    const obstacle = step.isBegun ? undefined : majorityObstacle(view, step.node);
    if (obstacle !== undefined) throw work.refused(obstacle);
    await work.run(view);
    left = later;
  }
}

/** Retries for long enough to outlast a leader election. Returns undefined if no manager responds. */
export async function patientView({ clock, view }: RollingContext): Promise<SwarmView | undefined> {
  let seen: SwarmView | undefined;
  await untilHealthy(clock, async () => void (seen = await view()), { timeout: PATIENCE_MS });
  return seen;
}

/** Returns the message of a SwarmError, and rethrows any other error. */
export function expected(error: unknown): string {
  if (error instanceof SwarmError) return messageOf(error);
  throw error;
}
