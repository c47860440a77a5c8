/** The card with the resource usage charts of a service, stack or node. Timeline events are marked on the charts. */
import { useMemo } from 'preact/hooks';
import { useStory } from '../story/use-story.js';
import { Card } from '../ui/layout.js';
import { Failed } from '../ui/states.js';
import { InvalidRange, RangeChoice, rangeInAddress, rangeText, Ticks, useAxis } from './axis.js';
import { ChartView } from './chart.js';
import { marksOf, momentsOf } from './marks.js';
import { useCharts } from './use-charts.js';

const USUAL = { since: '1h', until: '' };
const MARKS_MAX = 200;

export function UsageCard({ kind, name }: { kind: 'service' | 'stack' | 'node'; name: string }) {
  const range = rangeInAddress() ?? USUAL;
  const axis = useAxis(range);
  const { all, isBusy, failure } = useCharts({ kind, name, ...range });
  const marked = kind === 'node' ? 'nodes' : 'changes';
  const { data: story } = useStory({ subject: name, kind: marked, ...range, most: MARKS_MAX });
  const marks = useMemo(() => momentsOf(marksOf(story?.happenings ?? []), marked), [story]);
  const isEmpty = !isBusy && all.charts.every(({ lines }) => lines.length === 0);
  return (
    <Card title="Usage" aside={<RangeChoice axis={axis} />}>
      <div class="column tight">
        <InvalidRange />
        {failure ? (
          <Failed failure={failure} />
        ) : (
          <div class="charts side-by-side" aria-busy={isBusy}>
            {all.charts.map((chart) => (
              <div key={chart.title}>
                <ChartView axis={axis} all={all} chart={chart} marks={marks} />
                <Ticks axis={axis} />
              </div>
            ))}
          </div>
        )}
        <p class="soft small">
          {rangeText(axis)}.{' '}
          {isEmpty && range.until === ''
            ? 'Usage is measured every minute. The first point appears within two minutes.'
            : 'Drag across a chart to zoom.'}
        </p>
      </div>
    </Card>
  );
}
