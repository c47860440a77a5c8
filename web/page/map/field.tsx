/** The tasks of a node as cells. They are for the pointer: the keyboard and a screen reader have the table. */
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { go } from '../address.js';
import { nameOfTask, services, tasks as allTasks } from '../link/cluster.js';
import { cellAttributes, phasesText } from '../ui/cells.js';
import { PHASES } from '../ui/standing.js';
import { Status } from '../ui/status.js';
import { isDimmed, pointAt } from './light.js';
import { inOrder } from './roster.js';
import { addressOfTask } from './task-details.js';

const tip = signal<{ id: string; cell: DOMRect } | undefined>(undefined);

export function Field({ tasks }: { tasks: readonly TaskSummary[] }) {
  if (tasks.length === 0) return <p class="map-none">No tasks</p>;
  const shown = inOrder(tasks);
  // One listener serves all cells.
  const under = ({ target, currentTarget }: Event & { currentTarget: Element }): TaskSummary | undefined =>
    shown[[...currentTarget.children].indexOf(target as Element)];
  return (
    <div
      class="map-field"
      role="img"
      aria-label={phasesText(tasks)}
      onPointerOver={(event) => show(under(event), event.target as Element)}
      onPointerLeave={() => show()}
      onClick={(event) => {
        const task = under(event);
        if (task) go(addressOfTask(task.id));
      }}
    >
      {shown.map((task) => (
        <i key={task.id} {...cellAttributes(task)} data-dimmed={isDimmed(task.serviceId) || undefined} />
      ))}
    </div>
  );
}

function show(task?: TaskSummary, cell?: Element): void {
  const service = task && services.get(task.serviceId);
  tip.value = task && cell && { id: task.id, cell: cell.getBoundingClientRect() };
  pointAt(service && { service: service.name });
}

/** Names the cell under the pointer. */
export function FieldTip() {
  useEffect(() => show, []);
  const task = tip.value && allTasks.get(tip.value.id);
  if (!tip.value || !task) return null;
  const { top, left, right } = tip.value.cell;
  const side = left < innerWidth / 2 ? { left: `${left - 8}px` } : { right: `${innerWidth - right - 8}px` };
  return (
    <div class="map-tip" aria-hidden style={{ top: `${top}px`, ...side }}>
      <span class="name clip">{nameOfTask(task)}</span>
      <Status {...PHASES[task.phase]} />
      {task.why && <span class="soft">{task.why}</span>}
    </div>
  );
}
