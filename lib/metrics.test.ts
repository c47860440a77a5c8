import assert from 'node:assert/strict';
import test from 'node:test';
import { register } from 'prom-client';
import { SLICE_ITEMS } from './listing.js';
import {
  defineCounter,
  DurationHistogram,
  defineGauge,
  defineHistogram,
  renderMetrics,
  withoutLabels,
  createMetricPrinters,
} from './metrics.js';

test('metrics: the text has the format of Prometheus, and no series for what is not known', async () => {
  const table = [
    defineGauge('leader', [], 'Whether it leads', () => withoutLabels(true)),
    defineCounter('tasks_total', ['service'], 'Tasks', (service: string) => [[{ service }, 3]]),
    defineGauge('unknown', [], 'Nothing', () => withoutLabels(undefined)),
  ];
  assert.equal(
    await renderMetrics(createMetricPrinters(table, 'a"\\\nb')),
    `# HELP leader Whether it leads
# TYPE leader gauge
leader 1
# HELP tasks_total Tasks
# TYPE tasks_total counter
tasks_total{service="a\\"\\\\\\nb"} 3
`,
  );
  assert.deepEqual(register.getMetricsAsArray(), []);
});

test('metrics: a negative duration counts as 0, and an unknown one not at all', async () => {
  const durations = new DurationHistogram(defineHistogram('wait_seconds', 'Waits', [1]));
  for (const duration of [1500, -20, NaN]) durations.observe(duration);
  assert.deepEqual((await durations.print()).trim().split('\n').slice(2), [
    'wait_seconds_bucket{le="1"} 1',
    'wait_seconds_bucket{le="+Inf"} 2',
    'wait_seconds_sum 1.5',
    'wait_seconds_count 2',
  ]);
});

test('metrics: other work gets a turn between two metrics', async () => {
  const order: string[] = [];
  const printer = (): Promise<string> => {
    order.push('metric');
    setImmediate(() => order.push('other'));
    return Promise.resolve('');
  };
  await renderMetrics([printer, printer]);
  assert.deepEqual(order, ['metric', 'other', 'metric']);
});

test('a metric with many series is printed in slices, and equal labels are added up', async () => {
  const series = Array.from({ length: SLICE_ITEMS }, () => [{ name: 'a' }, 1] as const);
  const [print] = createMetricPrinters([defineGauge('many', ['name'], 'Help', () => series)], undefined);
  let hasPaused = false;
  setImmediate(() => (hasPaused = true));
  assert.equal(await print?.(), `# HELP many Help\n# TYPE many gauge\nmany{name="a"} ${SLICE_ITEMS}\n`);
  assert.ok(hasPaused);
});
