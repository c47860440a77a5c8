import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { GetUsageResponse } from '../../../../proto/gen/swarm/v1/GetUsageResponse.js';
import { NO_REQUESTS } from '../../../../model/usage/requests.js';
import { makeService } from '../../../../proto/objects.js';
import type { StoreChange } from '../../../store/types.js';
import { UsageWorld } from '../../../testing/usage.js';
import { MinuteAggregator, type MinuteUsage } from '../minute.js';
import { buildMinuteBlock } from './minute-block.js';

/** The folder that version 0.7.0 has left after the minutes 58 to 61, and what that version answered from it. */
const RELEASED = new URL('../../../../../manager/monitoring/usage/testdata/history-0.7.0.json', import.meta.url);

const service = (id: string): StoreChange => ({
  action: 'create',
  kind: 'service',
  object: makeService({ id, spec: { name: `shop_${id}`, labels: { [STACK_LABEL]: 'shop' } } }),
});

/** For each service, the periods of ten seconds. */
function minuteOf(
  at: Millis,
  answered: Record<string, [requests: number, errors: number, latency?: number][]>,
): MinuteUsage {
  const sums = new MinuteAggregator();
  for (const [id, periods] of Object.entries(answered)) {
    const tallies = periods.map(([requests, errors, latency]) =>
      latency === undefined
        ? { ...NO_REQUESTS, requests, errors }
        : { requests, errors, timed: requests, waited: requests * latency },
    );
    sums.addRequests(
      id,
      tallies.map((stable) => ({ stable, canary: NO_REQUESTS })),
    );
  }
  return sums.build(at);
}

async function setUp(t: TestContext) {
  const world = await UsageWorld.create([service('web'), service('api'), service('db')]);
  t.after(() => world.close());
  return { world, start: world.clock.now() };
}

/** Returns the means, the mean and the peak, to two digits. */
function figuresOf({ series }: GetUsageResponse, measure: string): number[] {
  const { means, mean, peak } = must(
    series[0]?.lines.find((line) => line.measure === measure),
    measure,
  );
  return [...means, mean, peak].map((value) => Number(value.toPrecision(2)));
}

test('request history: latency is weighted by the requests, over time and in a stack', async (t) => {
  const { world, start } = await setUp(t);
  const a = world.start('a');
  await a.record(
    minuteOf(start, {
      web: [
        [800, 0, 0.01],
        [1000, 20, 0.01],
      ],
      api: [[100, 0, 0.51]],
    }),
  );
  await a.record(minuteOf(start + MINUTE, { web: [[100, 0, 1.01]] }));
  await a.record(minuteOf(start + 2 * MINUTE, { web: [[50, 50]] }));
  const ask = (ref: string, minutes: number, points = 0) =>
    world.ask(a, start, start + minutes * MINUTE, { ref, points });
  const web = await ask('shop_web', 3);
  assert.deepEqual(figuresOf(web, 'requests'), [90, 10, 5, 35, 100]);
  assert.deepEqual(figuresOf(web, 'errors'), [1, 0, 5, 2, 5]);
  assert.deepEqual(figuresOf(web, 'latency'), [0.01, 1, NaN, 0.11, 1]);
  assert.deepEqual(figuresOf(await ask('shop_web', 30, 1), 'latency'), [0.11, 0.11, 1]);
  const shop = await ask('shop', 1);
  assert.deepEqual(figuresOf(shop, 'requests'), [100, 100, 110]);
  assert.deepEqual(figuresOf(shop, 'latency'), [0.06, 0.06, 0.51]);
  assert.deepEqual(
    (await ask('', 3)).series.map(({ name }) => name),
    ['shop_web', 'shop_api'],
  );
});

test('request history: one fast request in a minute keeps its time, and a removed service its requests', async (t) => {
  const { world, start } = await setUp(t);
  const a = world.start('a');
  await a.record(minuteOf(start, { web: [[1, 0, 0.0002], ...Array<[number, number]>(5).fill([0, 0])] }));
  const object = must(world.store.view.services.get('web'), 'the service');
  await world.store.update(() => [{ action: 'remove', kind: 'service', object }]);
  const usage = await world.ask(a, start, start + MINUTE, { ref: 'shop_web' });
  assert.deepEqual(figuresOf(usage, 'latency'), [0.0002, 0.0002, 0.0002]);
});

test('request history: it is a series of the usual size and without a stack', async (t) => {
  const { world, start } = await setUp(t);
  const use = { mean: { cpu: 1 }, peak: { cpu: 1 } };
  const minute = {
    ...minuteOf(start, { web: [[1, 0]] }),
    services: new Map([
      ['web', use],
      ['db', use],
    ]),
  };
  const { keys, stacks, points } = buildMinuteBlock(minute, world.store.view).toMessage();
  assert.equal(keys, 'service/shop_web\nservice/shop_db\nrequests/shop_web');
  assert.deepEqual([stacks, points.length], ['shop\nshop\n', 3 * 36]);
});

test('request history: what version 0.7.0 has written opens whole, and takes requests', async (t) => {
  const { world, start } = await setUp(t);
  const { files, answers } = JSON.parse(await readFile(RELEASED, 'utf8')) as {
    files: Record<string, string>;
    answers: unknown[];
  };
  await mkdir(join(world.dir, 'a'));
  for (const [name, content] of Object.entries(files)) await writeFile(join(world.dir, 'a', name), content, 'base64');
  const a = world.start('a');
  const ask = (from: number, to: number, request: object) =>
    world.ask(a, start + from * MINUTE, start + to * MINUTE, request);
  const found = [await ask(58, 62, { points: 4 }), await ask(30, 90, { points: 2 })];
  assert.equal(JSON.stringify(found), JSON.stringify(answers));

  await a.record(minuteOf(start + 62 * MINUTE, { web: [[30, 0]] }));
  await a.record(minuteOf(start + 120 * MINUTE, { web: [[30, 0]] }));
  const usage = await ask(61, 63, { ref: 'shop_web' });
  assert.deepEqual(
    [figuresOf(usage, 'cpu'), figuresOf(usage, 'requests')],
    [
      [0.61, NaN, 0.61, 1.2],
      [NaN, 3, 3, 3],
    ],
  );
});
