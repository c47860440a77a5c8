import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { UsageLine } from '../../../model/usage/history.js';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';
import type { GetUsageRequest } from '../../../proto/gen/swarm/v1/GetUsageRequest.js';
import { renderCharts, renderSummary } from '../../render/usage/usage.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

const MIB = 2 ** 20;
const SCREEN = { width: 80, zone: () => 3_600_000 };

/** A day in half hours: load that grows, a peak, three hours without samples, and a limit that is lowered. */
function line(measure: string, unit: number, isLimited = false): UsageLine {
  const each = (value: (i: number) => number) =>
    Array.from({ length: 48 }, (_, i) => (i >= 20 && i < 26 ? NaN : value(i) * unit));
  const [means, peaks] = [each((i) => i), each((i) => (i === 10 ? 80 : i))];
  return {
    measure,
    means,
    peaks,
    limits: isLimited ? each((i) => (i < 36 ? 120 : 90)) : [],
    mean: 24 * unit,
    peak: 80 * unit,
  };
}
const usageOf = (...series: GetUsageResponse['series']): GetUsageResponse => ({
  start: '2025-12-31T12:00:00.000Z',
  step_seconds: 1800,
  points: 48,
  series,
});
const web = {
  kind: 'service',
  name: 'shop_web',
  stack: 'shop',
  lines: [line('memory', MIB, true), line('sent', 1024)],
};
const host = { kind: 'node', name: 'host-1', stack: '', lines: [line('cpu', 0.01), line('memory', 100 * MIB)] };

async function setUp(t: TestContext) {
  const requests: GetUsageRequest[] = [];
  const fake = await FakeSwarm.start({
    GetUsage: (request: GetUsageRequest) => {
      requests.push(request);
      return usageOf(web);
    },
  });
  t.after(() => fake.stop());
  return { requests, stats: (...args: string[]) => fake.swarm(['stats', ...args]) };
}

test('stats --since: charts show means, peaks, limits and holes above local times', () => {
  assert.equal(
    renderCharts(usageOf(web), SCREEN),
    `Service shop_web
2025-12-31 13:00 to 2026-01-01 13:00 UTC+01:00, in steps of 30 minutes
█ mean   ░ peak   ╌ limit   · not measured

Memory: mean 24MiB, peak 80MiB at 12-31 18:00, limit 90MiB
  120MiB ┤╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌······╌╌╌╌╌╌╌╌╌╌
         │                    ······          ╌╌╌╌╌╌╌╌╌╌╌╌
         │          ░         ······
   60MiB ┤          ░         ······                ▁▁▂▂▂▃
         │          ░         ······▂▃▃▄▄▄▅▅▆▆▆▇▇█████████
         │▁▁▁▁▂▂▂▃▃▄▄▄▅▅▆▆▆▇▇█······██████████████████████
       0 └──────┬───────┬───────┬───────┬───────┬─────────
                16:00   20:00   01-01   04:00   08:00

Network out: mean 24KiB/s, peak 80KiB/s at 12-31 18:00
 80KiB/s ┤          ░         ······
         │          ░         ······   ▁▁▁▂▂▂▃▃▃▃▄▄▄▅▅▅▆▆▆
         │▁▁▁▁▁▂▂▂▂▃▃▃▄▄▄▅▅▅▅▆······██████████████████████
       0 └──────┬───────┬───────┬───────┬───────┬─────────
                16:00   20:00   01-01   04:00   08:00
`,
  );
});

test('stats --since: a service with routes has charts of its requests', () => {
  const lines = [line('requests', 10), line('errors', 0.001), line('latency', 0.02)];
  assert.deepEqual(renderCharts(usageOf({ ...web, lines }), SCREEN).match(/^.*: mean \S+ peak \S+/gm), [
    'Requests: mean 240/s, peak 800/s',
    'Errors (500 to 599): mean 0.02/s, peak 0.08/s',
    'Time to answer: mean 480ms, peak 1.6s',
  ]);
});

test('stats --since: the summary has a table for each kind, and a stack one for its services', () => {
  assert.equal(
    renderSummary(usageOf(host, web), SCREEN),
    `2025-12-31 13:00 to 2026-01-01 13:00 UTC+01:00, in steps of 30 minutes
Each chart shows means, from 0 to its highest.   · not measured

NODE      CPU             MEAN   PEAK  MEMORY          MEAN   PEAK
host-1    ▁▂▂▃▄▄·▅▆▆▇▇█    24%    80%  ▁▂▂▃▄▄·▅▆▆▇▇█ 2.3GiB 7.8GiB

SERVICE   CPU             MEAN   PEAK  MEMORY          MEAN   PEAK
shop_web  ·············     --     --  ▁▂▂▃▄▄·▅▆▆▇▇█  24MiB  80MiB
`,
  );
  const long = { ...web, name: 'shop_'.padEnd(22, 'x') };
  const lines = renderCharts(usageOf({ ...host, kind: 'stack', name: 'shop' }, long), SCREEN).split('\n');
  assert.deepEqual([lines[0], lines.at(-2)?.startsWith(long.name)], ['Stack shop', true]);
  assert.equal(Math.max(...lines.map(({ length }) => length)), 80);
  assert.match(renderCharts(usageOf({ ...web, lines: [] }), SCREEN), /^Nothing was measured/m);
  assert.match(renderSummary(usageOf(), SCREEN), /^Nothing was measured/m);
});

test('stats --since: asks for as many points as fit, and prints holes as null in JSON', async (t) => {
  const { requests, stats } = await setUp(t);
  assert.match((await stats('--since', '1d12h')).out, /^SERVICE +CPU/m);
  assert.match((await stats('--since', '7d', '--until', '6d', 'shop_web')).out, /^Service shop_web\n/);
  assert.deepEqual(
    requests.map(({ ref, since, until, points }) => [ref, since, until, points]),
    [
      ['', '2025-12-31T00:00:00.000Z', '', 13],
      ['shop_web', '2025-12-25T12:00:00.000Z', '2025-12-26T12:00:00.000Z', 70],
    ],
  );
  const json = JSON.parse((await stats('--since', '24h', '--format', 'json', 'shop_web')).out) as GetUsageResponse;
  assert.deepEqual(json.series[0]?.lines[0]?.means.slice(19, 21), [19 * MIB, null]);
});

test('stats --since: names the flag that is wrong', async (t) => {
  const { requests, stats } = await setUp(t);
  for (const [args, message] of [
    ['--until 1h', /--until requires --since/],
    ['--since soon', /invalid --since "soon"/],
    ['--since 1h --until 2h', /--since 1h is later than --until 2h/],
    ['--since 1h a b', /name one service, stack or node/],
    ['--since 1h --node host-1', /--node cannot be used with --since/],
    ['--since 1h --format {{.Name}}', /one of table, json/],
  ] as const) {
    const { code, err } = await stats(...args.split(' '));
    assert.equal(code, 1);
    assert.match(err, message);
  }
  assert.deepEqual(requests, []);
});
