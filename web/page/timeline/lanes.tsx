/**
 * The lanes of the Timeline view (the cluster's event history): one row of marks on the time axis for each kind of
 * event. Each mark stands for an event (`happening`), and knows the ids of its `rows` in the event list below. Marks
 * that would overlap are merged into a `MarkGroup`. Keyboard and screen reader users get the same information from that
 * list.
 */
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { TimelineEntryKind } from '../../../model/timeline/kinds.js';
import { computeTrackStyle, AxisTicks, AxisTrack, useWidth, type TimeAxis } from '../charts/axis.js';
import { MarkTip } from '../charts/mark-tip.js';
import { groupOverlappingMarks, findMarkGroupAtPointer, type MarkGroup, type TimelineMark } from '../charts/marks.js';
import type { AxisPeriod } from '../charts/period.js';
import { getEventTone } from '../story/tone.js';
import { compareByUrgency } from '../ui/object-status.js';
import type { StatusTone } from '../ui/tone.js';
import type { TimelineSelection } from './timeline-selection.js';

export const LANES: readonly (readonly [TimelineEntryKind, string])[] = [
  ['changes', 'Changes'],
  ['nodes', 'Nodes'],
  ['tasks', 'Tasks'],
  ['alerts', 'Alerts'],
];

interface LanesProps {
  axis: TimeAxis;
  marks: readonly TimelineMark[];
  kind: TimelineEntryKind | '';
  /** Events before this time were left out, since there were too many. Null if none were. */
  cutAt: Millis | null;
  selection: TimelineSelection;
}

export function TimelineLanes({ axis, marks, kind, cutAt, selection }: LanesProps) {
  const [element, width] = useWidth();
  const { period } = axis;
  /** The times whose events are missing. */
  const gaps: AxisPeriod[] = [
    ...marks.filter(({ event, to }) => event.kind === 'gap' && to >= period.from),
    ...(cutAt === null ? [] : [{ from: period.from, to: cutAt }]),
  ];
  return (
    <div class="card timeline-lanes" aria-hidden>
      <div ref={element}>
        {LANES.map(([laneKind, title]) => (
          <div key={laneKind} class="timeline-lane" data-kind={laneKind} data-off={kind !== '' && kind !== laneKind}>
            <span>{title}</span>
            <Lane axis={axis} kind={laneKind} marks={marks} gaps={gaps} width={width} selection={selection} />
          </div>
        ))}
      </div>
      <AxisTicks axis={axis} />
    </div>
  );
}

/**
 * Returns the colour of a mark. An event whose `edge` is 'begin' starts a condition, such as a node being down, and
 * `to` is Infinity while that condition lasts. Once it has ended, the mark is shown as a warning and never red, even if
 * its node has a new problem.
 */
function getMarkTone({ event, to }: TimelineMark): { tone: StatusTone } {
  return { tone: event.edge?.is === 'begin' && to < Infinity ? 'warn' : getEventTone(event) };
}

type LaneProps = Pick<LanesProps, 'axis' | 'marks' | 'selection'> & {
  kind: TimelineEntryKind;
  gaps: AxisPeriod[];
  width: number;
};

function Lane({ axis, kind, marks, gaps, width, selection }: LaneProps) {
  const { period } = axis;
  const markGroups = useMemo(
    () =>
      groupOverlappingMarks(
        marks.filter(({ event }) => event.kind === kind),
        period,
        width,
      ),
    [marks, period, width],
  );
  const hoveredGroup = useSignal<MarkGroup | undefined>(undefined);
  const setHoveredGroup = (markGroup: MarkGroup | undefined): void => {
    if (markGroup === hoveredGroup.value) return;
    hoveredGroup.value = markGroup;
    selection.hovered.value = markGroup?.marks.flatMap(({ rows }) => rows) ?? [];
  };
  const hoveredRows = new Set(selection.hovered.value);
  return (
    <AxisTrack
      axis={axis}
      onPoint={(position) => setHoveredGroup(position && findMarkGroupAtPointer(markGroups, position))}
      onPick={(position) => {
        const [row] = findMarkGroupAtPointer(markGroups, position)?.marks[0].rows ?? [];
        if (row === undefined) return;
        hoveredGroup.value = undefined;
        selection.reveal(row);
      }}
    >
      {gaps.map((gap, index) => (
        <i key={index} class="timeline-unknown" style={computeTrackStyle(period, gap)} />
      ))}
      {markGroups.map((markGroup) => (
        <i
          key={markGroup.marks[0].id}
          class="timeline-mark"
          data-tone={markGroup.marks.map(getMarkTone).sort(compareByUrgency)[0]?.tone}
          data-many={markGroup.marks.length > 1}
          data-pointed={markGroup.marks.some(({ rows }) => rows.some((id) => hoveredRows.has(id)))}
          style={computeTrackStyle(period, markGroup)}
        />
      ))}
      {hoveredGroup.value && <MarkTip axis={axis} cluster={hoveredGroup.value} />}
    </AxisTrack>
  );
}
