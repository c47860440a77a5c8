import assert from 'node:assert/strict';
import test from 'node:test';
import { checkRights } from '../../model/access/grants.js';
import { makeBackupTarget, makeVolume } from '../../proto/objects.js';
import { callAs, serviceOf, twoStacks } from '../testing/roles.js';

const CI = callAs('deploy');

const backedUp = (target: string, name = 'db', stack = 'shop') => {
  const source = `${stack}_${name}`;
  return serviceOf(stack, name, {
    task_template: { container_spec: { mounts: [{ type: 'volume', source, target: '/data' }] } },
    volumes: [{ source, backup: { target, method: 'live' } }],
  });
};

async function withTargets() {
  const world = await twoStacks();
  const objects = ['vault', 'managers'].map((name) => makeBackupTarget({ id: name, spec: { name } }));
  await world.store.update(() => objects.map((object) => ({ action: 'create', kind: 'backup_target', object })));
  return world;
}
const refusal = (name: string) => ({
  code: 'UNCONFINED',
  message: new RegExp(`uses the target ${name}.*--share target:${name}`),
});

test('role deploy: it may name a backup target only if an administrator has shared that', async () => {
  const { ask, asAdmin } = await withTargets();
  await asAdmin('createService', { spec: backedUp('vault', 'ledger', 'bank') });
  for (const name of ['vault', 'managers', 'shop_vault']) {
    const spec = backedUp(name);
    await assert.rejects(ask(CI, 'preview', { specs: [spec] }), refusal(name));
    if (name === 'shop_vault') continue; // there is no such target
    await assert.rejects(ask(CI, 'createService', { spec }), refusal(name));
    await assert.rejects(ask(CI, 'deployStack', { stack: 'shop', id: 'r1', services: [{ spec }] }), refusal(name));
  }
  checkRights({ role: 'deploy', stacks: ['shop'], shared: ['target:vault'] });
  const sharing = callAs('deploy', ['target:vault']);
  await ask(sharing, 'createService', { spec: backedUp('vault') });
  await assert.rejects(ask(sharing, 'createService', { spec: backedUp('managers', 'more') }), refusal('managers'));
});

test('role deploy: a target that its stack has stays usable, also for new volumes', async () => {
  const { ask, asAdmin } = await withTargets();
  await asAdmin('createService', { spec: backedUp('vault') });
  await ask(CI, 'deployStack', { stack: 'shop', id: 'r1', services: [{ spec: backedUp('vault', 'files') }] });
  await assert.rejects(ask(CI, 'createService', { spec: backedUp('managers', 'more') }), refusal('managers'));
  // The history of the stack still has it.
  await ask(CI, 'removeService', { ref: 'shop_db' });
  await ask(CI, 'preview', { specs: [backedUp('vault')] });
});

test('role deploy: a stack that was removed gets the target of its volumes again', async () => {
  const { ask, store } = await withTargets();
  const left = (name: string, target: string) => makeVolume({ id: name, name, policy: { backup: { target } } });
  const objects = [left('shop_db', 'vault'), left('bank_db', 'managers')];
  await store.update(() => objects.map((object) => ({ action: 'create', kind: 'volume', object })));
  await ask(CI, 'createService', { spec: backedUp('vault') });
  await assert.rejects(ask(CI, 'createService', { spec: backedUp('managers', 'more') }), refusal('managers'));
});
