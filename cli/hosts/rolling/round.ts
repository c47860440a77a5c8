/** The loop that takes nodes through something that restarts them, one after the other. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { messageOf, SwarmError } from '../../../lib/errors.js';
import type { SwarmView } from '../view.js';
import { untilHealthy } from '../wait.js';
import { majorityObstacle } from './majority.js';
import { inOrder, type NodeStep } from './plan.js';

/** A daemon that ends soon after its start must not count as healthy. */
export const STEADY_MS: Millis = 3_000;
/** Longer than an election. */
export const PATIENCE_MS: Millis = 60_000;

export interface RollingContext {
  /** Asks any manager that answers. */
  view: () => Promise<SwarmView>;
  /** "" without autolock. */
  unlockKey: string;
  /** How long a node may take to be healthy. */
  timeout: Millis;
  clock: Clock;
  /** Receives a line of progress. */
  say: (line: string) => void;
}

export interface Work {
  /** Resolves when the node is healthy again. `view`: the swarm as it is before. */
  run(view: SwarmView): Promise<void>;
  /** Returns the error for a step that cannot begin. */
  refused(why: string): SwarmError;
}

/** Ends with the first error. No step begins that would cost the managers their majority. */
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

/** Waits for an election. Returns undefined if no manager answers. */
export async function patientView({ clock, view }: RollingContext): Promise<SwarmView | undefined> {
  let seen: SwarmView | undefined;
  await untilHealthy(clock, async () => void (seen = await view()), { timeout: PATIENCE_MS });
  return seen;
}

/** Returns the message of an expected error, and throws any other. */
export function expected(error: unknown): string {
  if (error instanceof SwarmError) return messageOf(error);
  throw error;
}
