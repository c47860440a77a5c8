/** Draws a task as a small square. Each phase has its own shape as well as a colour. */
import './cells.css';
import { groupBy } from '../../../lib/group-by.js';
import type { TaskSummary } from '../../protocol/picture.js';
import { byUrgency, PHASES } from './standing.js';

export const Cell = ({ phase, version = 'current' }: Pick<TaskSummary, 'phase'> & Partial<TaskSummary>) => (
  <i class="cell" data-tone={PHASES[phase].tone} data-phase={phase} data-version={version} />
);

/** Returns "3 running, 1 failed". */
export function phasesText(tasks: readonly TaskSummary[]): string {
  const counts = [...groupBy(tasks, ({ phase }) => phase)];
  return counts.map(([phase, { length }]) => `${length} ${PHASES[phase].word.toLowerCase()}`).join(', ') || 'no tasks';
}

/** If there are more than `maxCells` tasks, shows those that most need attention. */
export function Cells({ tasks, most = 24 }: { tasks: readonly TaskSummary[]; most?: number }) {
  const shown = tasks
    .toSorted((a, b) => byUrgency(PHASES[a.phase], PHASES[b.phase]) || a.slot - b.slot)
    .slice(0, most)
    .sort((a, b) => a.slot - b.slot || a.nodeId.localeCompare(b.nodeId));
  return (
    <span class="cells" role="img" aria-label={phasesText(tasks)} title={phasesText(tasks)}>
      {shown.map(({ id, phase, version }) => (
        <Cell key={id} phase={phase} version={version} />
      ))}
      {tasks.length > most && <span class="soft">+{tasks.length - most}</span>}
    </span>
  );
}
