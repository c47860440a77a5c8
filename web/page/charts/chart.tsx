/**
 * One resource usage chart on a time axis, with a legend that shows the values at the cursor. Events from the cluster's
 * history, such as deploys, appear on it as marks. Marks that would overlap are merged into a `MarkGroup`.
 */
import './chart.css';
import { useSignal } from '@preact/signals';
import type { TargetedKeyboardEvent } from 'preact';
import type { Millis } from '../../../lib/clock.js';
import type { UsageChart, UsageChartSet, ChartValues } from '../../protocol/timeline.js';
import { formatClockMinutes, formatPeriod } from '../story/times.js';
import { toCssPercent, AxisTrack, useWidth, type TimeAxis } from './axis.js';
import { MarkTip } from './mark-tip.js';
import { groupOverlappingMarks, findMarkGroupAtPointer, type MarkGroup, type TimelineMark } from './marks.js';
import { toFraction } from './period.js';
import { Plot } from './plot.js';
import { formatAmount, describeChart } from './scale.js';

interface ChartProps {
  axis: TimeAxis;
  /** All charts of the response. They share their start time and step. */
  chartSet: UsageChartSet;
  chart: UsageChart;
  marks: readonly TimelineMark[];
}

/** Ordered so that consecutive colours differ most. */
const SERIES_COLOURS = [1, 4, 2, 5, 6, 3].map((number) => `series-${number}`);
/**
 * The newest data point lags by at most this long. An older point is not shown as the value at the end of the range.
 */
const DATA_DELAY_MAX_MS: Millis = 180_000;

/** Gives a service the same colour in all charts, as long as there are enough colours. */
function assignColours({ charts }: UsageChartSet, { lines }: UsageChart): string[] {
  const firstChartNames = charts[0]?.lines.map(({ name }) => name) ?? [];
  const reusedIndexes = lines.map(({ name }) => firstChartNames.indexOf(name));
  const freeIndexes = [...SERIES_COLOURS.keys()].filter((colour) => !reusedIndexes.includes(colour));
  return reusedIndexes.map((colour) => SERIES_COLOURS[colour >= 0 ? colour : (freeIndexes.shift() ?? 0)] ?? 'series-1');
}

export function ChartView({ axis, chartSet, chart, marks }: ChartProps) {
  const { period } = axis;
  const [element, width] = useWidth();
  const colours = assignColours(chartSet, chart);
  // Each point is drawn in the middle of its step. The last step may not have ended yet.
  const times = (chart.lines[0]?.means ?? []).map((_, index) => {
    const stepStart = chartSet.start + index * chartSet.step;
    return Math.max(stepStart, Math.min(period.to, stepStart + chartSet.step / 2));
  });
  return (
    <figure class="chart">
      <Legend axis={axis} chartSet={chartSet} chart={chart} colours={colours} />
      <div ref={element} class="chart-area">
        <Plot chart={chart} times={times} colours={colours} period={period} />
        <ChartOverlay
          axis={axis}
          chartSet={chartSet}
          chart={chart}
          clusters={groupOverlappingMarks(marks, period, width)}
        />
      </div>
    </figure>
  );
}

const computePointIndex = ({ start, step }: UsageChartSet, at: Millis): number => Math.floor((at - start) / step);

/** Returns the formatted time and values at the cursor, or at the end of the range if there is no cursor. The peak is then that of the whole range. */
function readValuesAtCursor({ cursor, period }: TimeAxis, chartSet: UsageChartSet, { unit, lines, limit }: UsageChart) {
  const at = cursor.value;
  const lastMeasured = Math.max(...lines.map(({ means }) => means.findLastIndex((value) => value !== null)));
  const index =
    at === undefined
      ? Math.max(lastMeasured, computePointIndex(chartSet, period.to - DATA_DELAY_MAX_MS) - 1)
      : computePointIndex(chartSet, at);
  const formatPoint = (values: ChartValues = []): string =>
    typeof values[index] === 'number' ? formatAmount(unit, values[index]) : '';
  const stepStart = chartSet.start + index * chartSet.step;
  return {
    time:
      at === undefined
        ? ''
        : formatPeriod(stepStart, chartSet.step > 60_000 ? stepStart + chartSet.step : stepStart, formatClockMinutes),
    means: lines.map(({ name, means }) => ({ name, text: formatPoint(means) })),
    peak: at === undefined && lines[0] ? formatAmount(unit, lines[0].peak) : formatPoint(lines[0]?.peaks),
    limit: formatPoint(limit?.values),
  };
}

function Legend({ axis, chartSet, chart, colours }: Omit<ChartProps, 'marks'> & { colours: string[] }) {
  const { time, means, peak, limit } = readValuesAtCursor(axis, chartSet, chart);
  return (
    <figcaption class="chart-values">
      <strong title={chart.unit === 'cpus' ? '100% is one CPU' : undefined}>{chart.title}</strong>
      {!time && means.some(({ name }) => name) && <span>latest:</span>}
      {means.map(({ name, text }, index) => (
        <span key={name} style={{ '--line-colour': `var(--${colours[index]})` }}>
          <i class="chart-key" />
          <span class="clip">{name || (time ? 'mean' : 'latest')}</span>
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
function ChartOverlay({ axis, chartSet, chart, clusters }: Omit<ChartProps, 'marks'> & { clusters: MarkGroup[] }) {
  const { period, cursor } = axis;
  /** Undefined while the user does not point at the chart. Otherwise has the marks under the pointer, if any. */
  const hovered = useSignal<{ cluster: MarkGroup | undefined } | undefined>(undefined);
  const { time, means } = readValuesAtCursor(axis, chartSet, chart);
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLDivElement>): void => {
    const at = cursor.value ?? period.to;
    const targets = {
      ArrowLeft: at - chartSet.step,
      ArrowRight: at + chartSet.step,
      Home: period.from,
      End: period.to,
    };
    if (!Object.hasOwn(targets, event.key) || event.altKey) return;
    event.preventDefault();
    cursor.value = Math.min(period.to, Math.max(period.from, targets[event.key as keyof typeof targets]));
    hovered.value = { cluster: undefined };
  };
  const hoveredMarks = hovered.value?.cluster;
  const fraction = toFraction(period, cursor.value ?? period.to);
  return (
    <AxisTrack
      axis={axis}
      role="slider"
      tabIndex={0}
      aria-label={describeChart(chart)}
      aria-valuenow={Math.round(100 * fraction)}
      aria-valuetext={[time || 'latest', ...means.map(({ name, text }) => `${name} ${text || 'not measured'}`)].join(
        ', ',
      )}
      onKeyDown={onKeyDown}
      onPoint={(position) => (hovered.value = position && { cluster: findMarkGroupAtPointer(clusters, position) })}
    >
      {clusters.map((markGroup) => (
        <i
          key={markGroup.marks[0].id}
          class="chart-mark"
          data-pointed={markGroup.from === hoveredMarks?.from}
          style={{ left: toCssPercent(toFraction(period, markGroup.from)) }}
        />
      ))}
      {chart.lines.length === 0 && <span class="chart-nothing soft small">Not measured</span>}
      {hoveredMarks && <MarkTip axis={axis} cluster={hoveredMarks} />}
      {hovered.value && !hoveredMarks && (
        <span class="chart-time" style={{ left: toCssPercent(fraction), translate: `-${toCssPercent(fraction)}` }}>
          {time}
        </span>
      )}
    </AxisTrack>
  );
}
