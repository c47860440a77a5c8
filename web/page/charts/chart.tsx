/** One chart on a time axis, with a legend that shows the values at the cursor, and marks for timeline events. */
import './chart.css';
import { useSignal } from '@preact/signals';
import type { TargetedKeyboardEvent } from 'preact';
import type { Millis } from '../../../lib/clock.js';
import type { Chart, Charts, Values } from '../../protocol/timeline.js';
import { minuteText, periodText } from '../story/times.js';
import { percent, Track, useWidth, type Axis } from './axis.js';
import { MarkTip } from './mark-tip.js';
import { clustersOf, nearest, type Cluster, type Mark } from './marks.js';
import { shareOf } from './period.js';
import { Plot } from './plot.js';
import { amountText, summaryOf } from './scale.js';

interface ChartProps {
  axis: Axis;
  /** All charts of the response. They share their start time and step. */
  all: Charts;
  chart: Chart;
  marks: readonly Mark[];
}

/** Ordered so that consecutive colours differ most. */
const COLOURS = [1, 4, 2, 5, 6, 3].map((number) => `series-${number}`);
/**
 * The newest data point lags by at most this long. An older point is not shown as the value at the end of the range.
 */
const LATE: Millis = 180_000;

/** Gives a service the same colour in all charts, as long as there are enough colours. */
function coloursOf({ charts }: Charts, { lines }: Chart): string[] {
  const first = charts[0]?.lines.map(({ name }) => name) ?? [];
  const kept = lines.map(({ name }) => first.indexOf(name));
  const free = [...COLOURS.keys()].filter((colour) => !kept.includes(colour));
  return kept.map((colour) => COLOURS[colour >= 0 ? colour : (free.shift() ?? 0)] ?? 'series-1');
}

export function ChartView({ axis, all, chart, marks }: ChartProps) {
  const { period } = axis;
  const [element, width] = useWidth();
  const colours = coloursOf(all, chart);
  // Each point is drawn in the middle of its step. The last step may not have ended yet.
  const times = (chart.lines[0]?.means ?? []).map((_, index) => {
    const begin = all.start + index * all.step;
    return Math.max(begin, Math.min(period.to, begin + all.step / 2));
  });
  return (
    <figure class="chart">
      <Legend axis={axis} all={all} chart={chart} colours={colours} />
      <div ref={element} class="chart-area">
        <Plot chart={chart} times={times} colours={colours} period={period} />
        <Pointing axis={axis} all={all} chart={chart} clusters={clustersOf(marks, period, width)} />
      </div>
    </figure>
  );
}

const indexAt = ({ start, step }: Charts, at: Millis): number => Math.floor((at - start) / step);

/** Returns the formatted time and values at the cursor, or at the end of the range if there is no cursor. */
function readingOf({ cursor, period }: Axis, all: Charts, { unit, lines, limit }: Chart) {
  const at = cursor.value;
  const last = Math.max(...lines.map(({ means }) => means.findLastIndex((value) => value !== null)));
  const index = at === undefined ? Math.max(last, indexAt(all, period.to - LATE) - 1) : indexAt(all, at);
  const text = (values: Values = []): string =>
    typeof values[index] === 'number' ? amountText(unit, values[index]) : '';
  const begin = all.start + index * all.step;
  return {
    time: at === undefined ? '' : periodText(begin, all.step > 60_000 ? begin + all.step : begin, minuteText),
    means: lines.map(({ name, means }) => ({ name, text: text(means) })),
    peak: text(lines[0]?.peaks),
    limit: text(limit?.values),
  };
}

function Legend({ axis, all, chart, colours }: Omit<ChartProps, 'marks'> & { colours: string[] }) {
  const { means, peak, limit } = readingOf(axis, all, chart);
  return (
    <figcaption class="chart-values">
      <strong title={chart.unit === 'cpus' ? '100% is one CPU' : undefined}>{chart.title}</strong>
      {means.map(({ name, text }, index) => (
        <span key={name} style={{ '--line-colour': `var(--${colours[index]})` }}>
          <i class="chart-key" />
          <span class="clip">{name || 'mean'}</span>
          <b>{text || '–'}</b>
        </span>
      ))}
      {chart.lines[0]?.peaks.length ? (
        <span>
          <i class="chart-key peak" />
          peak <b>{peak || '–'}</b>
        </span>
      ) : null}
      {chart.limit && (
        <span>
          <i class="chart-key limit" />
          {chart.limit.name} <b>{limit || '–'}</b>
        </span>
      )}
    </figcaption>
  );
}

/**
 * Handles pointer and keyboard input. For keyboards and screen readers, the overlay is a slider whose value is the
 * cursor.
 */
function Pointing({ axis, all, chart, clusters }: Omit<ChartProps, 'marks'> & { clusters: Cluster[] }) {
  const { period, cursor } = axis;
  const pointed = useSignal<{ cluster: Cluster | undefined } | undefined>(undefined);
  const { time, means } = readingOf(axis, all, chart);
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLDivElement>): void => {
    const at = cursor.value ?? period.to;
    const targets = { ArrowLeft: at - all.step, ArrowRight: at + all.step, Home: period.from, End: period.to };
    if (!Object.hasOwn(targets, event.key) || event.altKey) return;
    event.preventDefault();
    cursor.value = Math.min(period.to, Math.max(period.from, targets[event.key as keyof typeof targets]));
    pointed.value = { cluster: undefined };
  };
  const cluster = pointed.value?.cluster;
  const share = shareOf(period, cursor.value ?? period.to);
  return (
    <Track
      axis={axis}
      role="slider"
      tabIndex={0}
      aria-label={summaryOf(chart)}
      aria-valuenow={Math.round(100 * share)}
      aria-valuetext={[time || 'latest', ...means.map(({ name, text }) => `${name} ${text || 'not measured'}`)].join(
        ', ',
      )}
      onKeyDown={onKeyDown}
      onPoint={(place) => (pointed.value = place && { cluster: nearest(clusters, place) })}
    >
      {clusters.map((each) => (
        <i
          key={each.marks[0].id}
          class="chart-mark"
          data-pointed={each.from === cluster?.from}
          style={{ left: percent(shareOf(period, each.from)) }}
        />
      ))}
      {chart.lines.length === 0 && <span class="chart-nothing soft small">Not measured</span>}
      {cluster && <MarkTip axis={axis} cluster={cluster} />}
      {pointed.value && !cluster && (
        <span class="chart-time" style={{ left: percent(share), translate: `-${percent(share)}` }}>
          {time}
        </span>
      )}
    </Track>
  );
}
