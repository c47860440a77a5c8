import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node } from '../../proto/types.js';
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
export function findBlockedDrain(node: Node, { view }: HealthContext): HealthFinding | undefined {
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
      advice: adviseOnBlockedDrain(shellQuote(name)),
    };
  }
  return undefined;
}
