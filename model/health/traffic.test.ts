import assert from 'node:assert/strict';
import test from 'node:test';
import { AlertWorld } from '../../manager/testing/alerts.js';
import { shop } from '../../manager/testing/deploys.js';
import { ROUTED } from '../../manager/testing/requests.js';
import type { ClusterCall } from '../cluster-api.js';
import type { RequestPeriod, RequestTally } from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';

const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };
const tally = (requests: number, errors: number, latency: number): RequestTally => ({
  requests,
  errors,
  timed: requests,
  waited: requests * latency,
});

/** Each period of the last five minutes has these answers. */
function answer(world: AlertWorld, stable: RequestTally, canary: RequestTally): void {
  const last = Math.floor(world.clock.now() / SAMPLE_INTERVAL);
  world.requestsOf = () =>
    Array.from({ length: 30 }, (_, i): RequestPeriod => ({ at: (last - 29 + i) * SAMPLE_INTERVAL, stable, canary }));
}

test('traffic: a service with routes has the figures that its problem names, and another has none', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('web', 'web:1', ROUTED), shop('db', 'db:1')]);
  answer(world, tally(100, 80, 0.02), tally(0, 0, 0));
  const { traffic, troubles } = await world.api().getHealth({}, call);
  assert.deepEqual(traffic, [{ service: 'web', answers: { seconds: 60, requests: 600, errors: 480, latency: 0.02 } }]);
  assert.match(troubles[0]?.problems[0]?.text ?? '', /80% of 600/);
});

test('trials: canaries stand beside the stable tasks since the update began, and an abort takes the stack back', async () => {
  const world = await AlertWorld.start();
  const release = (version: number) => [
    shop('web', `web:${version}`, { ...ROUTED, canary: { tasks: 1 } }),
    shop('worker', `worker:${version}`),
  ];
  await world.deploy(release(1));
  assert.deepEqual((await world.api().getHealth({}, call)).trials, []);
  await world.begin(release(2));
  await world.pass(45_000);
  answer(world, tally(90, 0, 0.01), tally(10, 1, 0.3));
  const [trial, ...others] = (await world.api().getHealth({}, call)).trials;
  const seconds = trial?.canary?.seconds ?? 0;
  assert.ok(seconds >= 20 && seconds <= 45, `${seconds} seconds`);
  assert.deepEqual(others, []);
  assert.deepEqual(trial, {
    service: 'web',
    stable: { seconds, requests: 9 * seconds, errors: 0, latency: 0.01 },
    canary: { seconds, requests: seconds, errors: seconds / 10, latency: 0.3 },
    abort: { service: '', stack: 'shop', revision: 1 },
  });
});
