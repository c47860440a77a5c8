/** The notice that a node is paused or drained, with the progress of the drain. */
import type { DrainProgress } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { formatTaskName, tasks } from '../link/cluster.js';
import { buildTaskUrl } from '../map/task-details.js';
import { Notice } from '../ui/status.js';
import { RelativeTime } from '../ui/text.js';
import { formatCount } from '../ui/format.js';

const TASKS_MAX = 8;

/** `drain.left` lists the tasks that are still on the node. */
export function AvailabilityNotice({ node, drain }: { node: NodeSummary; drain: DrainProgress | null | undefined }) {
  if (node.availability === 'pause')
    return <Notice tone="idle">It is paused: its tasks stay, and it gets no new ones.</Notice>;
  if (!drain) return null;
  const { left, deadline } = drain;
  if (left.length === 0)
    return <Notice tone="idle">It is drained: no task is left, and it gets none until it is activated.</Notice>;
  // The node's last report still lists tasks, but their replacements do not wait for a node that is down.
  if (!node.isUp) return <Notice tone="idle">It is drained, and down.</Notice>;
  // Tasks without a reason are still waiting for their turn, and come last.
  const shown = left.toSorted((a, b) => Number(a.reason === '') - Number(b.reason === '')).slice(0, TASKS_MAX);
  return (
    <Notice tone="busy">
      <p role="status">
        <strong>It is being drained: {formatCount(left.length, 'task')} left.</strong>
      </p>
      {deadline && (
        <p>
          Deadline for tasks that cannot run elsewhere: <RelativeTime time={deadline} />.
        </p>
      )}
      <ul class="node-drain">
        {shown.map(({ taskId, reason }) => {
          const task = tasks.get(taskId);
          return (
            task && (
              <li key={taskId}>
                <a class="name" href={buildTaskUrl(taskId)}>
                  {formatTaskName(task)}
                </a>
                <span>{reason || 'waits for its turn'}</span>
              </li>
            )
          );
        })}
      </ul>
      {left.length > shown.length && <p>and {left.length - shown.length} more</p>}
    </Notice>
  );
}
