import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, MINUTE } from '../../../lib/clock.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { withCopy } from '../../../model/volume/copies.js';
import { makeNode } from '../../../proto/objects.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { apiWith } from '../../testing/api.js';
import { VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };
const on = (host: string) => ({ constraints: [`node.hostname==${host}`] });

async function fetchAdvice({ store, clock, options: { random } }: VolumeCluster): Promise<string> {
  const { troubles } = await apiWith({ store, clock, random }).getHealth({}, call);
  return troubles.map(({ advice }) => advice).join('\n');
}
const listCommands = (advice: string): string[] =>
  Array.from(advice.matchAll(/"swarm ((?:volume|node) [^"]+)"/g), ([, command = '']) => command);

/** The data of db is on h1, which is down. Each of `copies` has an older copy of the volume "data". */
async function loseDatabase(db: SpecOverrides = {}, copies: string[] = []): Promise<VolumeCluster> {
  const c = await VolumeCluster.start();
  await c.deploy('db', db);
  const since = formatRfc3339(c.clock.now());
  for (const node_id of copies)
    await c.change(buildVolumeUpdate(withCopy(c.volume(), { node_id, state: 'stale', since })));
  await c.setDown('h1');
  await c.settle(MINUTE);
  return c;
}
const fill = (c: VolumeCluster, host: string): Promise<void> =>
  c.deploy(`ballast-${host}`, { mounts: [], cpus: 2, ...on(host) });

test('advice: a start without the data is offered only while a node has room for the task', async () => {
  const c = await loseDatabase({ cpus: 1 });
  await fill(c, 'h2');
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['volume use --empty data', 'node rm h1']);
  await fill(c, 'h3');
  const advice = await fetchAdvice(c);
  assert.deepEqual(listCommands(advice), ['node rm h1']);
  assert.match(advice, /db would still wait: .*insufficient resources/);
});

test('advice: a copy on a node without room is offered with the move that starts the task', async () => {
  const c = await loseDatabase({ cpus: 1 }, ['h2']);
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['volume use data h2', 'node rm h1']);
  await fill(c, 'h2');
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['volume use data h2', 'volume move data', 'node rm h1']);
  await fill(c, 'h3');
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['node rm h1']);
});

test('advice: the steps for a pinned task with two lost volumes are offered, though none starts it alone', async () => {
  const c = await loseDatabase({ mounts: ['data', 'files'], ...on('h1') });
  const advice = await fetchAdvice(c);
  assert.match(advice, /unpin db with /);
  assert.deepEqual(listCommands(advice), ['volume use --empty data', 'volume use --empty files', 'node rm h1']);
});

test('advice: a volume that may start empty needs no command', async () => {
  const c = await VolumeCluster.start('empty');
  await c.deploy('cache');
  await c.setDown('h1');
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['node rm h1']);
});

test('advice: the removal of a manager is not offered while it would cost the quorum', async () => {
  const c = await VolumeCluster.start();
  const setManager = (id: string, reachability: 'reachable' | 'unreachable'): Promise<void> => {
    const object = makeNode({ ...c.view.nodes.get(id), spec: { role: 'manager' }, manager_status: { reachability } });
    return c.change({ action: 'update', kind: 'node', object });
  };
  for (const id of ['h1', 'h2', 'h3']) await setManager(id, id === 'h1' ? 'unreachable' : 'reachable');
  await c.setDown('h1');
  assert.deepEqual(listCommands(await fetchAdvice(c)), ['node rm --force h1']);
  await setManager('h2', 'unreachable');
  const advice = await fetchAdvice(c);
  assert.deepEqual(listCommands(advice), []);
  assert.match(advice, /rules out the removal/);
});

test('advice: a forced drain names the services that it leaves without a task', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db');
  await c.setSpec('h1', { availability: 'drain' });
  await c.settle(MINUTE);
  assert.match(await fetchAdvice(c), /--deadline 0s h1", which leaves no task of db$/);
});

test('advice: a return to a drained node names what else keeps the task from it', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db', { cpus: 2 });
  await c.setSpec('h1', { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
  await c.settle(MINUTE);
  assert.match(await fetchAdvice(c), /To run tasks there again, use /);
  const node = c.view.nodes.get('h1');
  const description = { ...node?.description, resources: { nano_cpus: 1e9 } };
  await c.change({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  assert.match(await fetchAdvice(c), /db would still wait: .*h1, which cannot take the task/);
});
