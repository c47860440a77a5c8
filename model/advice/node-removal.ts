import { runTrial, type AdvisedCommand, type TrialContext } from './trials.js';

/**
 * Returns the step that removes the nodes, with what that gives up once the commands `before` it have run. `command` is
 * its `swarm node rm`, in quotes.
 */
export function adviseOnNodeRemoval(
  context: TrialContext,
  nodeIds: readonly string[],
  command: string,
  before: readonly AdvisedCommand[] = [],
): string {
  const removals = nodeIds.map((nodeId): AdvisedCommand => ({ kind: 'node rm', nodeId }));
  const { refusal, losses } = runTrial(context, [...before, ...removals]);
  if (refusal !== undefined) return `deal with what rules out the removal (${refusal})`;
  return `use ${command}${losses.length > 0 ? ` (it asks first: ${losses.join('; ')})` : ''}`;
}
