/**
 * Draws a task as a small square. Each phase (the task's state as the web UI shows it, such as running or failed) has
 * its own shape as well as a colour. `version` says which version of its service the task runs.
 */
import './cells.css';
import type { TaskSummary } from '../../protocol/picture.js';
import { compareByUrgency, TASK_PHASE_STATUSES } from './object-status.js';

export const TaskCell = ({ phase, version = 'current' }: Pick<TaskSummary, 'phase'> & Partial<TaskSummary>) => (
  <i class="cell" data-tone={TASK_PHASE_STATUSES[phase].tone} data-phase={phase} data-version={version} />
);

/** Returns "3 running, 1 failed". */
export function formatPhaseCounts(tasks: readonly TaskSummary[]): string {
  const counts = [...Map.groupBy(tasks, ({ phase }) => phase)];
  return (
    counts.map(([phase, { length }]) => `${length} ${TASK_PHASE_STATUSES[phase].word.toLowerCase()}`).join(', ') ||
    'no tasks'
  );
}

/** If there are more than `maxCells` tasks, shows those that most need attention. */
export function TaskCells({ tasks, maxCells = 24 }: { tasks: readonly TaskSummary[]; maxCells?: number }) {
  const shown = tasks
    .toSorted((a, b) => compareByUrgency(TASK_PHASE_STATUSES[a.phase], TASK_PHASE_STATUSES[b.phase]) || a.slot - b.slot)
    .slice(0, maxCells)
    .sort((a, b) => a.slot - b.slot || a.nodeId.localeCompare(b.nodeId));
  return (
    <span class="cells" role="img" aria-label={formatPhaseCounts(tasks)} title={formatPhaseCounts(tasks)}>
      {shown.map(({ id, phase, version }) => (
        <TaskCell key={id} phase={phase} version={version} />
      ))}
      {tasks.length > maxCells && <span class="soft">+{tasks.length - maxCells}</span>}
    </span>
  );
}
