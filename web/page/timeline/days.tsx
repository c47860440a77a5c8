/**
 * The event list of the Timeline view (the cluster's event history), grouped by day, the newest first. `subject` and
 * `kind` are the view's filters, or "". Some events before `cutAt` were left out, since there were too many. An event
 * lasts from `time` to `until`.
 */
import { useComputed } from '@preact/signals';
import { History } from 'lucide-preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { DAY } from '../../../lib/clock.js';
import type { TimelineEvent } from '../../protocol/timeline.js';
import type { TimelineEntryKind } from '../../../model/timeline/kinds.js';
import { buildUrlWithParams } from '../router.js';
import type { TimeAxis } from '../charts/axis.js';
import { toRangeParams } from '../charts/period.js';
import { now } from '../link/time.js';
import { EventRow } from '../story/row.js';
import { formatLongDate, formatPeriod, formatClockSeconds } from '../story/times.js';
import type { TimelineData } from '../story/use-timeline.js';
import { Button, LinkButton } from '../ui/button.js';
import { EmptyState } from '../ui/states.js';
import type { TimelineSelection } from './timeline-selection.js';

const PAGE_SIZE = 50;

interface EventsByDayProps {
  timeline: TimelineData;
  /** The time range that the view shows: `period` as absolute times, and `range` as the user has chosen it. */
  axis: TimeAxis;
  subject: string;
  kind: TimelineEntryKind | '';
  /** Which events are hovered or expanded, and which one to scroll to. */
  selection: TimelineSelection;
}

export function EventsByDay({ timeline: { events, cutAt }, axis, subject, kind, selection }: EventsByDayProps) {
  const { period } = axis;
  const [pages, setPages] = useState(1);
  const element = useRef<HTMLDivElement>(null);
  const scrollTarget = selection.scrollTarget.value;
  useEffect(() => {
    if (scrollTarget === undefined) return;
    const row = element.current?.querySelector(`[data-id="${CSS.escape(scrollTarget)}"]`);
    row?.scrollIntoView({ block: 'center' });
    row?.querySelector('button')?.focus({ preventScroll: true });
    selection.scrollTarget.value = undefined;
  }, [scrollTarget]);

  const inRange = events.filter(({ until }) => until >= period.from);
  if (inRange.length === 0) return <NoEvents axis={axis} subject={subject} kind={kind} />;
  // An expanded row stays visible when newer rows push it past the last page.
  const shown = inRange.filter(({ id }, index) => index < pages * PAGE_SIZE || selection.expanded.value.has(id));
  const hiddenCount = inRange.length - shown.length;
  return (
    <div ref={element}>
      {[...Map.groupBy(shown, ({ time }) => new Date(time).setHours(0, 0, 0, 0))].map(([day, dayEvents]) => (
        <section key={day} class="timeline-day">
          <h2>{formatDayHeading(day)}</h2>
          <ul class="story">
            {dayEvents.map((event) => (
              <MemoizedRow key={event.id} event={event} selection={selection} />
            ))}
          </ul>
        </section>
      ))}
      {hiddenCount > 0 && (
        <div class="timeline-more">
          <Button variant="quiet" onClick={() => setPages(pages + 1)}>
            {hiddenCount > PAGE_SIZE ? `Show ${PAGE_SIZE} more of ${hiddenCount}` : `Show ${hiddenCount} more`}
          </Button>
        </div>
      )}
      {cutAt !== null && cutAt > period.from && (
        <div class="timeline-more row soft small">
          This range has too many entries, so some before {formatPeriod(cutAt, cutAt)} are left out.
          <LinkButton href={buildUrlWithParams(toRangeParams({ from: period.from, to: cutAt }, Infinity))}>
            Show that time
          </LinkButton>
        </div>
      )}
    </div>
  );
}

function formatDayHeading(day: number): string {
  const relativeDay = ['Today', 'Yesterday'][Math.round((new Date(now.peek()).setHours(0, 0, 0, 0) - day) / DAY)];
  return relativeDay ? `${relativeDay} · ${formatLongDate(day)}` : formatLongDate(day);
}

/** Re-renders only when this row's own event, expansion or hover state changes. */
function MemoizedRow({ event, selection }: { event: TimelineEvent; selection: TimelineSelection }) {
  const { id, time } = event;
  const isOpen = useComputed(() => selection.expanded.value.has(id)).value;
  const isPointed = useComputed(() => selection.hovered.value.includes(id)).value;
  const setOpen = (isOn: boolean): void => selection.setExpanded(id, isOn);
  const point = (isOn: boolean): void => void (selection.hovered.value = isOn ? [id] : []);
  return useMemo(
    () => <EventRow event={event} time={formatClockSeconds(time)} control={{ isOpen, setOpen, isPointed, point }} />,
    [event, isOpen, isPointed],
  );
}

const NoEvents = ({ axis: { range }, subject, kind }: Pick<EventsByDayProps, 'axis' | 'subject' | 'kind'>) => (
  <EmptyState
    icon={History}
    title={`Nothing ${kind && 'of this kind '}has happened${subject && ` to ${subject}`} in this time`}
  >
    <p>Changes are kept for 90 days, and failures for 14.</p>
    <div class="row">
      {range.since !== '90d' && (
        <LinkButton href={buildUrlWithParams({ since: '90d', until: '' })}>Show 90 days</LinkButton>
      )}
      {(subject || kind) && (
        <LinkButton href={buildUrlWithParams({ subject: '', kind: '' })}>Remove the filters</LinkButton>
      )}
    </div>
  </EmptyState>
);
