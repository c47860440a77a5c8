/**
 * Declarative Prometheus metrics, from which both the scrape response and the reference documentation are generated.
 * Loads prom-client, so only code that `swarmd --metrics` loads may import this file.
 */
import { Histogram, Registry } from 'prom-client';
import { nextTurn, type Millis } from './clock.js';
import { SLICE_ITEMS } from './listing.js';

export const METRICS_CONTENT_TYPE = Registry.PROMETHEUS_CONTENT_TYPE;

export interface Metric {
  name: string;
  type: 'gauge' | 'counter' | 'histogram';
  labels: readonly string[];
  help: string;
}

/** Undefined means unknown: the series is then omitted, and not reported as 0. */
type SampleValue = number | boolean | undefined;
export type MetricSeries<Label extends string> = readonly [labels: Readonly<Record<Label, string>>, value: SampleValue];

/** A metric whose series are read from a source at each scrape. So a series disappears together with its object. */
export interface ScrapedMetric<Source> extends Metric {
  type: 'gauge' | 'counter';
  /** Other events may run while the result is iterated, so the source may change. */
  read: (source: Source) => Iterable<MetricSeries<string>>;
}

const createMetricFactory =
  (type: ScrapedMetric<never>['type']) =>
  <Source, const Label extends string>(
    name: string,
    labels: readonly Label[],
    help: string,
    read: (source: Source) => Iterable<MetricSeries<NoInfer<Label>>>,
  ): ScrapedMetric<Source> => ({ name, type, labels, help, read });

export const defineGauge = createMetricFactory('gauge');
export const defineCounter = createMetricFactory('counter');
/** The series of a metric without labels. */
export const withoutLabels = (value: SampleValue): MetricSeries<never>[] => [[{}, value]];

export interface DurationMetric extends Metric {
  /** Upper bounds, in seconds. */
  buckets: readonly number[];
}
export const defineHistogram = (name: string, help: string, buckets: readonly number[]): DurationMetric => ({
  name,
  type: 'histogram',
  labels: [],
  help,
  buckets,
});

/** Returns one metric in Prometheus's text format. */
export type MetricPrinter = () => Promise<string>;

export class DurationHistogram {
  readonly #registry = new Registry();
  readonly #histogram: Histogram;

  constructor({ name, help, buckets }: DurationMetric) {
    this.#histogram = new Histogram({ name, help, buckets: [...buckets], registers: [this.#registry] });
  }
  /** Never throws. The start or end of a duration may be unknown, or come from clocks that disagree. */
  observe(duration: Millis): void {
    if (Number.isFinite(duration)) this.#histogram.observe(Math.max(0, duration) / 1000);
  }
  readonly print: MetricPrinter = () => this.#registry.metrics();
}

export const createMetricPrinters = <Source>(
  metrics: readonly ScrapedMetric<Source>[],
  source: Source,
): MetricPrinter[] => metrics.map((metric) => () => printMetric(metric, source));

/**
 * Series with the same labels are summed. This does not use prom-client, which would format all series of a metric in
 * one turn of the event loop.
 */
async function printMetric<Source>({ name, type, help, read }: ScrapedMetric<Source>, source: Source): Promise<string> {
  const sums = new Map<string, number>();
  let count = 0;
  for (const [labels, value] of read(source)) {
    if (++count % SLICE_ITEMS === 0) await nextTurn();
    if (value === undefined) continue;
    const series = name + formatLabels(labels);
    sums.set(series, (sums.get(series) ?? 0) + Number(value));
  }
  if (sums.size === 0) return '';
  let text = `# HELP ${name} ${escapeText(help)}\n# TYPE ${name} ${type}\n`;
  for (const [series, sum] of sums) text += `${series} ${sum}\n`;
  return text;
}

const escapeText = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

function formatLabels(labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(
    ([label, value]) => `${label}="${escapeText(value).replaceAll('"', '\\"')}"`,
  );
  return pairs.length > 0 ? `{${pairs.join(',')}}` : '';
}

/** Yields to the event loop before each metric, since raft's heartbeats share the thread. */
export async function renderMetrics(printers: readonly MetricPrinter[]): Promise<string> {
  let text = '';
  for (const printer of printers) {
    await nextTurn();
    text += await printer();
  }
  return text;
}
