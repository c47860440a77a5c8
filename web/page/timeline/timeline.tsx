/**
 * The Timeline view: changes, failures and resource usage on one time axis, and the same events as a list below. Each
 * kind of event has a row (a lane) on the axis, in which the events appear as marks. `subject` filters them by the name
 * of a service, stack or node. If there were too many events, those before `cutAt` were left out.
 */
import { DAY } from '../../../lib/clock.js';
import './timeline.css';
import { useMemo } from 'preact/hooks';
import type { TimelineEntryKind } from '../../../model/timeline/kinds.js';
import { getQueryParam, setQueryParams } from '../router.js';
import {
  InvalidRangeNotice,
  RangeControls,
  getRangeFromUrl,
  formatAxisRange,
  AxisTicks,
  useTimeAxis,
  type TimeAxis,
} from '../charts/axis.js';
import { ChartView } from '../charts/chart.js';
import { buildMarks, listStartMarks, type TimelineMark } from '../charts/marks.js';
import { RANGE_PRESETS, type RangeParams } from '../charts/period.js';
import { useCharts } from '../charts/use-charts.js';
import { now } from '../link/time.js';
import { useTimeline, type TimelineData } from '../story/use-timeline.js';
import { SegmentedControl } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { WithResponse, ErrorState } from '../ui/states.js';
import { CopyableCommand } from '../ui/text.js';
import { TimelineSelection } from './timeline-selection.js';
import { EventsByDay } from './days.js';
import { LANES, TimelineLanes } from './lanes.js';
import { SubjectField } from './subject.js';

/** The same default as in `swarm timeline`. */
const DEFAULT_RANGE: RangeParams = { since: '24h', until: '' };
const EVENTS_MAX = 1_000;
const CHART_OPTIONS = [
  ['', 'Requests'],
  ['resources', 'CPU and memory'],
] as const;

export function TimelineView() {
  const subject = getQueryParam('subject');
  const [kind = ''] = LANES.find(([laneKind]) => laneKind === getQueryParam('kind')) ?? [];
  const urlRange = getRangeFromUrl();
  const timeline = useTimeline({ subject, kind, ...(urlRange ?? DEFAULT_RANGE), most: EVENTS_MAX });
  const axis = useTimeAxis(urlRange ?? fitRangeToEvents(timeline.data));
  const selection = useMemo(() => new TimelineSelection(), []);
  const marks = useMemo(() => buildMarks(timeline.data?.events ?? []), [timeline.data]);
  const isRangeKnown = Boolean(urlRange ?? timeline.data ?? timeline.failure);
  return (
    <View title="Timeline" subtitle={formatAxisRange(axis)} actions={<RangeControls axis={axis} />}>
      <InvalidRangeNotice />
      <div class="row timeline-filters">
        <SubjectField subject={subject} />
        <SegmentedControl<TimelineEntryKind | ''>
          label="Kind"
          value={kind}
          options={[['', 'All'], ...LANES]}
          onChange={(next) => setQueryParams({ kind: next })}
        />
      </div>
      <TimelineLanes axis={axis} marks={marks} kind={kind} cutAt={timeline.data?.cutAt ?? null} selection={selection} />
      <UsageCharts axis={axis} subject={subject} marks={marks} isRangeKnown={isRangeKnown} />
      <div aria-busy={timeline.isStale}>
        <Card isFlush>
          <WithResponse response={timeline} lines={8}>
            {(data) => <EventsByDay timeline={data} axis={axis} subject={subject} kind={kind} selection={selection} />}
          </WithResponse>
        </Card>
      </div>
      {timeline.data && <CopyableCommand text={timeline.data.command} />}
    </View>
  );
}

/**
 * Returns the shortest preset range that holds all events of the last day, so that the events of a new cluster are not
 * squeezed against the right edge. The factor 0.9 leaves a margin at the left.
 */
function fitRangeToEvents(timeline: TimelineData | undefined): RangeParams {
  const age = now.peek() - (timeline?.events.at(-1)?.time ?? 0);
  const [since = DEFAULT_RANGE.since] =
    RANGE_PRESETS.find(([, duration]) => age < 0.9 * duration && duration < DAY) ?? [];
  return { since, until: '' };
}

function UsageCharts({
  axis,
  subject,
  marks,
  isRangeKnown,
}: {
  axis: TimeAxis;
  subject: string;
  marks: TimelineMark[];
  isRangeKnown: boolean;
}) {
  const { chartSet, isBusy, failure } = useCharts(isRangeKnown ? { kind: '', name: subject, ...axis.range } : null);
  const changes = useMemo(() => listStartMarks(marks, 'changes'), [marks]);
  // A secret or a volume has timeline events, but no resource usage.
  if (failure?.code === 'NOT_FOUND') return null;
  const requestCharts = chartSet.charts.filter(({ unit }) => unit === 'requests/s');
  /** "" selects the request charts. "resources" selects CPU and memory, which are always the first two charts. */
  const shown = requestCharts.length > 0 && getQueryParam('charts') !== 'resources' ? '' : 'resources';
  return (
    <Card>
      {requestCharts.length > 0 && (
        <div class="timeline-chart-choice">
          <SegmentedControl
            label="Charts"
            value={shown}
            options={CHART_OPTIONS}
            onChange={(charts) => setQueryParams({ charts })}
          />
        </div>
      )}
      {failure ? (
        <ErrorState failure={failure} />
      ) : (
        <div class="charts timeline-charts" aria-busy={isBusy}>
          {(shown === '' ? requestCharts : chartSet.charts.slice(0, 2)).map((chart) => (
            <ChartView key={chart.title} axis={axis} chartSet={chartSet} chart={chart} marks={changes} />
          ))}
          <AxisTicks axis={axis} />
        </div>
      )}
    </Card>
  );
}
