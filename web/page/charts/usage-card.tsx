/**
 * The card with the resource usage charts of a service, stack or node. Events from the cluster's history (the
 * timeline), such as deploys, are marked on the charts. For a node, these are events of the kind 'nodes', such as its
 * going down. For a service or stack, they are of the kind 'changes'.
 */
import { useMemo } from 'preact/hooks';
import { useTimeline } from '../story/use-timeline.js';
import { Card } from '../ui/layout.js';
import { ErrorState } from '../ui/states.js';
import { InvalidRangeNotice, RangeControls, getRangeFromUrl, formatAxisRange, AxisTicks, useTimeAxis } from './axis.js';
import { ChartView } from './chart.js';
import { buildMarks, listStartMarks } from './marks.js';
import { useCharts } from './use-charts.js';

/** The last hour. An empty `until` means now. */
const DEFAULT_RANGE = { since: '1h', until: '' };
/** The most events that are fetched to be marked on the charts. */
const MARKS_MAX = 200;

export function UsageCard({ kind, name }: { kind: 'service' | 'stack' | 'node'; name: string }) {
  const range = getRangeFromUrl() ?? DEFAULT_RANGE;
  const axis = useTimeAxis(range);
  const { chartSet, isBusy, failure } = useCharts({ kind, name, ...range });
  const eventKind = kind === 'node' ? 'nodes' : 'changes';
  const { data: timeline } = useTimeline({ subject: name, kind: eventKind, ...range, most: MARKS_MAX });
  const marks = useMemo(() => listStartMarks(buildMarks(timeline?.events ?? []), eventKind), [timeline]);
  const isEmpty = !isBusy && chartSet.charts.every(({ lines }) => lines.length === 0);
  return (
    <Card title="Usage" aside={<RangeControls axis={axis} />}>
      <div class="column tight">
        <InvalidRangeNotice />
        {failure ? (
          <ErrorState failure={failure} />
        ) : (
          <div class="charts side-by-side" aria-busy={isBusy}>
            {chartSet.charts.map((chart) => (
              <div key={chart.title}>
                <ChartView axis={axis} chartSet={chartSet} chart={chart} marks={marks} />
                <AxisTicks axis={axis} />
              </div>
            ))}
          </div>
        )}
        <p class="soft small">
          {formatAxisRange(axis)}.{' '}
          {isEmpty && range.until === ''
            ? 'Usage is measured every minute. The first point appears within two minutes.'
            : 'Drag across a chart to zoom.'}
        </p>
      </div>
    </Card>
  );
}
