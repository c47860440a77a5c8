/** Builds the web UI's charts from the resource usage history. */
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import type { KeptMeasure, UsageLine, UsageSeries } from '../../../model/usage/history.js';
import type { Chart, Charts, ChartsRequest, Line, Values } from '../../protocol/timeline.js';
import type { Context } from '../context.js';
import { timeOf } from './reading.js';

/** Enough for a day in steps of five minutes. */
const POINTS = 300;
const HEAVIEST_MAX = 5;

/** `names` selects the measures that the chart shows, and gives the label of each line. */
type Plan = Pick<Chart, 'title' | 'unit'> & { names: Partial<Record<KeptMeasure, string>> };

const ALWAYS = [
  { title: 'CPU', unit: 'cpus', measure: 'cpu' },
  { title: 'Memory', unit: 'bytes', measure: 'memory' },
] as const;
const OF_ROUTES = [
  { title: 'Requests', unit: 'requests/s', measure: 'requests' },
  { title: 'Errors', unit: 'requests/s', measure: 'errors' },
] as const;
const COMPARED = [...ALWAYS, ...OF_ROUTES];
const WHERE_MEASURED: readonly Plan[] = [
  ...OF_ROUTES.map(({ measure, ...chart }) => ({ ...chart, names: { [measure]: '' } })),
  { title: 'Latency', unit: 'seconds', names: { latency: '' } },
  { title: 'Network', unit: 'bytes/s', names: { received: 'in', sent: 'out' } },
  { title: 'Disk', unit: 'bytes/s', names: { read: 'reads', written: 'writes' } },
  { title: 'Fullest disk', unit: 'bytes', names: { disk: '' } },
];

export async function chartsOf(request: ChartsRequest, { cluster, call, clock }: Context): Promise<Charts> {
  const isOfAll = request.name === '';
  const { start, step_seconds, series } = await cluster.getUsage(
    {
      ref: request.name,
      kind: isOfAll ? 'service' : request.kind,
      since: timeOf('since', request.since, clock) || rfc3339(0),
      until: timeOf('until', request.until, clock),
      points: POINTS,
      measures: isOfAll ? COMPARED.map(({ measure }) => measure) : [],
    },
    call,
  );
  return { start: parseTime(start), step: step_seconds * 1000, charts: isOfAll ? heaviest(series) : ofOne(series[0]) };
}

function ofOne(series: UsageSeries | undefined): Chart[] {
  const chartOf = ({ names, ...chart }: Plan): Chart => {
    const lines = series?.lines.filter(({ measure }) => Object.hasOwn(names, measure)) ?? [];
    const limits = lines[0]?.limits ?? [];
    return {
      ...chart,
      lines: lines.map((line) => ({
        ...lineOf(names[line.measure as KeptMeasure] ?? '', line),
        peaks: lines.length === 1 ? valuesOf(line.peaks) : [],
      })),
      ...(limits.length > 0 && {
        limit: { name: series?.kind === 'node' ? 'total' : 'limit', values: valuesOf(limits) },
      }),
    };
  };
  return [
    ...ALWAYS.map(({ measure, ...chart }) => chartOf({ ...chart, names: { [measure]: '' } })),
    ...WHERE_MEASURED.map(chartOf).filter(({ lines }) => lines.length > 0),
  ];
}

/**
 * Ranks the services by their total usage over the whole range, so that a job that ran for a minute does not displace
 * the others.
 */
function heaviest(all: readonly UsageSeries[]): Chart[] {
  const charts = COMPARED.map(({ measure, ...chart }) => ({
    ...chart,
    title: `Most ${measure === 'cpu' ? chart.title : measure}`,
    lines: all
      .flatMap(({ name, lines }) =>
        lines
          .filter((line) => line.measure === measure)
          .map((line) => ({ name, line, used: line.means.reduce((sum, mean) => sum + (mean || 0), 0) })),
      )
      .sort((a, b) => b.used - a.used)
      .slice(0, HEAVIEST_MAX)
      .map(({ name, line }) => lineOf(name, line)),
  }));
  return charts.filter(({ lines }, index) => index < ALWAYS.length || lines.length > 0);
}

const lineOf = (name: string, { means, mean, peak }: UsageLine): Line => ({
  name,
  means: valuesOf(means),
  peaks: [],
  mean,
  peak,
});

/** Rounds to four significant digits, since the history is not more precise. */
const valuesOf = (values: readonly number[]): Values =>
  values.map((value) => (Number.isNaN(value) ? null : Number(value.toPrecision(4))));
