/**
 * Shows the tasks of a node on the cluster map as a grid of cells, one small square for each task. The grid works only
 * with a pointer: keyboard and screen reader users have the map's table view.
 */
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { navigate } from '../router.js';
import { formatTaskName, services, tasks as allTasks } from '../link/cluster.js';
import { formatPhaseCounts } from '../ui/cells.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { StatusBadge } from '../ui/status.js';
import { buildCellPaths, CELL_PITCH } from './cell-paths.js';
import { isDimmed, setHoverTarget } from './highlight.js';
import { sortTasks } from './service-order.js';
import { buildTaskUrl } from './task-details.js';

/** A task's cell, with its position in the window. */
interface CellPosition {
  task: TaskSummary;
  left: number;
  top: number;
  size: number;
}

const hoveredCell = signal<CellPosition | undefined>(undefined);

export function CellGrid({ tasks, columns }: { tasks: readonly TaskSummary[]; columns: number }) {
  if (tasks.length === 0) return <p class="map-none">No tasks</p>;
  const shown = sortTasks(tasks);
  const findCellAtPointer = ({
    currentTarget,
    clientX,
    clientY,
  }: MouseEvent & { currentTarget: Element }): CellPosition | undefined => {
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
      viewBox={`0 0 ${columns * CELL_PITCH} ${Math.ceil(shown.length / columns) * CELL_PITCH}`}
      role="img"
      aria-label={formatPhaseCounts(tasks)}
      onPointerMove={(event) => setHoveredCell(findCellAtPointer(event))}
      onPointerLeave={() => setHoveredCell()}
      onClick={(event) => {
        const cell = findCellAtPointer(event);
        if (cell) navigate(buildTaskUrl(cell.task.id));
        setHoveredCell();
      }}
    >
      {buildCellPaths(shown, columns, ({ serviceId }) => isDimmed(serviceId)).map((path) => (
        <path
          key={path.key}
          d={path.outline}
          data-tone={TASK_PHASE_STATUSES[path.phase].tone}
          data-version={path.version}
          data-dimmed={path.isDimmed || undefined}
        />
      ))}
    </svg>
  );
}

function setHoveredCell(cell?: CellPosition): void {
  if (cell?.task.id === hoveredCell.peek()?.task.id) return;
  const service = cell && services.get(cell.task.serviceId);
  hoveredCell.value = cell;
  setHoverTarget(service && { service: service.name });
}

/** Outlines the cell under the pointer, and shows the name and state of its task. */
export function CellTooltip() {
  useEffect(() => setHoveredCell, []);
  const task = hoveredCell.value && allTasks.get(hoveredCell.value.task.id);
  if (!hoveredCell.value || !task) return null;
  const { left, top, size } = hoveredCell.value;
  return (
    <div class="map-spot" aria-hidden style={{ left: `${left}px`, top: `${top}px`, width: `${size}px` }}>
      <div class="map-tip" data-side={left < innerWidth / 2 ? 'right' : 'left'}>
        <span class="name clip">{formatTaskName(task)}</span>
        <StatusBadge {...TASK_PHASE_STATUSES[task.phase]} />
        {task.why && <span class="soft">{task.why}</span>}
      </div>
    </div>
  );
}
