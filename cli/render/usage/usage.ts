/**
 * Renders the resource usage history for `swarm stats --since`. A series is the history of one node, stack or service,
 * and has one `line` of values for each measure, such as CPU.
 */
import type { TimeZone } from '../../../lib/time-zone.js';
import { STORED_MEASURES, type UsageSeries } from '../../../model/usage/history.js';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';
import { capitalize } from '../../../lib/human.js';
import { joinLines } from '../escape.js';
import { renderChart, LEGEND } from './chart.js';
import { countSummaryPoints, renderSummaryTables } from './summary.js';
import { NO_DATA_SYMBOL, describeUsageRange, MEASURE_STYLES } from './format.js';

export interface UsageDisplayOptions {
  width: number;
  zone: TimeZone;
}

const joinParagraphs = (blocks: readonly (readonly string[])[]): string => blocks.map(joinLines).join('\n');

export function renderSummary(usage: GetUsageResponse, { width, zone }: UsageDisplayOptions): string {
  const timeRange = describeUsageRange(usage, zone);
  if (usage.series.length === 0) return joinParagraphs([[timeRange], [NO_DATA_TEXT]]);
  const legend = `Each chart shows means, from 0 to its highest.   ${NO_DATA_SYMBOL} not measured`;
  return joinParagraphs([[timeRange, legend], ...renderSummaryTables(usage.series, countSummaryPoints(width))]);
}

/** A stack's services are shown as a table below the stack's charts. */
export function renderCharts(usage: GetUsageResponse, display: UsageDisplayOptions): string {
  const stack = usage.series.find(({ kind }) => kind === 'stack')?.name;
  const stackServices = usage.series.filter((series) => series.stack === stack);
  const renderSeries = ({ kind, name, lines }: UsageSeries): string[][] => [
    [`${capitalize(kind)} ${name}`, describeUsageRange(usage, display.zone), lines.length > 0 ? LEGEND : NO_DATA_TEXT],
    ...STORED_MEASURES.flatMap((measure) =>
      lines
        .filter((line) => line.measure === measure)
        .map((line) => renderChart(usage, line, MEASURE_STYLES[measure], display)),
    ),
    ...(kind === 'stack' && lines.length > 0
      ? renderSummaryTables(stackServices, countSummaryPoints(display.width))
      : []),
  ];
  return joinParagraphs(usage.series.filter((series) => !stackServices.includes(series)).flatMap(renderSeries));
}

const NO_DATA_TEXT = 'Nothing was measured in this time. A minute shows 15 seconds after its end.';

/** A point without a measurement becomes null. Numbers are rounded to the precision that the history stores. */
export const renderUsageJson = (usage: GetUsageResponse): string =>
  `${JSON.stringify(usage, (_, value: unknown) =>
    typeof value === 'number' ? (value >= 1000 ? Math.round(value) : Number(value.toPrecision(4))) : value,
  )}\n`;
