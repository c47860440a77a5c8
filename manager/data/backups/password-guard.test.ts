/** Judges by what the nodes receive. h3 is the manager, and the volume "data" is on the worker h1. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { runHealthRules } from '../../../model/health/rules.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import type { BackupTargetInput } from '../../../proto/gen/swarm/v1/BackupTarget.js';
import type { BackupTargetSpecInput } from '../../../proto/gen/swarm/v1/BackupTargetSpec.js';
import { makeBackupTarget, makeNode, makeServiceSpec } from '../../../proto/objects.js';
import { ServiceApi } from '../../services/requests/services.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

const DAILY = { managers_schedule: '@daily' };
const OWN = { name: 'managers', address: '/own', credentials: { password: 'sesame' }, ...DAILY };
const SHARED = { code: 'TARGET_SHARED' };

async function create(world: BackupWorld, spec: BackupTargetSpecInput, node = ''): Promise<void> {
  await world.answer(world.targets.create({ spec: makeBackupTarget({ spec }).spec, node, recovery_key: '' }, NEVER));
  await world.pass(MINUTE);
}
async function update(world: BackupWorld, ref: string, change: BackupTargetSpecInput, node = ''): Promise<void> {
  const old = world.targets.get(ref);
  const { spec } = makeBackupTarget({ spec: { ...old.spec, ...change } });
  await world.answer(world.targets.update({ ref, version: old.version.index, spec, node, recovery_key: '' }, NEVER));
  await world.pass(MINUTE);
}
const check = (world: BackupWorld, ref: string, node = '', init = false) =>
  world.answer(world.targets.check({ ref, node, init }, NEVER));
const list = (world: BackupWorld, ref: string, target = '') =>
  world.answer(world.backups.list({ ref, target, cluster_id: '' }, NEVER));

function addService({ cluster }: BackupWorld, name: string, target: string) {
  const container_spec = { image: 'db:1', mounts: [{ type: 'volume' as const, source: name, target: '/data' }] };
  const volumes = [{ source: name, backup: { target, method: 'live' as const } }];
  return new ServiceApi(cluster.options).create({
    spec: makeServiceSpec({ name, task_template: { container_spec }, volumes }),
  });
}
async function setRoles({ cluster }: BackupWorld, role: 'manager' | 'worker', ...ids: string[]): Promise<void> {
  for (const node of ids.map((id) => cluster.view.nodes.get(id)!))
    await cluster.write({ action: 'update', kind: 'node', object: makeNode({ ...node, spec: { role } }) });
}
/** Stores a target as the last release did: without a check, and without a record of who knows its password. */
async function storeUnrecorded(world: BackupWorld, { id = '', spec }: BackupTargetInput): Promise<void> {
  const old = world.cluster.view.backupTargets.get(id);
  const object = makeBackupTarget({ ...old, id, spec: { ...old?.spec, ...spec }, password_known_to: 'unrecorded' });
  await world.cluster.write({ action: old ? 'update' : 'create', kind: 'backup_target', object });
  await world.pass(MINUTE);
}

const whoGot = ({ nodes }: BackupWorld, password: string): string[] =>
  [
    ...new Set(nodes.calls.filter(({ request }) => JSON.stringify(request).includes(password)).map(({ node }) => node)),
  ].sort();

/** Returns what `swarm status` says about passwords. */
function reported({ cluster: { view, clock } }: BackupWorld): string {
  const facts = { view, now: clock.now(), times: computeAlertTimes(view.cluster()), samples: NO_SAMPLES };
  const found = runToCompletion(runHealthRules(facts)).problems.filter(({ rule }) => rule.topic === 'password');
  return found.map(({ title, advice }) => `${title}. ${advice}`).join('\n');
}

test('passwords: a list goes to a worker only for the target of its volume', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  await create(world, { name: 'other', address: '/other', credentials: { password: 'tulip' } });
  await create(world, OWN);
  for (const target of ['other', 'managers'])
    for (const ref of ['data', '_managers', '']) await list(world, ref, target);
  assert.deepEqual([whoGot(world, 'tulip'), whoGot(world, 'sesame')], [['h3'], ['h3']]);
  assert.match((await list(world, '_managers')).repositories[0]?.address ?? '', /^\/own\//, 'it needs no --target');
  await list(world, 'data');
  assert.equal(world.nodes.calls.at(-1)?.node, 'h1');
  // No worker stands in for a manager whose agent is away.
  await world.cluster.setNode('h3', 'down');
  await assert.rejects(list(world, '', 'other'), { code: 'TARGET_NO_NODE' });
  assert.deepEqual(whoGot(world, 'tulip'), ['h3']);
});

