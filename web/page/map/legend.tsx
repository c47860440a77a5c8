import type { Phase } from '../../protocol/picture.js';
import { Cell } from '../ui/cells.js';
import { PHASES } from '../ui/standing.js';
import { Meter } from '../ui/status.js';
import { VERSIONS } from './task-details.js';

export const Legend = () => (
  <ul class="map-legend" aria-label="Legend">
    {(Object.keys(PHASES) as Phase[]).map((phase) => (
      <li key={phase}>
        <Cell phase={phase} />
        {PHASES[phase].word}
      </li>
    ))}
    {(['old', 'canary'] as const).map((version) => (
      <li key={version}>
        <Cell phase="running" version={version} />
        {VERSIONS[version]}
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
