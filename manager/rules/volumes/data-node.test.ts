import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeTask } from '../../../proto/objects.js';
import { World } from '../../testing/orchestrator.js';
import { findSlotDataNode } from './data-node.js';

const database = (image: string, source: string): ServiceSpecInput => ({
  mode: { replicated: { replicas: 1 } },
  task_template: { container_spec: { image, mounts: [{ type: 'volume', source, target: '/data' }] } },
});

/** Its volumes are dispensable. For other volumes, their records decide where a task runs, and not the earlier tasks. */
async function world(spec: ServiceSpecInput): Promise<World> {
  const w = new World();
  await w.createCluster({ on_loss: 'empty' });
  for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
  await w.addService('db', spec);
  await w.settle();
  return w;
}
const last = (w: World) => w.tasks('db').at(-1);

test('data: the next task of a slot names the node with the data, after an update and after failures', async () => {
  const w = await world(database('v1', 'data'));
  const first = last(w);
  assert.deepEqual([first?.data_node_id, first?.status.state], ['', 'running']);
  const home = first?.node_id;

  await w.setService('db', database('v2', 'data'));
  await w.decide();
  assert.equal(last(w)?.data_node_id, home);

  w.fails = () => true; // a task that never ran has left no data anywhere
  for (let i = 0; i < 20; i++) {
    await w.decide();
    await w.work();
    await w.clock.advance(5_000);
  }
  assert.ok(w.tasks('db').length > 3);
  assert.equal(last(w)?.data_node_id, home);
});

test('data: while the node with the data is briefly down, a task that failed there gets no successor', async () => {
  const w = await world(database('v1', 'data'));
  const home = last(w)!.node_id;
  w.rejects = () => true; // the image was removed, and its registry does not respond
  await w.report(last(w)!, 'failed');
  while (last(w)?.status.state !== 'rejected' || last(w)?.start_after === '') {
    const { wakeAt } = await w.decide();
    if (!(await w.work()) && wakeAt !== undefined) await w.clock.advance(wakeAt - w.clock.now());
  }
  const before = w.tasks('db').length;
  await w.setNode(home, { status: { state: 'down', down_since: formatRfc3339(w.clock.now()) } });
  await w.clock.advance(limits.restart_backoff_ms_max - 1);
  await w.decide();
  assert.equal(w.tasks('db').length, before);
  await w.setNode(home, { status: { state: 'ready' } });
  await w.decide();
  assert.equal(w.tasks('db').length, before + 1);
});

test('data: a service that is scaled to 0 and back, or down and up, finds its data again', async () => {
  const w = await world({ ...database('v1', 'data'), mode: { replicated: { replicas: 3 } } });
  const homes = () => new Map(w.wanted('db').map((task) => [task.slot, task.node_id]));
  const before = homes();
  for (const replicas of [1, 0]) {
    await w.setService('db', { mode: { replicated: { replicas } } });
    await w.settle();
    for (const task of w.tasks('db').filter(({ desired_state }) => desired_state === 'remove'))
      await w.write({ action: 'remove', kind: 'task', object: task }); // as the reaper does
    assert.equal(w.wanted('db').length, replicas);
  }
  await w.setService('db', { mode: { replicated: { replicas: 3 } } });
  await w.decide();
  for (const { slot, data_node_id } of w.wanted('db')) assert.equal(data_node_id, before.get(slot));
  assert.equal(w.wanted('db').length, 3);
  await w.removeService('db');
  await w.decide();
  assertEvery(w.tasks('db'), ({ desired_state }) => desired_state === 'remove');
});

test('data: a version that ended at once on another node has left no data there', async () => {
  const w = await world(database('v1', 'data'));
  const service = w.service('db');
  const ran = (node_id: string, seconds: number) =>
    makeTask({
      node_id,
      spec: service.spec.task_template,
      status: { state: 'failed' },
      running_since: formatRfc3339(0),
      updated_at: formatRfc3339(seconds * 1_000),
    });
  assert.equal(findSlotDataNode([ran('n1', 60), ran('n2', 1)], service, w.store.view), 'n1');
  assert.equal(findSlotDataNode([ran('n1', 60), ran('n2', 20)], service, w.store.view), 'n2');
  assert.equal(findSlotDataNode([ran('n1', 1), ran('n2', 1)], service, w.store.view), 'n2');
});

test('data: a slot without local volumes, with other ones, or with a task that still serves goes anywhere', async () => {
  const plain = { task_template: { container_spec: { image: 'v2' } } };
  const shared = {
    type: 'volume',
    source: 'data',
    target: '/data',
    volume_options: { driver_config: { name: 'local', options: { type: 'nfs', device: ':/data' } } },
  } as const;
  const changes: ServiceSpecInput[] = [
    plain,
    database('v2', 'other'),
    { task_template: { container_spec: { image: 'v2', mounts: [shared] } } },
    { ...database('v2', 'data'), update_config: { order: 'start_first' } },
  ];
  for (const change of changes) {
    const w = await world(database('v1', 'data'));
    await w.setService('db', change);
    await w.decide();
    assert.equal(last(w)?.spec.container_spec.image, 'v2');
    assert.equal(last(w)?.data_node_id, '');
  }
});
