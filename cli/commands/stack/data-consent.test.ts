import assert from 'node:assert/strict';
import test from 'node:test';
import { callAs, whole } from '../../../manager/testing/roles.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { makeWriteRecord } from '../../../proto/blank.js';
import { makeNode } from '../../../proto/objects.js';
import type { WriteRecordInput } from '../../../proto/gen/swarm/v1/WriteRecord.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { liveSwarm, type LiveSwarm } from '../../testing/live-swarm.js';

const file = (volume: string): string =>
  `{services: {db: {image: 'db:1', volumes: ['${volume}:/data']}}, volumes: {${volume}: {}}}`;

const readAdvisedFlags = ({ err }: { err: string }): string =>
  /run swarm with (.*)$/m.exec(err)?.[1] ?? assert.fail(err);

async function reportWrites(world: LiveSwarm['world'], service: string, written: WriteRecordInput): Promise<void> {
  const { id, data_epoch: epoch } = world.named(service);
  const task = [...world.store.view.tasks.byService(id)].find(isDesiredToRun)!;
  const node = world.store.view.nodes.get(task.node_id)!;
  const last_write = '2026-01-01T00:00:00Z';
  const record = makeWriteRecord({ service, target: '/data', path: '/', epoch, last_write, ...written });
  const write_records = [...(node.description?.write_records ?? []), record];
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  await world.write({ action: 'update', kind: 'node', object });
}

test('a consent that stays in a pipeline does not answer a later typo', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  await deploy(file('trial'));
  const flags = readAdvisedFlags(await deploy(file('orders')));
  assert.equal((await deploy(file('order'), flags)).code, 1, 'a typo in the change that adds the consent');
  assert.equal((await deploy(file('orders'), flags)).code, 0);
  assert.equal((await deploy(file('orders'), flags)).code, 0, 'the next run of the pipeline');
  const typo = await deploy(file('order'), flags);
  assert.match(typo.err, /^Error: shop_db: its new volume shop_order at \/data starts empty/m);
  assert.equal(world.named('shop_db').spec.task_template.container_spec.mounts[0]?.source, 'shop_orders');
});

test('a consent does not answer the same return to older data a second time', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  const use = async (volume: string, flags: string): Promise<void> => {
    assert.equal((await deploy(file(volume), flags)).code, 0);
    await reportWrites(world, 'shop_db', { volume: `shop_${volume}` });
  };
  await use('old', '');
  await use('new', '--accept empty-data=shop_db');
  const flags = readAdvisedFlags(await deploy(file('old')));
  await use('old', flags);
  await use('new', '--accept-older-data');
  assert.match(
    (await deploy(file('old'), flags)).err,
    /^Error: shop_db would get older data from the volume shop_old/m,
  );
});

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
    assert.match(err, /its new volume shop_order at \/data starts empty.*--accept empty-data=shop_db@/);
    assert.deepEqual([code === 0, getVolume()], [false, 'shop_orders']);
  }
  assert.deepEqual([(await deploy(file('order'), '', answer('y'))).code, getVolume()], [0, 'shop_order']);
  assert.deepEqual([(await deploy(file('third'), '--accept-empty-data')).code, getVolume()], [0, 'shop_third']);
});

test('a warning names the flag for its loss only while that flag is missing', async (t) => {
  const { world, deploy } = await liveSwarm(t);
  await deploy(file('orders'));
  await reportWrites(world, 'shop_db', { volume: 'shop_orders' });
  for (const [volume, loss, flag, otherFlag] of [
    ['order', /shop_order at \/data starts empty/, '--accept-empty-data', '--accept-older-data'],
    ['orders', /older data from the volume shop_orders/, '--accept-older-data', '--accept-empty-data'],
  ] as const) {
    const planned = await deploy(file(volume), `--dry-run ${otherFlag}`);
    assert.match(planned.out + planned.err, new RegExp(`That takes ${flag.replace('accept-', 'accept ')}=shop_db@`));
    for (const flags of [`--dry-run ${flag}`, flag]) {
      const { code, out, err } = await deploy(file(volume), flags);
      assert.equal(code, 0, err);
      assert.match(out + err, loss);
      assert.doesNotMatch(out + err, /--accept/);
    }
    await reportWrites(world, 'shop_db', { volume: `shop_${volume}` });
  }
});

test('a plan names the data that a stopped service leaves behind, as the managers do', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  await deploy(file('orders'));
  assert.equal((await run('swarm service stop shop_db')).code, 0);
  const { out, err } = await deploy(file('new').replace('{db:', '{store:'), '--dry-run');
  assert.match(out + err, /stays in the volume shop_orders of shop_db .* That takes --accept empty-data=shop_store@/);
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
