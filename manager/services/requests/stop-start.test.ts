import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { unary } from '../../../proto/rpc/client.js';
import { startCluster, until } from '../../testing/managers.js';
import { World } from '../../testing/orchestrator.js';

const stoppedIn = (w: World): string[] =>
  [...w.store.view.services.values()].filter(({ stopped }) => stopped).map(({ id }) => id);

test('stop: services change in one commit, or in their order if they are too many, and only once', async () => {
  const w = new World();
  const ids = Array.from({ length: limits.transaction_changes_max + 3 }, (_, i) => `s${i}`);
  for (const id of ids) await w.addService(id, {});
  const commits: string[][] = [];
  w.store.watch(({ events }) => commits.push(events.map(({ object }) => object.id)));
  await assert.rejects(w.setStopped(true, 's1', 'nothing'), /service nothing not found/);
  assert.deepEqual(stoppedIn(w), []);
  await w.setStopped(true, 's1', 's0', 's1');
  await w.setStopped(true, ...ids);
  await w.setStopped(true, ...ids);
  assert.deepEqual(commits, [['s1', 's0'], ids.slice(2, -1), ids.slice(-1)]);
});

test('stop: an update keeps a service stopped, and a new service of a stopped stack is stopped too', async (t) => {
  const [host] = await startCluster(t, ['a']);
  const { control, manager } = host!;
  await until('it leads', () => manager.raftStatus.leader);
  const specOf = (name: string, image = 'v1') => ({
    name,
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { container_spec: { image } },
  });
  const create = async (name: string) => (await unary(control, 'CreateService', { spec: specOf(name) })).stopped;
  assert.equal(await create('db'), false);
  const read = await unary(control, 'GetService', { ref: 'db' });
  await unary(control, 'SetStopped', { refs: ['db'], stopped: true });
  const request = { ref: 'db', version: read.version?.index ?? 0, spec: specOf('db', 'v2') };
  assert.equal((await unary(control, 'UpdateService', request)).stopped, true);
  const { services } = await unary(control, 'Preview', { specs: [specOf('db', 'v3'), specOf('web')] });
  assert.deepEqual(
    services.map(({ created_tasks }) => created_tasks),
    [0, 0],
  );
  assert.equal(await create('web'), true);
  await unary(control, 'SetStopped', { refs: ['db'], stopped: false });
  assert.equal(await create('worker'), false);
});
