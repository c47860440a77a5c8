/** The Timeline view: changes, failures and resource usage on one time axis, and the same events as a list below. */
import { DAY } from '../../../lib/clock.js';
import './timeline.css';
import { useMemo } from 'preact/hooks';
import type { Kind } from '../../protocol/timeline.js';
import { param, setParams } from '../address.js';
import { InvalidRange, RangeChoice, rangeInAddress, rangeText, Ticks, useAxis, type Axis } from '../charts/axis.js';
import { ChartView } from '../charts/chart.js';
import { marksOf, momentsOf, type Mark } from '../charts/marks.js';
import { SPANS, type Range } from '../charts/period.js';
import { useCharts } from '../charts/use-charts.js';
import { now } from '../link/time.js';
import { useStory, type Story } from '../story/use-story.js';
import { Choice } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { Answered, Failed } from '../ui/states.js';
import { Command } from '../ui/text.js';
import { Attention } from './attention.js';
import { Days } from './days.js';
import { LANES, Lanes } from './lanes.js';
import { SubjectField } from './subject.js';

/** The same default as in `swarm timeline`. */
const USUAL: Range = { since: '24h', until: '' };
const HAPPENINGS_MAX = 1_000;
const CHARTS = [
  ['', 'Requests'],
  ['resources', 'CPU and memory'],
] as const;

export function TimelineView() {
  const subject = param('subject');
  const [kind = ''] = LANES.find(([each]) => each === param('kind')) ?? [];
  const chosen = rangeInAddress();
  const story = useStory({ subject, kind, ...(chosen ?? USUAL), most: HAPPENINGS_MAX });
  const axis = useAxis(chosen ?? fitted(story.data));
  const attention = useMemo(() => new Attention(), []);
  const marks = useMemo(() => marksOf(story.data?.happenings ?? []), [story.data]);
  const isKnown = Boolean(chosen ?? story.data ?? story.failure);
  return (
    <View title="Timeline" about={rangeText(axis)} actions={<RangeChoice axis={axis} />}>
      <InvalidRange />
      <div class="row timeline-filters">
        <SubjectField subject={subject} />
        <Choice<Kind | ''>
          label="Kind"
          value={kind}
          options={[['', 'All'], ...LANES]}
          onChange={(next) => setParams({ kind: next })}
        />
      </div>
      <Lanes axis={axis} marks={marks} kind={kind} cutAt={story.data?.cutAt ?? null} attention={attention} />
      <Load axis={axis} subject={subject} marks={marks} isKnown={isKnown} />
      <div aria-busy={story.isStale}>
        <Card isFlush>
          <Answered answer={story} lines={8}>
            {(data) => <Days story={data} axis={axis} subject={subject} kind={kind} attention={attention} />}
          </Answered>
        </Card>
      </div>
      {story.data && <Command text={story.data.command} />}
    </View>
  );
}

/**
 * Returns the shortest preset range that holds all events of the last day, so that the events of a new cluster are not
 * squeezed against the right edge.
 */
function fitted(story: Story | undefined): Range {
  const age = now.peek() - (story?.happenings.at(-1)?.time ?? 0);
  const [since = USUAL.since] = SPANS.find(([, span]) => age < 0.9 * span && span < DAY) ?? [];
  return { since, until: '' };
}

function Load({ axis, subject, marks, isKnown }: { axis: Axis; subject: string; marks: Mark[]; isKnown: boolean }) {
  const { all, isBusy, failure } = useCharts(isKnown ? { kind: '', name: subject, ...axis.range } : null);
  const changes = useMemo(() => momentsOf(marks, 'changes'), [marks]);
  // A secret or a volume has timeline events, but no resource usage.
  if (failure?.code === 'NOT_FOUND') return null;
  const ofRoutes = all.charts.filter(({ unit }) => unit === 'requests/s');
  const shown = ofRoutes.length > 0 && param('charts') !== 'resources' ? '' : 'resources';
  return (
    <Card>
      {ofRoutes.length > 0 && (
        <div class="timeline-chart-choice">
          <Choice label="Charts" value={shown} options={CHARTS} onChange={(charts) => setParams({ charts })} />
        </div>
      )}
      {failure ? (
        <Failed failure={failure} />
      ) : (
        <div class="charts timeline-charts" aria-busy={isBusy}>
          {(shown === '' ? ofRoutes : all.charts.slice(0, 2)).map((chart) => (
            <ChartView key={chart.title} axis={axis} all={all} chart={chart} marks={changes} />
          ))}
          <Ticks axis={axis} />
        </div>
      )}
    </Card>
  );
}
