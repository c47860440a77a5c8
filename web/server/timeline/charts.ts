/**
 * Builds the web UI's charts from the resource usage history. The history has a `series` for each service, stack or
 * node, with a line of samples for each `measure`, such as CPU or memory.
 */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import type { StoredMeasure, UsageLine, UsageSeries } from '../../../model/usage/history.js';
import type { UsageChart, UsageChartSet, ChartsRequest, ChartLine, ChartValues } from '../../protocol/timeline.js';
import type { WebUiCallContext } from '../context.js';
import { parseTimeField } from './read-timeline.js';

/** Enough for a day in steps of five minutes. */
const POINTS_PER_LINE = 300;
const TOP_SERVICES_MAX = 5;

/**
 * `names` selects the measures that the chart shows, and gives the label of each line. The label is "" in a chart with
 * a single line.
 */
type ChartDefinition = Pick<UsageChart, 'title' | 'unit'> & { names: Partial<Record<StoredMeasure, string>> };

const BASE_CHARTS = [
  { title: 'CPU', unit: 'cpus', measure: 'cpu' },
  { title: 'Memory', unit: 'bytes', measure: 'memory' },
] as const;
const REQUEST_CHARTS = [
  { title: 'Requests', unit: 'requests/s', measure: 'requests' },
  { title: 'Errors', unit: 'requests/s', measure: 'errors' },
] as const;
const COMPARISON_CHARTS = [...BASE_CHARTS, ...REQUEST_CHARTS];
const OPTIONAL_CHARTS: readonly ChartDefinition[] = [
  ...REQUEST_CHARTS.map(({ measure, ...chart }) => ({ ...chart, names: { [measure]: '' } })),
  { title: 'Latency', unit: 'seconds', names: { latency: '' } },
  { title: 'Network', unit: 'bytes/s', names: { received: 'in', sent: 'out' } },
  { title: 'Disk', unit: 'bytes/s', names: { read: 'reads', written: 'writes' } },
  { title: 'Fullest disk', unit: 'bytes', names: { disk: '' } },
];

/** Without a `name`, the charts compare the services with the highest usage. */
export async function fetchCharts(
  request: ChartsRequest,
  { cluster, call, clock }: WebUiCallContext,
): Promise<UsageChartSet> {
  const isClusterWide = request.name === '';
  const { start, step_seconds, series } = await cluster.getUsage(
    {
      ref: request.name,
      kind: isClusterWide ? 'service' : request.kind,
      since: parseTimeField('since', request.since, clock) || formatRfc3339(0),
      until: parseTimeField('until', request.until, clock),
      points: POINTS_PER_LINE,
      measures: isClusterWide ? COMPARISON_CHARTS.map(({ measure }) => measure) : [],
    },
    call,
  );
  return {
    start: parseTime(start),
    step: step_seconds * 1000,
    charts: isClusterWide ? buildTopServiceCharts(series) : buildObjectCharts(series[0]),
  };
}

function buildObjectCharts(series: UsageSeries | undefined): UsageChart[] {
  const buildChart = ({ names, ...chart }: ChartDefinition): UsageChart => {
    const lines = series?.lines.filter(({ measure }) => Object.hasOwn(names, measure)) ?? [];
    const limits = lines[0]?.limits ?? [];
    return {
      ...chart,
      lines: lines.map((line) => ({
        ...toChartLine(names[line.measure as StoredMeasure] ?? '', line),
        peaks: lines.length === 1 ? toChartValues(line.peaks) : [],
      })),
      ...(limits.length > 0 && {
        limit: { name: series?.kind === 'node' ? 'total' : 'limit', values: toChartValues(limits) },
      }),
    };
  };
  return [
    ...BASE_CHARTS.map(({ measure, ...chart }) => buildChart({ ...chart, names: { [measure]: '' } })),
    ...OPTIONAL_CHARTS.map(buildChart).filter(({ lines }) => lines.length > 0),
  ];
}

/**
 * Ranks the services by their total usage over the whole range, so that a job that ran for a minute does not displace
 * the others.
 */
function buildTopServiceCharts(allSeries: readonly UsageSeries[]): UsageChart[] {
  const charts = COMPARISON_CHARTS.map(({ measure, ...chart }) => ({
    ...chart,
    title: `Most ${measure === 'cpu' ? chart.title : measure}`,
    lines: allSeries
      .flatMap(({ name, lines }) =>
        lines
          .filter((line) => line.measure === measure)
          .map((line) => ({ name, line, used: line.means.reduce((sum, mean) => sum + (mean || 0), 0) })),
      )
      .sort((a, b) => b.used - a.used)
      .slice(0, TOP_SERVICES_MAX)
      .map(({ name, line }) => toChartLine(name, line)),
  }));
  return charts.filter(({ lines }, index) => index < BASE_CHARTS.length || lines.length > 0);
}

const toChartLine = (name: string, { means, mean, peak }: UsageLine): ChartLine => ({
  name,
  means: toChartValues(means),
  peaks: [],
  mean,
  peak,
});

/** Rounds to four significant digits, since the history is not more precise. */
const toChartValues = (values: readonly number[]): ChartValues =>
  values.map((value) => (Number.isNaN(value) ? null : Number(value.toPrecision(4))));
