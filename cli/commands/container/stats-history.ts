/**
 * `swarm stats --since`: shows the history of resource usage: charts of one service, stack or node, or a summary of all
 * if none is named (`ref` is "").
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { parsePeriod, getTimeZone } from '../../flags/period.js';
import { parseChoice } from '../../flags/units.js';
import { countChartPoints } from '../../render/usage/chart.js';
import { SUMMARY_MEASURES, countSummaryPoints } from '../../render/usage/summary.js';
import { renderCharts, renderSummary, renderUsageJson } from '../../render/usage/usage.js';
import { toRawOutput } from '../../render/escape.js';

export interface StatsHistoryOptions {
  since?: string;
  until?: string;
  format?: string;
  node?: string;
}

const WIDTH_DEFAULT = 80;
/**
 * The number of data points to request for JSON output: one for each minute of a day, plus a margin because the start
 * time is rounded.
 */
const JSON_POINT_COUNT = 1_500;

export async function showUsageHistory(app: App, refs: readonly string[], options: StatsHistoryOptions): Promise<void> {
  const { io } = app;
  const format = parseChoice('--format', options.format || 'table', ['table', 'json']);
  const request = { ref: parseHistoryTarget(refs, options), ...parseTimeRange(app, options) };
  if (format === 'json')
    return io.out(toRawOutput(renderUsageJson(await app.cluster.getUsage({ ...request, points: JSON_POINT_COUNT }))));

  const size = io.terminalSize && (await io.terminal()).size();
  const screen = {
    width: size?.columns || WIDTH_DEFAULT,
    zone: getTimeZone(io),
  };
  if (request.ref === '') {
    const summary = { ...request, points: countSummaryPoints(screen.width), measures: [...SUMMARY_MEASURES] };
    return io.out(renderSummary(await app.cluster.getUsage(summary), screen));
  }
  io.out(renderCharts(await app.cluster.getUsage({ ...request, points: countChartPoints(screen.width) }), screen));
}

function parseHistoryTarget(refs: readonly string[], { node }: StatsHistoryOptions): string {
  if (node !== undefined) {
    const instead = 'name the node without the flag. The history has no single tasks';
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: '--node', other: '--since', instead });
  }
  if (refs.length > 1 || refs[0] === '')
    throw swarmError('USAGE', { why: 'with --since, name one service, stack or node, or none to see all' });
  return refs[0] ?? '';
}

function parseTimeRange({ io }: App, options: StatsHistoryOptions): { since: string; until: string } {
  if (options.since === undefined) throw swarmError('FLAG_ALONE', { flag: '--until', other: '--since' });
  const { since, until } = parsePeriod(io, options);
  if (until !== '' && parseTime(since) >= parseTime(until))
    throw swarmError('INVALID_FIELD', { field: '--since', value: options.since, expected: 'a time before --until' });
  return { since, until };
}
