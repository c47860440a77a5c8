import { periodText } from '../story/times.js';
import { Told } from '../story/told.js';
import { Tip } from './axis.js';
import type { Cluster } from './marks.js';
import { shareOf, type Period } from './period.js';

const SHOWN_MAX = 3;

export const MarkTip = ({ period, cluster: { from, to, marks } }: { period: Period; cluster: Cluster }) => (
  <Tip share={shareOf(period, (from + to) / 2)}>
    <span class="soft">{periodText(from, to)}</span>
    {marks.slice(0, SHOWN_MAX).map(({ id, happening }) => (
      <span key={id} class="story-line">
        <Told happening={happening} hasNote />
      </span>
    ))}
    {marks.length > SHOWN_MAX && <span class="soft">and {marks.length - SHOWN_MAX} more</span>}
  </Tip>
);
