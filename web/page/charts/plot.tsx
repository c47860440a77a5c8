/**
 * Draws the lines of a chart with uPlot. The cursor, the marks and the time labels are drawn by other components, since
 * the timeline's lanes use them too.
 */
import 'uplot/dist/uPlot.min.css';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { Millis } from '../../../lib/clock.js';
import type { Chart } from '../../protocol/timeline.js';
import { colourOf, isDark } from '../style/theme.js';
import { useWidth } from './axis.js';
import type { Period } from './period.js';
import { amountText, topOf } from './scale.js';

/** In pixels. Must match axis.css and chart.css. */
const GUTTER = 60;
const MARGIN = 8;

interface PlotProps {
  chart: Chart;
  /** The time of each point. */
  times: Millis[];
  /** The name of a CSS colour variable for each line, such as "series-1". */
  colours: string[];
  period: Period;
}

export function Plot({ chart, times, colours, period }: PlotProps) {
  const [element, width] = useWidth();
  const plot = useRef<uPlot | undefined>(undefined);
  const hasBand = chart.lines.some(({ peaks }) => peaks.length > 0);
  const form = JSON.stringify([chart.unit, colours, hasBand, isDark.value, width]);
  useLayoutEffect(() => {
    if (!element.current || width === 0) return undefined;
    const size = { width, height: element.current.clientHeight };
    const made = new uPlot({ ...size, ...optionsOf(chart.unit, colours, hasBand) }, [], element.current);
    plot.current = made;
    return () => {
      plot.current = undefined;
      made.destroy();
    };
  }, [form]);
  useLayoutEffect(() => {
    const { lines, limit } = chart;
    const holes = times.map(() => null);
    const peaks = hasBand ? lines[0]?.peaks : holes;
    plot.current?.batch((made: uPlot) => {
      made.setData([times, peaks ?? holes, limit?.values ?? holes, ...lines.map(({ means }) => means)], false);
      made.setScale('x', { min: period.from, max: period.to });
      made.setScale('y', { min: 0, max: topOf(chart) });
    });
  }, [form, chart, period]);
  return <div ref={element} class="chart-plot" aria-hidden />;
}

const faint = (token: string, alpha: number): string => colourOf(token).replace(')', `, ${alpha})`);

/**
 * Selects the points whose neighbours are both missing, as when a service is one minute old. They have no line, so they
 * are drawn as dots.
 */
const lonePoints: uPlot.Series.Points.Filter = ({ data }, index) => {
  const values = [...(data[index] ?? [])];
  const isHole = (at: number): boolean => typeof values[at] !== 'number';
  return [...values.keys()].filter((at) => !isHole(at) && isHole(at - 1) && isHole(at + 1));
};

function optionsOf(unit: Chart['unit'], colours: string[], hasBand: boolean): Omit<uPlot.Options, 'width' | 'height'> {
  const [first = 'series-1'] = colours;
  const dots = (token: string) => ({ show: false, filter: lonePoints, size: 5, fill: colourOf(token) });
  return {
    padding: [MARGIN, 0, MARGIN, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: { x: { time: false, auto: false }, y: { auto: false } },
    series: [
      {},
      { stroke: faint(first, 0), points: { show: false } },
      {
        stroke: colourOf('text-soft'),
        dash: [4 * devicePixelRatio, 4 * devicePixelRatio],
        paths: uPlot.paths.stepped?.({ align: 1 }) as uPlot.Series.PathBuilder,
        points: { show: false },
      },
      ...colours.map((token) => ({ stroke: colourOf(token), width: 1.5, points: dots(token) })),
    ],
    bands: hasBand ? [{ series: [1, 3], fill: faint(first, 0.2) }] : [],
    axes: [
      { show: false },
      {
        size: GUTTER,
        gap: 6,
        font: `11px ${getComputedStyle(document.body).fontFamily}`,
        stroke: colourOf('text-soft'),
        ticks: { show: false },
        grid: { stroke: colourOf('line'), width: 1 },
        splits: (_, __, ___, top) => [0, top / 2, top],
        values: (_, splits) => splits.map((value) => (value === 0 ? '0' : amountText(unit, value))),
      },
    ],
  };
}
