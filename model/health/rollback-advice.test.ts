import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { AlertWorld } from '../../manager/testing/alerts.js';
import { shop } from '../../manager/testing/deploys.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeWriteRecord } from '../../proto/blank.js';
import { makeNode, makeServiceSpec } from '../../proto/objects.js';
import type { ClusterCall } from '../cluster-api.js';

const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };
const image = (name: string): ServiceSpecInput => ({ task_template: { container_spec: { image: name } } });

async function update(world: AlertWorld, change: ServiceSpecInput, rollback = false): Promise<void> {
  const { id, version, spec } = world.named('app');
  const request = { ref: id, version: version.index, spec: makeServiceSpec({ ...spec, ...change }), rollback };
  await world.api().updateService({ ...request, registry_auth_from: 'spec', note_reapplied: false }, call);
  await world.pass(15_000);
}

async function withService(first: string, more: ServiceSpecInput = {}): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  await world.services.create({ spec: { name: 'app', ...image(first), ...more } }, 'ana');
  await world.pass(15_000);
  return world;
}

async function reportWrite(world: AlertWorld, volume: string): Promise<void> {
  const { id, data_epoch: epoch } = world.named('app');
  const node = world.store.view.nodes.get(world.wanted(id)[0]!.node_id)!;
  const last_write = formatRfc3339(world.clock.now());
  const record = makeWriteRecord({ service: 'app', volume, target: '/data', path: '/', epoch, last_write });
  const write_records = [...(node.description?.write_records ?? []), record];
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  await world.write({ action: 'update', kind: 'node', object });
}

async function waysBack(world: AlertWorld): Promise<unknown[]> {
  return (await world.api().getHealth({}, call)).troubles.map(({ way_back }) => way_back);
}

test('way back: a change by hand is undone for its service alone, also within a stack', async () => {
  const world = await AlertWorld.start();
  for (const name of ['app:1', 'app:2']) await world.deploy([shop('app', name)]);
  await update(world, image('app:bad'));
  assert.deepEqual(await waysBack(world), [{ service: 'app', stack: '', revision: 2 }]);
});

test('way back: a deploy is undone for its whole stack', async () => {
  const world = await AlertWorld.start();
  for (const name of ['app:1', 'app:bad']) await world.deploy([shop('app', name)]);
  assert.deepEqual(await waysBack(world), [{ service: '', stack: 'shop', revision: 1 }]);
});

test('way back: it leads before the change of the tasks, not to a later revision that has the same', async () => {
  const world = await withService('app:1');
  await update(world, image('app:2'));
  await update(world, { labels: { team: 'a' } });
  await world.fail(world.wanted(world.named('app').id)[0]!, {});
  assert.deepEqual(await waysBack(world), [{ service: 'app', stack: '', revision: 1 }]);
});

test('way back: the advice names the same revision', async () => {
  const world = await withService('app:1');
  world.fails = (task) => task.spec.container_spec.image === 'app:bad';
  await update(world, image('app:bad'));
  await update(world, { labels: { team: 'a' } });
  await world.pass(60_000);
  const { troubles } = await world.api().getHealth({}, call);
  assert.match(JSON.stringify(troubles), /rollback --to 1 app/);
});

test('way back: the advice names the data that a rollback would give up', async () => {
  const adviseAfterDeploys = async (volumes: string[]): Promise<string> => {
    const world = await AlertWorld.start();
    for (const [index, source] of volumes.entries()) {
      const container_spec = { env: [`RUN=${index}`], mounts: [{ type: 'volume' as const, source, target: '/data' }] };
      await world.deploy([shop('app', 'app:1', { task_template: { container_spec } })], {
        accepted: { values: ['EMPTY_DATA'] },
      });
      await reportWrite(world, source);
      await world.pass(15_000);
    }
    world.fails = () => true;
    await world.fail(world.wanted(world.named('app').id)[0]!, {});
    await world.pass(60_000);
    const [trouble] = (await world.api().getHealth({}, call)).troubles;
    assert.equal(trouble?.way_back?.revision, 1);
    return trouble.advice;
  };
  assert.doesNotMatch(await adviseAfterDeploys(['first', 'first']), /asks first/);
  assert.match(
    await adviseAfterDeploys(['first', 'second']),
    /A rollback asks first: app would get older data from the volume first .* the volume second [^.]*$/,
  );
});

test('way back: there is none from a first version, a first deploy or a rollback', async () => {
  assert.deepEqual(await waysBack(await withService('app:bad')), [null]);

  const deployed = await AlertWorld.start();
  await deployed.deploy([shop('app', 'app:bad')]);
  assert.deepEqual(await waysBack(deployed), [null]);

  const world = await withService('app:1');
  await update(world, image('app:2'));
  world.fails = () => true;
  await update(world, {}, true);
  assert.deepEqual(await waysBack(world), [null]);
});

test('way back: a job is not rolled back, since that would run its old version again', async () => {
  const world = await withService('app:1', { mode: { replicated_job: {} } });
  await update(world, image('app:bad'));
  await world.pass(60_000);
  assert.deepEqual(await waysBack(world), [null]);
});
