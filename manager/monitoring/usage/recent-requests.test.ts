import assert from 'node:assert/strict';
import test from 'node:test';
import { PROXY_LABEL } from '../../../model/route/settings.js';
import { combineVersions, computeMeanLatency, sumByVersion } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import { World } from '../../testing/orchestrator.js';
import { requestSample, ROUTED } from '../../testing/requests.js';
import type { MinuteUsage } from './minute.js';
import { RecentUsage } from './recent-usage.js';

async function setUp() {
  const w = new World();
  await w.createCluster();
  for (const id of ['n1', 'n2']) await w.addNode(id);
  await w.addNode('plain', { spec: { labels: { [PROXY_LABEL]: 'false' } } });
  await w.addNetwork('ingress');
  await w.addService('web', ROUTED);
  await w.addService('db', {});
  const recent = new RecentUsage({ view: w.store.view, clock: w.clock });
  recent.start();
  const counts = (): number[] => recent.listRequestPeriods('web').map((period) => combineVersions(period).requests);
  return { w, recent, counts };
}

test('recent requests: nodes add up, with latency by requests, and each minute is told in rates', async () => {
  const { w, recent } = await setUp();
  const minutes: MinuteUsage[] = [];
  recent.onMinute((minute) => minutes.push(minute));
  for (let period = 0; period < 6; period++) {
    recent.addSample(
      'n1',
      requestSample([
        { requests: 80, latency: 0.25 },
        { canary: true, requests: 10, errors: 10 },
      ]),
    );
    recent.addSample('n2', requestSample([{ requests: 20, latency: 1.5 }]));
    await w.clock.advance(SAMPLE_INTERVAL);
  }
  const sum = sumByVersion(recent.listRequestPeriods('web'));
  assert.deepEqual([sum.stable.requests, sum.canary.errors, computeMeanLatency(combineVersions(sum))], [600, 60, 0.5]);
  assert.deepEqual(recent.requests.findTotal('web'), sum);
  await w.clock.advance(20_000);
  assert.deepEqual(minutes[0]?.requests.get('web')?.mean, { requests: 11, errors: 1, timed: 10, waited: 5 });
  await w.clock.advance(10 * 60_000);
  assert.deepEqual([recent.listRequestPeriods('web'), recent.requests.findTotal('web')], [[], undefined]);
});

test('recent requests: a period spans the time of its requests, wherever in it the nodes measure', async () => {
  const { w, recent } = await setUp();
  await w.clock.advance(SAMPLE_INTERVAL - (w.clock.now() % SAMPLE_INTERVAL));
  const begin = w.clock.now();
  for (const requests of [0, 5]) {
    await w.clock.advance(1_000);
    recent.addSample('n1', requestSample([{ requests }]));
    await w.clock.advance(8_000);
    recent.addSample('n2', requestSample([{ requests: 5 }]));
    await w.clock.advance(1_000);
  }
  assert.deepEqual(
    recent.requests.listPeriods('web').map(({ from, until }) => [from - begin, until - begin]),
    [
      [-1_000, 9_000],
      [1_000, 19_000],
    ],
  );
});

test('recent requests: only nodes with a proxy are believed, about services with routes', async () => {
  const { recent, counts } = await setUp();
  recent.addSample('plain', requestSample([{ requests: 5 }]));
  recent.addSample('n1', requestSample(['db', 'gone'].map((service_id) => ({ service_id, requests: 5 }))));
  assert.deepEqual([counts(), recent.listRequestPeriods('db'), recent.listRequestPeriods('gone')], [[], [], []]);
});

test('recent requests: a late measurement is no peak', async () => {
  const { recent, counts } = await setUp();
  recent.addSample('n1', requestSample([{ requests: 300, seconds: 30 }]));
  assert.deepEqual(counts(), [100, 100, 100]);
});

test('recent requests: a new leader knows repeated samples once, and leaves them out of its counters', async () => {
  const { w, recent, counts } = await setUp();
  await w.clock.advance(5_000);
  for (let round = 0; round < 2; round++)
    for (const age of [20_000, 10_000, 0]) recent.addSample('n1', requestSample([{ requests: 7 }], age));
  assert.deepEqual([counts(), recent.requests.findTotal('web')?.stable.requests], [[7, 7, 7], 7]);
});
