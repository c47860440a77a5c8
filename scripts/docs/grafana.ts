/** The parts of Grafana's JSON model that the dashboard needs. */

export const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const COLUMNS = 24;

/** A query, and the name of its series, such as "{{service}}". */
export type Query = readonly [expr: string, legend?: string];

export interface Panel {
  type: string;
  title: string;
  description: string;
  /** In a grid of 24 columns. */
  size: { w: number; h: number };
  /** Whether it shows only the end of the time range. */
  isInstant: boolean;
  queries: readonly Query[];
  defaults: object;
  options: object;
}

const steps = (...all: [color: string, from: number | null][]) => ({
  mode: 'absolute',
  steps: all.map(([color, value]) => ({ color, value })),
});
const LAST = { calcs: ['lastNotNull'], fields: '', values: false };

/** A number that is good at 0. */
export const trouble = (title: string, description: string, expr: string, color = 'red'): Panel => ({
  type: 'stat',
  title,
  description,
  size: { w: 4, h: 4 },
  isInstant: true,
  queries: [[expr]],
  defaults: { decimals: 0, noValue: 'unknown', thresholds: steps(['text', null], ['green', 0], [color, 1]) },
  options: { colorMode: 'value', graphMode: 'none', reduceOptions: LAST },
});

interface ChartOptions {
  description?: string;
  width?: number;
  /** Draws a line at this value. */
  limit?: number;
  noValue?: string;
}

export function chart(title: string, unit: string, queries: readonly Query[], options: ChartOptions = {}): Panel {
  const { description = '', width = 8, limit, noValue } = options;
  const thresholdsStyle = { mode: limit === undefined ? 'off' : 'dashed' };
  return {
    type: 'timeseries',
    title,
    description,
    size: { w: width, h: 8 },
    isInstant: false,
    queries,
    defaults: {
      unit,
      min: 0,
      noValue,
      color: { mode: 'palette-classic' },
      custom: { fillOpacity: 8, showPoints: 'never', thresholdsStyle },
      ...(limit !== undefined && { thresholds: steps(['green', null], ['red', limit]) }),
    },
    options: {
      legend: {
        showLegend: true,
        displayMode: 'table',
        placement: 'bottom',
        calcs: ['lastNotNull', 'max'],
        sortBy: 'Max',
        sortDesc: true,
      },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}

/** A bar for each series. */
export function bars(title: string, unit: string, query: Query, options: Omit<ChartOptions, 'limit'> = {}): Panel {
  const { description = '', width = 8, noValue = 'none' } = options;
  return {
    type: 'bargauge',
    title,
    description,
    size: { w: width, h: 8 },
    isInstant: true,
    queries: [query],
    defaults: {
      unit,
      min: 0,
      noValue,
      displayName: query[1]?.replace(/{{(\w+)}}/g, '${__field.labels.$1}'),
      color: { mode: 'fixed', fixedColor: 'blue' },
    },
    options: {
      orientation: 'horizontal',
      displayMode: 'basic',
      sizing: 'manual',
      maxVizHeight: 24,
      reduceOptions: LAST,
    },
  };
}

type State = readonly [text: string, color: string];

/** A lane for each series. `states`: what the values 0, 1, … mean. */
export function lanes(title: string, query: Query, states: readonly State[], width = 8): Panel {
  const options = Object.fromEntries(states.map(([text, color], index) => [index, { text, color, index }]));
  return {
    type: 'state-timeline',
    title,
    description: '',
    size: { w: width, h: 8 },
    isInstant: false,
    queries: [query],
    defaults: { color: { mode: 'fixed', fixedColor: 'text' }, mappings: [{ type: 'value', options }] },
    options: { mergeValues: true, showValue: 'auto', perPage: 20, legend: { showLegend: false } },
  };
}

/** A variable with the values of a label. With `isMany`, "All" also matches series without it. */
export function variable(name: string, label: string, selector: string, { isMany = true } = {}) {
  const all = { multi: true, includeAll: true, allValue: '.*', current: { text: 'All', value: '$__all' } };
  const query = `label_values(${selector}, ${name})`;
  return { type: 'query', name, label, datasource: DATASOURCE, query, refresh: 2, sort: 1, ...(isMany && all) };
}

/** Places the panels of each row from left to right. */
export function laidOut(rows: Readonly<Record<string, readonly Panel[]>>) {
  let [x, y, bottom, id] = [0, 0, 0, 0];
  const place = ({ w, h }: Panel['size']) => {
    if (x + w > COLUMNS) [x, y] = [0, bottom];
    const gridPos = { x, y, w, h };
    [x, bottom] = [x + w, Math.max(bottom, y + h)];
    return { id: ++id, gridPos };
  };
  return Object.entries(rows).flatMap(([title, panels]) => [
    { type: 'row', title, collapsed: false, ...place({ w: COLUMNS, h: 1 }) },
    ...panels.map(({ size, isInstant, queries, defaults, ...panel }) => ({
      ...panel,
      ...place(size),
      datasource: DATASOURCE,
      fieldConfig: { defaults, overrides: [] },
      targets: queries.map(([expr, legendFormat], index) => {
        const refId = String.fromCharCode('A'.charCodeAt(0) + index);
        return { refId, expr, legendFormat, instant: isInstant, range: !isInstant };
      }),
    })),
  ]);
}
