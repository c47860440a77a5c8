import { periodText } from '../story/times.js';
import { Told } from '../story/told.js';
import { Tip, type Axis } from './axis.js';
import type { Cluster } from './marks.js';
import { shareOf } from './period.js';

const SHOWN_MAX = 3;

/** The tooltip for a cluster of overlapping marks on a time axis. It lists their timeline events. */
export const MarkTip = ({ axis, cluster: { from, to, marks } }: { axis: Axis; cluster: Cluster }) => (
  <Tip share={shareOf(axis.period, axis.cursor.value ?? from)}>
    <span class="soft">{periodText(from, to)}</span>
    {marks.slice(0, SHOWN_MAX).map(({ id, happening }) => (
      <span key={id} class="story-line">
        <Told happening={happening} hasNote />
      </span>
    ))}
    {marks.length > SHOWN_MAX && <span class="soft">and {marks.length - SHOWN_MAX} more</span>}
  </Tip>
);
