import { runTrial, type TrialContext } from './trials.js';

/** Returns the step that removes the nodes, with what that gives up. `command` is its `swarm node rm`, in quotes. */
export function adviseOnNodeRemoval(context: TrialContext, nodeIds: readonly string[], command: string): string {
  const { refusal, losses } = runTrial(
    context,
    nodeIds.map((nodeId) => ({ kind: 'node rm', nodeId })),
  );
  if (refusal !== undefined) return `deal with what rules out the removal (${refusal})`;
  return `use ${command}${losses.length > 0 ? ` (it asks first: ${losses.join('; ')})` : ''}`;
}
