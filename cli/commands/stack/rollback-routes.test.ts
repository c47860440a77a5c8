import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { makeNetwork } from '../../../proto/objects.js';
import { teamSwarm } from '../../testing/checkout.js';

test("stack rollback: a reserved route does not keep an administrator from a holder's revision", async (t) => {
  const { world, folder } = await teamSwarm(t);
  const { store } = world;
  if (![...store.view.networks.values()].some(({ spec }) => spec.ingress)) {
    const object = makeNetwork({ id: 'mesh', spec: { name: 'ingress', ingress: true } });
    await store.update(() => [{ action: 'create', kind: 'network', object }]);
  }
  const serving = (host: string) =>
    folder({ 'compose.yaml': `services: {web: {image: "web:1", x-route: "${host}:80"}}` });
  await serving('a.lan')('deploy shop');
  await store.update((view) => {
    const revision = must(view.stackRevisions.byStack('shop')[0], 'the first revision');
    const confinement = { holder: 'ci', volumes: [], stacks: ['shop'], inherited_volumes: [], routes: [], shares: [] };
    return [
      { action: 'update', kind: 'stack_revision', object: { ...revision, confinements: { shop_web: confinement } } },
    ];
  });
  await serving('b.lan')('deploy shop');
  await serving('a.lan')('deploy blog');
  await serving('a.lan')('rm --yes blog');

  assert.match(await serving('a.lan')('rollback shop 1'), /"swarm stack rollback blog" is refused/);
  const { spec, confinement } = must(store.view.services.byName('shop_web'), 'the service');
  assert.deepEqual([spec.routes.map(({ host }) => host), confinement?.holder], [['a.lan'], 'ci']);
});
