import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node } from '../../proto/types.js';
import { runTrial } from '../advice/trials.js';
import { adviseOnBlockedDrain, isReplacedByDrain, findDrainObstacle } from '../convergence/drain-obstacles.js';
import { listRemainingTasks } from '../convergence/drain.js';
import { getNodeName } from '../node/name.js';
import { formatTaskName } from '../task/name.js';
import { isDesiredToRun } from '../task/state.js';
import { isBeingMoved } from '../volume/activity.js';
import { listVolumesUsedByTask } from '../volume/binding.js';
import type { HealthContext, HealthFinding } from './problem.js';

/**
 * The health rule (a check behind `swarm status` and alerts) for a node drain that cannot finish. Nothing is down yet,
 * but a user may assume that the node is empty, and a task that exits there is not restarted. A task whose volume is
 * being moved to another node does not count, since that drain is making progress.
 */
export function findBlockedDrain(node: Node, context: HealthContext): HealthFinding | undefined {
  const { view } = context;
  if (node.spec.availability !== 'drain' || node.status.state === 'down') return undefined;
  const [name, nodes] = [getNodeName(node), [...view.nodes.values()]];
  for (const task of listRemainingTasks(node.id, [...view.tasks.byNode(node.id)])) {
    if (!isDesiredToRun(task) || !isReplacedByDrain(task)) continue;
    if (listVolumesUsedByTask(task, view).some(isBeingMoved)) continue;
    const obstacle = findDrainObstacle(task, [...view.tasks.byService(task.service_id)], nodes);
    if (!obstacle) continue;
    const title = `node ${name} cannot be drained`;
    const until = node.spec.drain_deadline && ` until ${node.spec.drain_deadline}`;
    return {
      title,
      text: `${title}: ${formatTaskName(task)} stays there${until}, since ${obstacle.text}`,
      since: parseTime(obstacle.task.updated_at),
      advice: adviseOnBlockedDrain(shellQuote(name)) + describeForcedDrainLoss(node, context),
    };
  }
  return undefined;
}

/** That command is meant to stop tasks, so a task that would wait is its price, and no obstacle. */
function describeForcedDrainLoss({ id: nodeId }: Node, context: HealthContext): string {
  const tasks = [...context.view.tasks.byNode(nodeId)].filter(
    (task) => isDesiredToRun(task) && isReplacedByDrain(task),
  );
  const services = [...new Set(tasks.map(({ service_name }) => service_name))].sort();
  const { waits } = runTrial(context, [{ kind: 'node update', nodeId, availability: 'drain' }], { services });
  return waits.length > 0 ? `, which leaves no task of ${formatShortList(waits.map(({ service }) => service))}` : '';
}
