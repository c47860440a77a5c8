import { formatPeriod } from '../story/times.js';
import { EventSummary } from '../story/event-summary.js';
import { AxisTooltip, type TimeAxis } from './axis.js';
import type { MarkGroup } from './marks.js';
import { toFraction } from './period.js';

const SHOWN_EVENTS_MAX = 3;

/**
 * The tooltip for a group (`MarkGroup`) of overlapping markers on a chart's time axis. Each marker stands for an event
 * (`event`) from the swarm's history, such as a deploy, and the tooltip lists these events.
 */
export const MarkTip = ({ axis, cluster: { from, to, marks } }: { axis: TimeAxis; cluster: MarkGroup }) => (
  <AxisTooltip fraction={toFraction(axis.period, axis.cursor.value ?? from)}>
    <span class="soft">{formatPeriod(from, to)}</span>
    {marks.slice(0, SHOWN_EVENTS_MAX).map(({ id, event }) => (
      <span key={id} class="story-line">
        <EventSummary event={event} hasNote />
      </span>
    ))}
    {marks.length > SHOWN_EVENTS_MAX && <span class="soft">and {marks.length - SHOWN_EVENTS_MAX} more</span>}
  </AxisTooltip>
);
