/** `swarm stats --since`: shows the history of resource usage. */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { parsePeriod, zoneOf } from '../../flags/period.js';
import { parseWord } from '../../flags/units.js';
import { chartPoints } from '../../render/usage/chart.js';
import { SUMMARY_MEASURES, summaryPoints } from '../../render/usage/summary.js';
import { renderCharts, renderSummary, usageJson } from '../../render/usage/usage.js';
import { exact } from '../../render/visible.js';

export interface HistoryOptions {
  since?: string;
  until?: string;
  format?: string;
  node?: string;
}

const WIDTH_DEFAULT = 80;
/** One point for each minute of a day, plus a margin because the start time is rounded. */
const JSON_POINTS = 1_500;

export async function showHistory(app: App, refs: readonly string[], options: HistoryOptions): Promise<void> {
  const { io } = app;
  const format = parseWord('--format', options.format || 'table', ['table', 'json']);
  const request = { ref: refOf(refs, options), ...timesOf(app, options) };
  if (format === 'json')
    return io.out(exact(usageJson(await app.cluster.getUsage({ ...request, points: JSON_POINTS }))));

  const size = io.terminalSize && (await io.terminal()).size();
  const screen = {
    width: size?.columns || WIDTH_DEFAULT,
    zone: zoneOf(io),
  };
  if (request.ref === '') {
    const summary = { ...request, points: summaryPoints(screen.width), measures: [...SUMMARY_MEASURES] };
    return io.out(renderSummary(await app.cluster.getUsage(summary), screen));
  }
  io.out(renderCharts(await app.cluster.getUsage({ ...request, points: chartPoints(screen.width) }), screen));
}

function refOf(refs: readonly string[], { node }: HistoryOptions): string {
  if (node !== undefined) {
    const instead = 'name the node without the flag. The history has no single tasks';
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: '--node', other: '--since', instead });
  }
  if (refs.length > 1 || refs[0] === '')
    throw swarmError('USAGE', { why: 'with --since, name one service, stack or node, or none to see all' });
  return refs[0] ?? '';
}

function timesOf({ io }: App, options: HistoryOptions): { since: string; until: string } {
  if (options.since === undefined) throw swarmError('FLAG_ALONE', { flag: '--until', other: '--since' });
  const { since, until } = parsePeriod(io, options);
  if (until !== '' && parseTime(since) >= parseTime(until))
    throw swarmError('INVALID_FIELD', { field: '--since', value: options.since, expected: 'a time before --until' });
  return { since, until };
}
