import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { localCall } from '../../manager/testing/timeline.js';
import { makeService } from '../../proto/objects.js';
import { watchDisruptions } from './disruptions.js';

const web = makeService({ id: 'w', spec: { name: 'web', routes: [{ host: 'a.test', port: 80 }] } });
const at = (node_id: string, held: number, lost: number) => ({ node_id, service_id: 'w', held, lost });

function between(...answers: ReturnType<typeof at>[][]) {
  const countDisruptions = () => {
    const disruptions = answers.shift();
    return disruptions ? Promise.resolve({ disruptions, proxies: 3 }) : Promise.reject(new Error('too old'));
  };
  const context = {
    cluster: { countDisruptions },
    call: localCall(),
    clock: new SimClock(),
    random: new SeededRandom(1),
  };
  return watchDisruptions(context, [web])();
}

test('disruptions: only what is new counts, on the proxies that have answered twice', async () => {
  assert.deepEqual(
    await between([at('n1', 5, 100), at('n2', 0, 0)], [at('n1', 7, 101), at('n2', 3, 0), at('n3', 9, 9)]),
    [{ service: 'web', held: 5, lost: 1, uncounted: 1 }],
  );
  assert.deepEqual(await between([at('n1', 5, 100)], [at('n1', 5, 100)]), []);
});

test('disruptions: a manager that cannot count fails no deploy', async () => {
  assert.deepEqual(await between(), []);
});
