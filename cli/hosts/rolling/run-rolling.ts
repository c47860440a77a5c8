/** The loop of rolling upgrades and rolling reboots, which restarts nodes one at a time. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import type { SwarmView } from '../view.js';
import { pollUntilHealthy } from '../wait.js';
import { findQuorumObstacle } from './majority.js';
import { sortSteps, type RollingStep } from './plan.js';

/** How long a node must stay healthy: a daemon that exits soon after its start must not count as healthy. */
export const MIN_HEALTHY_MS: Millis = 3_000;
/** Longer than a leader election takes. */
export const ELECTION_WAIT_MS: Millis = 60_000;

export interface RollingContext {
  /** Fetches a snapshot of the swarm's nodes (a "view") from any manager that responds. */
  fetchView: () => Promise<SwarmView>;
  /** The key that unlocks restarted managers, or "" if the swarm has no autolock. */
  unlockKey: string;
  /** How long a node may take to become healthy. */
  timeout: Millis;
  clock: Clock;
  /** Prints a line of progress. */
  report: (line: string) => void;
}

export interface RollingStepRunner {
  /** Resolves when the node is healthy again. `view` is the swarm's state before the step. */
  run(view: SwarmView): Promise<void>;
  /** Returns the error for a step that cannot begin. */
  createRefusalError(why: string): SwarmError;
}

/**
 * Runs the steps, one per node, and stops at the first error. The remaining steps are sorted again each time, since
 * their order depends on which node leads, and that may have changed. Never begins a step that would cost the managers
 * their quorum. That check is skipped for a step that an earlier, interrupted command has already begun (`isBegun`).
 */
export async function runRollingSteps<T extends RollingStep>(
  context: RollingContext,
  steps: readonly T[],
  createRunner: (step: T, later: readonly T[]) => RollingStepRunner,
): Promise<void> {
  let remaining = steps;
  for (let [next] = remaining; next; [next] = remaining) {
    const view = await fetchViewWithRetry(context);
    if (!view) throw createRunner(next, remaining.slice(1)).createRefusalError('no manager answers');
    const [step = next, ...later] = sortSteps(remaining, view);
    const runner = createRunner(step, later);
    const obstacle = step.isBegun ? undefined : findQuorumObstacle(view, step.node);
    if (obstacle !== undefined) throw runner.createRefusalError(obstacle);
    await runner.run(view);
    remaining = later;
  }
}

/** Retries for long enough to outlast a leader election. Returns undefined if no manager responds. */
export async function fetchViewWithRetry({ clock, fetchView }: RollingContext): Promise<SwarmView | undefined> {
  let fetched: SwarmView | undefined;
  await pollUntilHealthy(clock, async () => void (fetched = await fetchView()), { timeout: ELECTION_WAIT_MS });
  return fetched;
}

/** Returns the message of a SwarmError, and rethrows any other error. */
export function getExpectedErrorMessage(error: unknown): string {
  if (error instanceof SwarmError) return getErrorMessage(error);
  throw error;
}
