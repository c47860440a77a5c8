import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import type { UsageLine, UsageSeries } from '../../../model/usage/history.js';
import type { WebUiCallContext } from '../context.js';
import { fetchCharts } from './charts.js';

const line = (measure: string, means: number[], limits: number[] = []): UsageLine => ({
  measure,
  means,
  peaks: means.map((mean) => 2 * mean),
  limits,
  mean: 1,
  peak: 2,
});
const service = (name: string, ...lines: UsageLine[]): UsageSeries => ({ kind: 'service', name, stack: '', lines });

async function charts(name: string, series: UsageSeries[]) {
  const getUsage = () => Promise.resolve({ start: '2026-01-01T00:00:00Z', step_seconds: 60, points: 2, series });
  const context = { cluster: { getUsage }, clock: new SimClock() } as unknown as WebUiCallContext;
  return (await fetchCharts({ kind: '', name, since: '1h', until: '' }, context)).charts;
}

test('charts: a hole stays a hole, and only processor and memory are there without a line', async () => {
  const web = service('web', line('memory', [NaN, 0], [NaN, 512]), line('received', [1, 1]), line('sent', [2, 2]));
  const [cpu, memory, network, ...others] = await charts('web', [web]);
  assert.deepEqual([cpu?.lines, others], [[], []]);
  assert.deepEqual(memory?.lines[0]?.means, [null, 0]);
  assert.deepEqual(memory.limit, { name: 'limit', values: [null, 512] });
  assert.deepEqual(
    network?.lines.map(({ name, means }) => `${name} ${means.join()}`),
    ['in 1,1', 'out 2,2'],
  );
});

test('charts: the heaviest services are those that have used most in the whole time', async () => {
  const steady = [2, 3, 4, 5, 6].map((use) => service(`steady${use}`, line('cpu', [use, use])));
  const [cpu] = await charts('', [service('brief', line('cpu', [NaN, 3])), ...steady]);
  assert.deepEqual(
    cpu?.lines.map(({ name }) => name),
    ['steady6', 'steady5', 'steady4', 'steady3', 'steady2'],
  );
});

test('charts: the whole cluster has requests and errors where there are routes', async () => {
  const titles = async (...lines: UsageLine[]) =>
    (await charts('', [service('web', line('cpu', [1, 1]), ...lines)])).map(({ title }) => title);
  assert.deepEqual(await titles(), ['Most CPU', 'Most memory']);
  assert.deepEqual((await titles(line('requests', [5, 5]), line('errors', [0, 5]))).slice(2), [
    'Most requests',
    'Most errors',
  ]);
});
