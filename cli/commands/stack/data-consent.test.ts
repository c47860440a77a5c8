import assert from 'node:assert/strict';
import test from 'node:test';
import { callAs, whole } from '../../../manager/testing/roles.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { makeWriteRecord } from '../../../proto/blank.js';
import { makeNode } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { liveSwarm } from '../../testing/live-swarm.js';

const file = (volume: string): string =>
  `{services: {db: {image: 'db:1', volumes: ['${volume}:/data']}}, volumes: {${volume}: {}}}`;

test('a renamed volume is asked about on a terminal, and a script needs the flag', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  const getVolume = () => world.named('shop_db').spec.task_template.container_spec.mounts[0]?.source;
  const answer = (text: string) => ({
    terminalSize: () => ({ rows: 24, columns: 200 }),
    readLine: (question: string) => Promise.resolve(question.startsWith('Go on without that data?') ? text : ''),
  });
  assert.equal((await deploy(file('orders'))).code, 0);
  for (const [flags, io] of [
    ['', {}],
    ['--yes --accept-older-data', answer('y')],
    ['', answer('n')],
  ] as const) {
    const { code, err } = await deploy(file('order'), flags, io);
    assert.match(err, /its new volume shop_order at \/data starts empty.*--accept-empty-data/);
    assert.deepEqual([code === 0, getVolume()], [false, 'shop_orders']);
  }
  assert.deepEqual([(await deploy(file('order'), '', answer('y'))).code, getVolume()], [0, 'shop_order']);
  assert.deepEqual([(await deploy(file('third'), '--accept-empty-data')).code, getVolume()], [0, 'shop_third']);
});

test('a warning names the flag for its loss only while that flag is missing', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  const reportWrites = async (volume: string): Promise<void> => {
    const { id, data_epoch: epoch } = world.named('shop_db');
    const task = [...world.store.view.tasks.byService(id)].find(isDesiredToRun)!;
    const node = world.store.view.nodes.get(task.node_id)!;
    const record = makeWriteRecord({
      service: 'shop_db',
      volume,
      target: '/data',
      path: '/',
      epoch,
      last_write: '2026-01-01T00:00:00Z',
    });
    const write_records = [...(node.description?.write_records ?? []), record];
    const object = makeNode({ ...node, description: { ...node.description, write_records } });
    await world.write({ action: 'update', kind: 'node', object });
  };
  await deploy(file('orders'));
  await reportWrites('shop_orders');
  for (const [volume, loss, flag, otherFlag] of [
    ['order', /shop_order at \/data starts empty/, '--accept-empty-data', '--accept-older-data'],
    ['orders', /older data from the volume shop_orders/, '--accept-older-data', '--accept-empty-data'],
  ] as const) {
    const planned = await deploy(file(volume), `--dry-run ${otherFlag}`);
    assert.match(planned.out + planned.err, new RegExp(`That takes ${flag}`));
    for (const flags of [`--dry-run ${flag}`, flag]) {
      const { code, out, err } = await deploy(file(volume), flags);
      assert.equal(code, 0, err);
      assert.match(out + err, loss);
      assert.doesNotMatch(out + err, /--accept-/);
    }
    await reportWrites(`shop_${volume}`);
  }
});

test('a plan names the data that a stopped service leaves behind, as the managers do', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  await deploy(file('orders'));
  assert.equal((await run('swarm service stop shop_db')).code, 0);
  const { out, err } = await deploy(file('new').replace('{db:', '{store:'), '--dry-run');
  assert.match(out + err, /stays in the volume shop_orders of shop_db .* That takes --accept-empty-data/);
});

test('a service of another profile is not replaced by a new one', async (t) => {
  const { deploy } = await liveSwarm(t);
  const service = (name: string): string =>
    `${name}: {image: '${name}:1', profiles: [${name}], volumes: ['${name}:/data']}`;
  const both = `{services: {${service('db')}, ${service('mail')}}, volumes: {db: {}, mail: {}}}`;
  for (const profile of ['db', 'mail']) {
    const { code, err } = await deploy(both, `--profile ${profile}`);
    assert.equal(code, 0, err);
    assert.doesNotMatch(err, /starts empty/);
  }
});

test('the managers refuse a renamed volume in a request that has no consent', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  await deploy(file('orders'));
  const { id, version, spec: stored } = world.named('shop_db');
  const spec = JSON.parse(JSON.stringify(stored).replace('shop_orders', 'shop_order')) as ServiceSpec;
  const request = { ref: id, version: version.index, spec };
  await assert.rejects(world.api().updateService(whole('UpdateService', request), callAs('admin')), {
    code: 'EMPTY_DATA',
  });
});
