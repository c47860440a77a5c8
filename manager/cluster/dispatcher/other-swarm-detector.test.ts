import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { createLog, silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { OtherSwarmDetector, type ProbedManagerIdentity } from './other-swarm-detector.js';

test('taken over: a node that is down is explained if its host answers as a manager of another swarm', async (t) => {
  const clock = new SimClock();
  const down = (id: string, host: string) =>
    ({
      action: 'create',
      kind: 'node',
      object: makeNode({ id, status: { state: 'down', message: 'heartbeat failure', addr: host } }),
    }) as const;
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'ours' }) },
    down('moved', '10.0.0.1'),
    down('off', '10.0.0.2'),
    down('old', '10.0.0.3'),
    down('anew', '10.0.0.4'),
    down('odd', '10.0.0.5'),
    { action: 'create', kind: 'node', object: makeNode({ id: 'up', status: { state: 'ready', addr: '10.0.0.6' } }) },
  ]);
  const answers: Record<string, ProbedManagerIdentity> = {
    '10.0.0.1:2377': { nodeId: 'x', clusterId: 'theirs' },
    '10.0.0.3:2377': { nodeId: 'old', clusterId: 'ours' },
    '10.0.0.4:2377': { nodeId: 'y', clusterId: 'ours' },
    '10.0.0.5:2377': { nodeId: 'z', clusterId: 'run "this"' },
  };
  const asked: string[] = [];
  const ask = (addr: string): Promise<ProbedManagerIdentity | undefined> => {
    asked.push(addr);
    return Promise.resolve(answers[addr]);
  };
  const onFatal = (error: unknown): void => assert.fail(String(error));
  const loop = new OtherSwarmDetector({
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal,
    probeIdentity: ask,
    port: 2377,
  });
  loop.start();
  t.after(() => loop.stop());
  const message = (id: string): string => store.view.nodes.get(id)?.status.message ?? '';
  await clock.advance(30_000);
  assert.match(message('moved'), /^in another swarm: its host is a manager of swarm theirs now.*"swarm node rm moved"/);
  assert.match(message('old'), /^in another swarm: it is still a manager of this swarm as it was before a restore/);
  for (const id of ['off', 'anew', 'odd']) assert.equal(message(id), 'heartbeat failure');
  assert.equal(asked.length, 5);
  await clock.advance(30_000);
  assert.equal(asked.length, 8, 'what is known is not asked again');
});

test('taken over: no reason is logged for a node that has returned before its host answered', async (t) => {
  const clock = new SimClock();
  const nodes = ['gone', 'back'].map((id) => {
    const object = makeNode({ id, status: { state: 'down', addr: id } });
    return { action: 'create', kind: 'node', object } as const;
  });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'ours' }) },
    ...nodes,
  ]);
  const ask = async (addr: string): Promise<ProbedManagerIdentity> => {
    if (addr === 'back:2377')
      await store.update((view) => {
        const object = makeNode({ ...view.nodes.get('back'), status: { state: 'ready' } });
        return [{ action: 'update', kind: 'node', object }];
      });
    return { nodeId: 'x', clusterId: 'theirs' };
  };
  const logged: string[] = [];
  const log = createLog('warn', { write: (line) => void logged.push((JSON.parse(line) as { node: string }).node) });
  const onFatal = (error: unknown): void => assert.fail(String(error));
  const loop = new OtherSwarmDetector({
    store,
    clock,
    random: new SeededRandom(1),
    log,
    onFatal,
    probeIdentity: ask,
    port: 2377,
  });
  loop.start();
  t.after(() => loop.stop());
  await clock.advance(30_000);
  assert.deepEqual(logged, ['gone']);
});

test('taken over: many nodes that are down are asked a few at a time, and a manager that stops waits for none', async () => {
  const clock = new SimClock();
  const nodes = Array.from({ length: 120 }, (_, i) => {
    const object = makeNode({ id: `n${i}`, status: { state: 'down', addr: `10.0.0.${i}` } });
    return { action: 'create', kind: 'node', object } as const;
  });
  const store = await storeWith(clock, nodes);
  const silent: ((answer: undefined) => void)[] = [];
  const ask = (): Promise<ProbedManagerIdentity | undefined> => new Promise((resolve) => silent.push(resolve));
  const onFatal = (error: unknown): void => assert.fail(String(error));
  const loop = new OtherSwarmDetector({
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal,
    probeIdentity: ask,
    port: 2377,
  });
  loop.start();
  await clock.advance(30_000);
  assert.equal(silent.length, 50);
  for (const answer of silent) answer(undefined);
  await clock.advance(0);
  assert.equal(silent.length, 100);
  await loop.stop();
  assert.equal(silent.length, 100);
});