test("passwords: no request of an administrator sends that of the managers' backups to a worker", async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  const reserved = { code: 'TARGET_RESERVED' };
  await assert.rejects(create(world, OWN, 'h1'), reserved);
  await create(world, OWN);
  await create(world, { ...OWN, name: 'twin', address: '/twin', managers_schedule: '' });
  for (const target of ['managers', 'twin']) {
    await assert.rejects(check(world, target, 'h1'), reserved);
    await assert.rejects(update(world, target, { region: 'north' }, 'h1'), reserved);
    for (const test of [true, false])
      await assert.rejects(world.request({ test, replace: true, backup: { target } }), reserved);
    await assert.rejects(addService(world, 'files', target), /workers do not get its password/);
  }
  // The backups are still there when their schedule has ended.
  await update(world, 'managers', { managers_schedule: '' });
  await check(world, 'managers', '', true);
  await assert.rejects(check(world, 'managers', 'h1'), reserved);
  await world.pass(2 * DAY);
  assert.deepEqual([whoGot(world, 'sesame'), reported(world)], [['h3'], '']);
});

test("passwords: the managers' backups never begin with one that workers have got, or need", async () => {
  const world = await BackupWorld.withDatabase();
  const same = { credentials: { password: 'hunter2' } };
  await assert.rejects(update(world, 'vault', DAILY), SHARED);
  await world.backUp();
  await create(world, OWN);
  await assert.rejects(update(world, 'managers', same), SHARED);
  await assert.rejects(update(world, 'vault', { credentials: OWN.credentials }), SHARED);
  // The worker may remember it when nothing else does.
  await world.cluster.removeService('db');
  await world.cluster.write({ action: 'remove', kind: 'volume', object: world.cluster.volume() });
  await assert.rejects(update(world, 'vault', DAILY), SHARED);
  await assert.rejects(create(world, { ...OWN, ...same, name: 'second' }), SHARED);
  await create(world, { name: 'tested', address: '/tested', credentials: { password: 'tulip' } }, 'h2');
  await assert.rejects(update(world, 'tested', DAILY), SHARED);
  await update(world, 'tested', { ...DAILY, credentials: { password: 'new' } });
  assert.equal(reported(world), '');
});

test('passwords: a swarm of managers may have one target for all, and hears of it when it gets a worker', async () => {
  const world = await BackupWorld.open();
  await setRoles(world, 'manager', 'h1', 'h2');
  await update(world, 'vault', DAILY);
  await addService(world, 'files', 'vault');
  await world.deploy({ data: { on_loss: 'restore', backup: { target: 'vault', method: 'live' } } });
  assert.match(await world.backUp(), /^succeeded/);
  assert.equal(reported(world), '');

  await setRoles(world, 'worker', 'h2');
  assert.match(reported(world), /^the managers' backups in vault block those of volumes on workers/);
  await world.cluster.setNode('h1', 'down');
  await world.pass(HOUR);
  assert.deepEqual([world.runsOn, whoGot(world, 'hunter2')], ['h3', ['h1', 'h3']]);
});

test('passwords: after an upgrade, a shared target keeps working, and the advice leads to separate ones', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '@daily' });
  await world.backUp();
  await storeUnrecorded(world, { id: 'v', spec: DAILY });
  await world.pass(DAY);
  assert.deepEqual([world.nodes.good().length, world.nodes.good('c/_managers').length], [2, 2]);
  assert.match(await world.restore({ test: true }), /^succeeded/);
  await addService(world, 'files', 'vault');
  await update(world, 'vault', { managers_schedule: '@hourly', credentials: { password: 'added' } });

  assert.match(reported(world), /in vault are open to workers.*create --managers-schedule @hourly managers ADDRESS"$/);
  await create(world, OWN);
  assert.match(reported(world), /^[^\n]*"swarm backup-target update --managers-schedule '' vault"$/);
  await update(world, 'vault', { managers_schedule: '' });
  assert.match((await check(world, 'vault')).warnings.join(), /still in \/backups\/c\/_managers/);
  assert.match(reported(world), /Delete the old backups in the target's folder c\/_managers.*target check vault"$/);
  world.nodes.repositories.delete('c/_managers');
  world.nodes.deleted.add('c/_managers');
  await check(world, 'vault');
  assert.equal(reported(world), '');
  assert.deepEqual(
    (await list(world, '', 'vault')).repositories.map(({ volume_id, err }) => [volume_id, err]),
    [['data', '']],
  );
  assert.deepEqual(whoGot(world, 'sesame'), ['h3']);
});

test('passwords: a target without a record is judged by its volumes', async () => {
  const world = await BackupWorld.open();
  await storeUnrecorded(world, { id: 'own', spec: OWN });
  await assert.rejects(check(world, 'managers', 'h1'), { code: 'TARGET_RESERVED' });
  await world.deploy({ data: { backup: { target: 'vault', method: 'live' } } });
  assert.equal(reported(world), '');
  // No worker has needed this password so far, but the next backup must not fail.
  await storeUnrecorded(world, { id: 'twin', spec: { ...OWN, name: 'twin', credentials: { password: 'hunter2' } } });
  assert.match(reported(world), /^the managers' backups in twin are open to workers/);
  assert.match(await world.backUp(), /^succeeded/);
  assert.equal(world.targets.get('twin').password_known_to, 'workers');
});
