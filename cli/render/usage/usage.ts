/** The output of `swarm stats --since`. */
import type { Zone } from '../../../lib/time-zone.js';
import { KEPT_MEASURES, type Usage, type UsageSeries } from '../../../model/usage/history.js';
import { capital } from '../../../lib/human.js';
import { asLines } from '../visible.js';
import { chart, LEGEND } from './chart.js';
import { summaryPoints, summaryTables } from './summary.js';
import { HOLE, spanInWords, STYLES } from './words.js';

export interface Screen {
  width: number;
  zone: Zone;
}

const paragraphs = (all: readonly (readonly string[])[]): string => all.map(asLines).join('\n');

export function renderSummary(usage: Usage, { width, zone }: Screen): string {
  const span = spanInWords(usage, zone);
  if (usage.series.length === 0) return paragraphs([[span], [NOTHING]]);
  const legend = `Each chart shows means, from 0 to its highest.   ${HOLE} not measured`;
  return paragraphs([[span, legend], ...summaryTables(usage.series, summaryPoints(width))]);
}

/** A stack's services are shown as a table below the stack's charts. */
export function renderCharts(usage: Usage, screen: Screen): string {
  const stack = usage.series.find(({ kind }) => kind === 'stack')?.name;
  const members = usage.series.filter((series) => series.stack === stack);
  const charts = ({ kind, name, lines }: UsageSeries): string[][] => [
    [`${capital(kind)} ${name}`, spanInWords(usage, screen.zone), lines.length > 0 ? LEGEND : NOTHING],
    ...KEPT_MEASURES.flatMap((measure) =>
      lines.filter((line) => line.measure === measure).map((line) => chart(usage, line, STYLES[measure], screen)),
    ),
    ...(kind === 'stack' && lines.length > 0 ? summaryTables(members, summaryPoints(screen.width)) : []),
  ];
  return paragraphs(usage.series.filter((series) => !members.includes(series)).flatMap(charts));
}

const NOTHING = 'Nothing was measured in this time. A minute shows 15 seconds after its end.';

/** A point without a measurement becomes null. Numbers are rounded to the precision that the history stores. */
export const usageJson = (usage: Usage): string =>
  `${JSON.stringify(usage, (_, value: unknown) =>
    typeof value === 'number' ? (value >= 1000 ? Math.round(value) : Number(value.toPrecision(4))) : value,
  )}\n`;
