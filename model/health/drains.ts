import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node } from '../../proto/types.js';
import { drainAdvice, isReplacedByDrain, obstacleTo } from '../convergence/drain-obstacles.js';
import { leftOn } from '../convergence/drain.js';
import { nodeName } from '../node/name.js';
import { taskName } from '../task/name.js';
import { isWanted } from '../task/state.js';
import { isBeingMoved } from '../volume/activity.js';
import { volumesUsedBy } from '../volume/binding.js';
import type { Facts, Finding } from './problem.js';

/**
 * The health rule for a drain that cannot finish. Nothing is down yet, but a user may assume that the node is empty,
 * and a task that exits there is not restarted.
 */
export function drainBlocked(node: Node, { view }: Facts): Finding | undefined {
  if (node.spec.availability !== 'drain' || node.status.state === 'down') return undefined;
  const [name, nodes] = [nodeName(node), [...view.nodes.values()]];
  for (const task of leftOn(node.id, [...view.tasks.byNode(node.id)])) {
    if (!isWanted(task) || !isReplacedByDrain(task)) continue;
    if (volumesUsedBy(task, view).some(isBeingMoved)) continue;
    const obstacle = obstacleTo(task, [...view.tasks.byService(task.service_id)], nodes);
    if (!obstacle) continue;
    const title = `node ${name} cannot be drained`;
    const until = node.spec.drain_deadline && ` until ${node.spec.drain_deadline}`;
    return {
      title,
      text: `${title}: ${taskName(task)} stays there${until}, since ${obstacle.text}`,
      since: parseTime(obstacle.task.updated_at),
      advice: drainAdvice(shellQuote(name)),
    };
  }
  return undefined;
}
