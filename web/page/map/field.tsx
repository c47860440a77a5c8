/**
 * Shows the tasks of a node as a grid of cells. The grid works only with a pointer: keyboard and screen reader users
 * have the map's table view.
 */
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { go } from '../address.js';
import { nameOfTask, services, tasks as allTasks } from '../link/cluster.js';
import { phasesText } from '../ui/cells.js';
import { PHASES } from '../ui/standing.js';
import { Status } from '../ui/status.js';
import { pathsOf, PITCH } from './field-paths.js';
import { isDimmed, pointAt } from './light.js';
import { inOrder } from './roster.js';
import { addressOfTask } from './task-details.js';

/** A task's cell, with its position in the window. */
interface Spot {
  task: TaskSummary;
  left: number;
  top: number;
  size: number;
}

const pointed = signal<Spot | undefined>(undefined);

export function Field({ tasks, columns }: { tasks: readonly TaskSummary[]; columns: number }) {
  if (tasks.length === 0) return <p class="map-none">No tasks</p>;
  const shown = inOrder(tasks);
  const under = ({ currentTarget, clientX, clientY }: MouseEvent & { currentTarget: Element }): Spot | undefined => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const size = width / columns;
    const [column, row] = [Math.floor((clientX - left) / size), Math.floor((clientY - top) / size)];
    const task = column >= 0 && column < columns ? shown[row * columns + column] : undefined;
    return task && { task, left: left + column * size, top: top + row * size, size };
  };
  return (
    <svg
      class="map-field"
      style={{ '--columns': columns }}
      viewBox={`0 0 ${columns * PITCH} ${Math.ceil(shown.length / columns) * PITCH}`}
      role="img"
      aria-label={phasesText(tasks)}
      onPointerMove={(event) => show(under(event))}
      onPointerLeave={() => show()}
      onClick={(event) => {
        const spot = under(event);
        if (spot) go(addressOfTask(spot.task.id));
        show();
      }}
    >
      {pathsOf(shown, columns, ({ serviceId }) => isDimmed(serviceId)).map((path) => (
        <path
          key={path.key}
          d={path.outline}
          data-tone={PHASES[path.phase].tone}
          data-version={path.version}
          data-dimmed={path.isDimmed || undefined}
        />
      ))}
    </svg>
  );
}

function show(spot?: Spot): void {
  if (spot?.task.id === pointed.peek()?.task.id) return;
  const service = spot && services.get(spot.task.serviceId);
  pointed.value = spot;
  pointAt(service && { service: service.name });
}

/** Outlines the cell under the pointer, and shows the name and state of its task. */
export function FieldTip() {
  useEffect(() => show, []);
  const task = pointed.value && allTasks.get(pointed.value.task.id);
  if (!pointed.value || !task) return null;
  const { left, top, size } = pointed.value;
  return (
    <div class="map-spot" aria-hidden style={{ left: `${left}px`, top: `${top}px`, width: `${size}px` }}>
      <div class="map-tip" data-side={left < innerWidth / 2 ? 'right' : 'left'}>
        <span class="name clip">{nameOfTask(task)}</span>
        <Status {...PHASES[task.phase]} />
        {task.why && <span class="soft">{task.why}</span>}
      </div>
    </div>
  );
}
