import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { NO_REQUESTS, type RequestPeriod } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { ProxyStatus } from '../../../proto/gen/swarm/v1/ProxyStatus.js';
import { makeVolume } from '../../../proto/objects.js';
import { AlertWorld } from '../../testing/alerts.js';
import { shop } from '../../testing/deploys.js';
import { ROUTED } from '../../testing/requests.js';
import { Visitors } from '../../testing/visitors.js';

const MINUTE = 60_000;

/** A service on n1 that gets these requests in each period. `errors` gets the time since the start. */
async function serving(requests: number, errors: (time: Millis) => number, timed = requests): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  world.fitsNode = (_, node) => node === 'n1';
  await world.deploy([shop('web', 'web:1', ROUTED)]);
  const start = world.clock.now();
  world.requestsOf = () =>
    Array.from({ length: 36 }, (_, i): RequestPeriod => {
      const at = (Math.floor(world.clock.now() / SAMPLE_INTERVAL) - 35 + i) * SAMPLE_INTERVAL;
      const stable = { ...NO_REQUESTS, requests, timed, errors: at < start ? 0 : errors(at - start) };
      return { at, stable, canary: NO_REQUESTS };
    });
  return world;
}

test('lasting errors give a warning, one more message when most requests fail, and an all-clear', async () => {
  const world = await serving(100, (time) => (time < 4 * MINUTE ? 10 : time < 7 * MINUTE ? 100 : 0));
  await world.pass(12 * MINUTE);
  assert.deepEqual(world.messages, [
    'firing: some requests to web fail',
    'firing: most requests to web fail',
    'resolved: Over: most requests to web fail',
  ]);
  assert.match(world.notices[0]?.text ?? '', /in the last \d+ seconds, 10% of 600 got an answer from 500 to 599\. /);
});

test('if no task answers at all, the message names the port', async () => {
  const world = await serving(100, () => 100, 0);
  await world.pass(6 * MINUTE);
  assert.match(world.notices[0]?.text ?? '', /No task has answered at port \d+\b/);
});

test('a deploy after the first errors is not told as the change before them', async () => {
  const world = await serving(100, (time) => (time < MINUTE ? 0 : 100));
  await world.pass(MINUTE + 30_000);
  await world.deploy([shop('web', 'web:2', ROUTED)]);
  await world.pass(6 * MINUTE);
  assert.match(world.notices[0]?.text ?? '', /before, \S+ created it/);
});

test('errors that begin with a switchover are not blamed on the last release, unlike earlier ones', async () => {
  const toldWith = async (errorsBefore: number) => {
    const world = await serving(100, (time) => (time < 2 * MINUTE ? errorsBefore : 100));
    await world.pass(2 * MINUTE - SAMPLE_INTERVAL);
    const now = formatRfc3339(world.clock.now());
    const move = {
      kind: 'move',
      promotion: 'switchover',
      state: 'succeeded',
      requested_at: now,
      ended_at: now,
    } as const;
    const object = makeVolume({ id: 'db', name: 'db', node_id: 'n1', services: ['web'], history: [move] });
    await world.store.update(() => [{ action: 'create', kind: 'volume', object }]);
    await world.pass(3 * MINUTE);
    return world.notices.at(-1)?.text ?? '';
  };
  const told = await toldWith(0.1);
  assert.match(told, /began when volume db moved/);
  assert.doesNotMatch(told, /before, /);
  assert.match(await toldWith(10), /before, \S+ created it/);
});

test('a site with few visitors gets an alert too', async () => {
  const world = await serving(0.25, () => 0.25);
  await world.pass(6 * MINUTE);
  assert.deepEqual(world.messages, ['firing: most requests to web fail']);
});

test('half a minute of errors, a small share, a few errors and a stopped service give none', async () => {
  const stopped = await serving(100, () => 100);
  await stopped.setStopped(true, 'web');
  const burst = await serving(100, (time) => (time < 30_000 ? 100 : 0));
  for (const world of [stopped, burst, await serving(100, () => 4), await serving(0.1, () => 0.1)]) {
    await world.pass(6 * MINUTE);
    assert.deepEqual(world.messages, []);
  }
});

test('the errors of a service that is down belong to the incident of its cause', async () => {
  const world = await serving(100, (time) => (time > 3 * MINUTE ? 100 : 0));
  await world.lose('n1');
  await world.pass(6 * MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
  assert.ok([...world.store.view.incidents.values()][0]?.problems.some((key) => key.endsWith('/requests')));
});

test('proxies that fail together give one message, without the words of the proxy', async () => {
  const world = await AlertWorld.start();
  const report = (id: string, state: ProxyStatus['state'], problem = '') =>
    world.setNode(id, { description: { proxy: { state, problem } } });
  await report('n3', 'starting');
  for (const id of ['n1', 'n2']) await report(id, 'failed', 'cannot bind');
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages, ['firing: the proxy of node n1 has failed']);
  assert.match(world.notices[0]?.text ?? '', /\n- the proxy of node n2 has failed/);
  assert.doesNotMatch(world.notices[0]?.text ?? '', /bind/);
  await report('n3', 'serving', 'it has refused the file');
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages.slice(1), ['firing: the proxy of node n3 serves an outdated configuration']);
});

test('the errors of a planned restart are no problem, unless they go on after it', async () => {
  const world = await AlertWorld.start();
  const visitors = new Visitors(world);
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  const advice = async (): Promise<string> => (await world.api().getHealth({}, call)).troubles[0]?.advice ?? '';
  const release = async (image: string): Promise<void> => {
    await world.pass(MINUTE);
    await world.begin([shop('web', image, { ...ROUTED, mode: { replicated: { replicas: 1 } } })]);
    visitors.outage = Number(image !== 'web:1');
    await world.pass(5_000);
    visitors.outage = 0;
  };
  await release('web:1');
  await release('web:2');
  for (let looks = 0; looks < 8; looks++, await world.pass(SAMPLE_INTERVAL)) assert.equal(await advice(), '');
  await release('web:500');
  await world.pass(MINUTE);
  assert.match(await advice(), /swarm stack rollback shop 2/);
});
