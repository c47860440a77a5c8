/**
 * The timeline's lanes: one row of marks on the time axis for each kind of event. Keyboard and screen reader users get
 * the same information from the event list below.
 */
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { Kind } from '../../protocol/timeline.js';
import { placeOf, Ticks, Track, useWidth, type Axis } from '../charts/axis.js';
import { MarkTip } from '../charts/mark-tip.js';
import { clustersOf, nearest, type Cluster, type Mark } from '../charts/marks.js';
import type { Period } from '../charts/period.js';
import { toneOf } from '../story/tone.js';
import { byUrgency } from '../ui/standing.js';
import type { Tone } from '../ui/tone.js';
import type { Attention } from './attention.js';

export const LANES: readonly (readonly [Kind, string])[] = [
  ['changes', 'Changes'],
  ['nodes', 'Nodes'],
  ['tasks', 'Tasks'],
  ['alerts', 'Alerts'],
];

interface LanesProps {
  axis: Axis;
  marks: readonly Mark[];
  kind: Kind | '';
  /** Events before this time were left out, since there were too many. Null if none were. */
  cutAt: Millis | null;
  attention: Attention;
}

export function Lanes({ axis, marks, kind, cutAt, attention }: LanesProps) {
  const [element, width] = useWidth();
  const { period } = axis;
  const unknown: Period[] = [
    ...marks.filter(({ happening, to }) => happening.kind === 'gap' && to >= period.from),
    ...(cutAt === null ? [] : [{ from: period.from, to: cutAt }]),
  ];
  return (
    <div class="card timeline-lanes" aria-hidden>
      <div ref={element}>
        {LANES.map(([each, title]) => (
          <div key={each} class="timeline-lane" data-kind={each} data-off={kind !== '' && kind !== each}>
            <span>{title}</span>
            <Lane axis={axis} kind={each} marks={marks} unknown={unknown} width={width} attention={attention} />
          </div>
        ))}
      </div>
      <Ticks axis={axis} />
    </div>
  );
}

/** A condition that has ended is never red, even if its node has a new problem. */
function lookOf({ happening, to }: Mark): { tone: Tone } {
  return { tone: happening.edge?.is === 'begin' && to < Infinity ? 'warn' : toneOf(happening) };
}

type LaneProps = Pick<LanesProps, 'axis' | 'marks' | 'attention'> & { kind: Kind; unknown: Period[]; width: number };

function Lane({ axis, kind, marks, unknown, width, attention }: LaneProps) {
  const { period } = axis;
  const clusters = useMemo(
    () =>
      clustersOf(
        marks.filter(({ happening }) => happening.kind === kind),
        period,
        width,
      ),
    [marks, period, width],
  );
  const under = useSignal<Cluster | undefined>(undefined);
  const point = (cluster: Cluster | undefined): void => {
    if (cluster === under.value) return;
    under.value = cluster;
    attention.pointed.value = cluster?.marks.flatMap(({ rows }) => rows) ?? [];
  };
  const pointed = new Set(attention.pointed.value);
  return (
    <Track
      axis={axis}
      onPoint={(place) => point(place && nearest(clusters, place))}
      onPick={(place) => {
        const [row] = nearest(clusters, place)?.marks[0].rows ?? [];
        if (row === undefined) return;
        under.value = undefined;
        attention.reveal(row);
      }}
    >
      {unknown.map((stretch, index) => (
        <i key={index} class="timeline-unknown" style={placeOf(period, stretch)} />
      ))}
      {clusters.map((cluster) => (
        <i
          key={cluster.marks[0].id}
          class="timeline-mark"
          data-tone={cluster.marks.map(lookOf).sort(byUrgency)[0]?.tone}
          data-many={cluster.marks.length > 1}
          data-pointed={cluster.marks.some(({ rows }) => rows.some((id) => pointed.has(id)))}
          style={placeOf(period, cluster)}
        />
      ))}
      {under.value && <MarkTip axis={axis} cluster={under.value} />}
    </Track>
  );
}
