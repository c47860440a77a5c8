import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { SeededRandom } from '../lib/random.js';
import { localCall } from '../manager/testing/timeline.js';
import { makeService } from '../proto/objects.js';
import { watchDisruptions } from './disruptions.js';

const web = makeService({ id: 'w', spec: { name: 'web', routes: [{ host: 'a.test', port: 80 }] } });
const at = (node_id: string, held: number, lost: number, waiting = 0, cut = 0) => ({
  node_id,
  service_id: 'w',
  held,
  lost,
  waiting,
  cut,
  service_name: 'web',
  errors: 0,
  waits: {} as Record<string, number>,
});

async function between(...answers: ReturnType<typeof at>[][]) {
  const countDisruptions = () => {
    const disruptions = answers.shift();
    return disruptions ? Promise.resolve({ disruptions, proxies: 3 }) : Promise.reject(new Error('no leader'));
  };
  const clock = new SimClock();
  const context = {
    cluster: { countDisruptions },
    call: localCall(),
    clock,
    random: new SeededRandom(1),
  };
  const result = watchDisruptions(context, { updated: [web] })();
  await clock.advance(60_000);
  return result;
}

test('disruptions: only what is new counts, on the proxies that have answered twice', async () => {
  assert.deepEqual(
    await between([at('n1', 5, 100), at('n2', 0, 0)], [at('n1', 7, 101), at('n2', 3, 0), at('n3', 9, 9)]),
    [{ service: 'web', held: 5, lost: 1, cut: 0, errors: 0, longestWait: undefined, hasWaiting: false, uncounted: 1 }],
  );
  assert.deepEqual(await between([at('n1', 5, 100)], [at('n1', 5, 100)]), []);
});

test('disruptions: the count waits for the answers to held requests, but not for ever', async () => {
  assert.deepEqual(await between([at('n1', 0, 0)], [at('n1', 40, 0, 360)], [at('n1', 397, 3)]), [
    { service: 'web', held: 397, lost: 3, cut: 0, errors: 0, longestWait: undefined, hasWaiting: false, uncounted: 2 },
  ]);
  const stuck = Array.from({ length: 100 }, () => [at('n1', 9, 0, 1)]);
  assert.deepEqual(await between([at('n1', 0, 0)], ...stuck, [at('n1', 10, 0)]), [
    { service: 'web', held: 9, lost: 0, cut: 0, errors: 0, longestWait: undefined, hasWaiting: true, uncounted: 2 },
  ]);
});

test('disruptions: a cut request is not also a lost one', async () => {
  const counted = { service: 'web', held: 0, errors: 0, longestWait: undefined, hasWaiting: false, uncounted: 2 };
  assert.deepEqual(await between([at('n1', 0, 1, 0, 1)], [at('n1', 0, 4, 0, 3)]), [{ ...counted, lost: 1, cut: 2 }]);
  assert.deepEqual(await between([at('n1', 0, 0)], [at('n1', 0, 0, 0, 1)]), [{ ...counted, lost: 0, cut: 1 }]);
});

test('disruptions: a manager that cannot count fails no deploy', async () => {
  assert.deepEqual(await between(), []);
});

test('disruptions: the longest wait and the errors are those since the start, on any proxy', async () => {
  const before = [{ ...at('n1', 3, 0), errors: 5, waits: { 40: 1, 2: 2 } }, at('n2', 0, 0)];
  const after = [
    { ...at('n1', 4, 0), errors: 7, waits: { 40: 1, 2: 3 } },
    { ...at('n2', 2, 0), errors: 1, waits: { 9: 1, 11: 1 } },
  ];
  assert.deepEqual(await between(before, after), [
    { service: 'web', held: 3, lost: 0, cut: 0, errors: 3, longestWait: 11_000, hasWaiting: false, uncounted: 1 },
  ]);
});
