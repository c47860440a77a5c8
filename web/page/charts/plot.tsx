/**
 * Draws the lines of a chart with uPlot. The cursor, the event marks and the time labels are drawn by other components,
 * since the view of the event history uses them too.
 */
import 'uplot/dist/uPlot.min.css';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { Millis } from '../../../lib/clock.js';
import type { UsageChart } from '../../protocol/timeline.js';
import { resolveThemeColour, isDark } from '../style/theme.js';
import { useWidth } from './axis.js';
import type { AxisPeriod } from './period.js';
import { formatAmount, computeAxisMax } from './scale.js';

/** In pixels. Must match axis.css and chart.css. */
const Y_AXIS_WIDTH = 60;
const MARGIN = 8;

interface PlotProps {
  chart: UsageChart;
  /** The time of each point. */
  times: Millis[];
  /** The name of a CSS colour variable for each line, such as "series-1". */
  colours: string[];
  period: AxisPeriod;
}

export function Plot({ chart, times, colours, period }: PlotProps) {
  const [element, width] = useWidth();
  const plot = useRef<uPlot | undefined>(undefined);
  const hasPeakBand = chart.lines.some(({ peaks }) => peaks.length > 0);
  const configKey = JSON.stringify([chart.unit, colours, hasPeakBand, isDark.value, width]);
  useLayoutEffect(() => {
    if (!element.current || width === 0) return undefined;
    const size = { width, height: element.current.clientHeight };
    const instance = new uPlot({ ...size, ...buildPlotOptions(chart.unit, colours, hasPeakBand) }, [], element.current);
    plot.current = instance;
    return () => {
      plot.current = undefined;
      instance.destroy();
    };
  }, [configKey]);
  useLayoutEffect(() => {
    const { lines, limit } = chart;
    const nulls = times.map(() => null);
    const peaks = hasPeakBand ? lines[0]?.peaks : nulls;
    plot.current?.batch((instance: uPlot) => {
      instance.setData([times, peaks ?? nulls, limit?.values ?? nulls, ...lines.map(({ means }) => means)], false);
      instance.setScale('x', { min: period.from, max: period.to });
      instance.setScale('y', { min: 0, max: computeAxisMax(chart) });
    });
  }, [configKey, chart, period]);
  return <div ref={element} class="chart-plot" aria-hidden />;
}

const withAlpha = (colourVariable: string, alpha: number): string =>
  resolveThemeColour(colourVariable).replace(')', `, ${alpha})`);

/**
 * Selects the points whose neighbours are both missing, as when a service is one minute old. They have no line, so they
 * are drawn as dots.
 */
const filterIsolatedPoints: uPlot.Series.Points.Filter = ({ data }, index) => {
  const values = [...(data[index] ?? [])];
  const isMissing = (at: number): boolean => typeof values[at] !== 'number';
  return [...values.keys()].filter((at) => !isMissing(at) && isMissing(at - 1) && isMissing(at + 1));
};

/**
 * The series are: 0 the times, 1 the peaks, 2 the limit, and from 3 the means of each line. The band fills the area
 * between the peaks and the first line.
 */
function buildPlotOptions(
  unit: UsageChart['unit'],
  colours: string[],
  hasPeakBand: boolean,
): Omit<uPlot.Options, 'width' | 'height'> {
  const [first = 'series-1'] = colours;
  const buildPointOptions = (colourVariable: string) => ({
    show: false,
    filter: filterIsolatedPoints,
    size: 5,
    fill: resolveThemeColour(colourVariable),
  });
  return {
    padding: [MARGIN, 0, MARGIN, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: { x: { time: false, auto: false }, y: { auto: false } },
    series: [
      {},
      { stroke: withAlpha(first, 0), points: { show: false } },
      {
        stroke: resolveThemeColour('text-soft'),
        dash: [4 * devicePixelRatio, 4 * devicePixelRatio],
        paths: uPlot.paths.stepped?.({ align: 1 }) as uPlot.Series.PathBuilder,
        points: { show: false },
      },
      ...colours.map((colourVariable) => ({
        stroke: resolveThemeColour(colourVariable),
        width: 1.5,
        points: buildPointOptions(colourVariable),
      })),
    ],
    bands: hasPeakBand ? [{ series: [1, 3], fill: withAlpha(first, 0.2) }] : [],
    axes: [
      { show: false },
      {
        size: Y_AXIS_WIDTH,
        gap: 6,
        font: `11px ${getComputedStyle(document.body).fontFamily}`,
        stroke: resolveThemeColour('text-soft'),
        ticks: { show: false },
        grid: { stroke: resolveThemeColour('line'), width: 1 },
        splits: (_, __, ___, top) => [0, top / 2, top],
        values: (_, splits) => splits.map((value) => (value === 0 ? '0' : formatAmount(unit, value))),
      },
    ],
  };
}
