import type { TaskDisplayPhase } from '../../protocol/picture.js';
import { TaskCell } from '../ui/cells.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { Meter } from '../ui/status.js';
import { VERSION_LABELS } from './task-details.js';

export const MapLegend = () => (
  <ul class="map-legend" aria-label="Legend">
    {(Object.keys(TASK_PHASE_STATUSES) as TaskDisplayPhase[]).map((phase) => (
      <li key={phase}>
        <TaskCell phase={phase} />
        {TASK_PHASE_STATUSES[phase].word}
      </li>
    ))}
    {(['old', 'canary'] as const).map((version) => (
      <li key={version}>
        <TaskCell phase="running" version={version} />
        {VERSION_LABELS[version]}
      </li>
    ))}
    <li class="push">
      <Meter label="A bar" share={0.6} />
      Used
      <Meter label="A mark on the bar" share={0} mark={0.5} />
      Reserved
    </li>
  </ul>
);
