import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { JOB, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

async function start() {
  const c = await VolumeCluster.start();
  const cluster = must(c.view.cluster(), 'the cluster');
  const object = { ...cluster, spec: { ...cluster.spec, task_history_retention_limit: 0 } };
  await c.change({ action: 'update', kind: 'cluster', object });
  let version = 0;
  const deploy = async (name: string, more: SpecOverrides = {}): Promise<string> => {
    await c.deploy(name, { image: `app:${++version}`, ...more });
    for (let second = 0; second < 20; second++) await c.settle(1_000);
    return c.task(name).default_hostname;
  };
  return { c, deploy };
}

test('a task with data has one host name through an update, a move and the removal of its service', async () => {
  const { c, deploy } = await start();
  const name = await deploy('shop_mq');
  assert.match(name, /^shop-mq-1-[0-9a-f]{6}$/);
  assert.equal(await deploy('shop_mq'), name);
  await c.begin('move');
  await c.hold();
  await c.end('h2');
  await c.settle(10_000);
  assert.deepEqual([c.task('shop_mq').node_id, c.task('shop_mq').default_hostname], ['h2', name]);
  await c.remove('shop_mq');
  assert.equal(await deploy('shop_mq'), name);
  assert.equal(await deploy('web', { mounts: [] }), '');
  assert.equal(await deploy('reader', { mounts: ['data:ro'] }), '');
  assert.equal(await deploy('job', { ...JOB, mounts: ['other'] }), '');
});

test("a task without a default name keeps running, and later tasks have its container's name", async () => {
  const { c, deploy } = await start();
  await deploy('mq');
  await c.change({ action: 'update', kind: 'task', object: { ...c.task('mq'), default_hostname: '' } });
  const first = c.task('mq');
  await c.settle(60_000);
  assert.deepEqual(c.tasks('mq'), [first]);
  const name = must(first.status.container_status, 'its container').container_id.slice(0, 12);
  assert.deepEqual([await deploy('mq'), await deploy('mq')], [name, name]);
});
