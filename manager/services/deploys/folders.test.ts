import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { listDesiredFolders, listDesiredFolderVersions } from '../../rules/objects/folder-versions.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

function app(image: string, version: number, more: ServiceSpecInput = {}) {
  const container_spec = {
    mounts: [{ type: 'volume' as const, source: 'shop_src', target: '/src' }],
    project_mounts: [{ path: './src', volume: 'shop_src', digest: String(version).repeat(64) }],
  };
  return shop('shop_app', image, { ...more, task_template: { container_spec } });
}

async function deployed() {
  const world = await DeployWorld.start();
  await world.deploy([app('app:1', 1)]);
  return { world, wanted: () => Number(listDesiredFolderVersions(world.store.view, 'shop')[0]?.digest[0]) };
}

for (const failure_action of ['pause', 'rollback'] as const) {
  test(`folders: an update that fails with ${failure_action} has the old files`, async () => {
    const { world, wanted } = await deployed();
    await world.deploy([app('app:bad', 2, { update_config: { failure_action } })]);
    assert.equal(wanted(), 1);
  });
}

test('folders: a service that has taken its files keeps them if another one fails', async () => {
  const { world, wanted } = await deployed();
  await world.deploy([app('app:2', 2), shop('shop_other', 'other:bad')]);
  await world.pass(60_000);
  assert.deepEqual([world.history.at(-1), wanted()], ['2 deployed failed', 2]);
});

test('folders: a failed release returns to the files before the deploy that it has superseded', async () => {
  const { world, wanted } = await deployed();
  await world.begin([app('app:huge', 2)]);
  await world.pass(2_000);
  await world.deploy([app('app:bad', 3)]);
  assert.equal(wanted(), 1);
});

test('folders: a deploy that times out leaves the files of running tasks alone', async () => {
  const { world } = await deployed();
  await world.deploy([app('app:huge', 2, { update_config: { order: 'start_first' } })], { timeout: 20e9 });
  assert.deepEqual(
    [world.history.at(-1), listDesiredFolders(world.store.view, 'shop')[0]?.is_due],
    ['2 deployed failed', false],
  );
});
