import assert from 'node:assert/strict';
import test from 'node:test';
import { DeployWorld, shop } from '../../testing/deploys.js';

const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
const WEB = shop('web', 'web:1', {
  mode: { replicated: { replicas: 3 } },
  task_template: { container_spec: { mounts: [{ type: 'volume', source: 'files', target: '/app/files' }] } },
});

const REMOVALS: Record<string, (world: DeployWorld) => Promise<unknown>> = {
  'a deploy has pruned': (world) => world.deploy([shop('other', 'other:1')], { remove_services: ['web'] }),
  'was removed with its stack': (world) => world.api().removeService({ ref: 'web' }, call),
};

for (const [how, remove] of Object.entries(REMOVALS))
  test(`a rollback brings back a service of Docker's client that ${how}, with a copy on each node`, async () => {
    const world = await DeployWorld.start();
    await world.addNode('n2');
    await world.api().createService({ spec: WEB, docker_semantics: true }, call);
    await world.pass(60_000);
    await remove(world);
    await world.pass(60_000);
    const plan = (is_rollback: boolean) =>
      world.api().preview({ specs: [WEB], remove_services: [], networks: [], is_rollback }, call);
    assert.match((await plan(false)).data_problems[0]?.text ?? '', /all replicas depend on one host/);
    assert.deepEqual((await plan(true)).data_problems, []);
    await world.begin([WEB], { restores: 1 });
    await world.until(() => world.store.view.services.byName('web') !== undefined);
    const { docker_semantics, separate_volumes } = world.named('web');
    assert.deepEqual([docker_semantics, separate_volumes], [true, ['files']]);
  });
