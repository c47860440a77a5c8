import assert from 'node:assert/strict';
import test from 'node:test';
import type { BackupTargetSpecInput } from '../../../proto/gen/swarm/v1/BackupTargetSpec.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

const CREDENTIALS = { password: 'hunter2', access_key_id: 'AKID', secret_access_key: 'sesame' };
const S3 = { name: 'cloud', address: 's3:https://s3.example.com/bucket', credentials: CREDENTIALS };

const specOf = (spec: BackupTargetSpecInput) => makeBackupTarget({ spec }).spec;
const create = (world: BackupWorld, spec: BackupTargetSpecInput) =>
  world.answer(world.targets.create({ spec: specOf(spec), node: '', recovery_key: '' }, NEVER));
function update(world: BackupWorld, change: BackupTargetSpecInput) {
  const { spec, version } = world.targets.get('cloud');
  const request = {
    ref: 'cloud',
    version: version.index,
    spec: specOf({ ...spec, ...change }),
    node: '',
    recovery_key: '',
  };
  return world.answer(world.targets.update(request, NEVER));
}
const storedCredentials = ({ cluster }: BackupWorld) => cluster.view.backupTargets.byName('cloud')?.spec.credentials;

test('targets: only the node that tests one gets its credentials, and no answer has them', async () => {
  const world = await BackupWorld.open();
  const answers = [
    await create(world, S3),
    await update(world, { region: 'north' }),
    await world.answer(world.targets.check({ ref: 'cloud', node: 'h2', init: false }, NEVER)),
    world.targets.list(),
    world.targets.get('cloud'),
  ];
  assert.doesNotMatch(JSON.stringify(answers), /hunter2|AKID|sesame/);
  assert.deepEqual(
    world.nodes.requests('target-check').map(({ target, create }) => [target.credentials?.password, create]),
    [
      ['hunter2', true],
      ['hunter2', false],
      ['hunter2', false],
    ],
  );
});

test('targets: one that fails its test is not stored, nor are credentials that fail', async () => {
  const world = await BackupWorld.open();
  await create(world, S3);
  world.nodes.fail('target-check', 'access denied');
  await assert.rejects(create(world, { ...S3, name: 'other' }), /access denied/);
  await assert.rejects(update(world, { credentials: { secret_access_key: 'new' } }), /access denied/);
  assert.deepEqual([world.targets.list().length, storedCredentials(world)?.secret_access_key], [2, 'sesame']);
  // A schedule can be changed while the target is down.
  await update(world, { managers_keep: { last: 1 } });
  world.nodes.heal();
  await update(world, { credentials: { secret_access_key: 'new' } });
  assert.deepEqual(storedCredentials(world), { ...CREDENTIALS, secret_access_key: 'new', ssh_key: '' });
});

test('targets: bad input is refused before a node is asked', async () => {
  const world = await BackupWorld.open();
  const refusals: [BackupTargetSpecInput, RegExp][] = [
    [{ name: 'vault' }, /backup target vault already exists/],
    [{ name: 'a b' }, /invalid name of a backup target "a b"/],
    [{ credentials: null }, /the password must be given/],
    [{ managers_schedule: 'nightly' }, /invalid schedule "nightly"/],
    [{ known_hosts: 'x'.repeat(200_000) }, /the size of a backup target in bytes is limited/],
  ];
  for (const [change, refusal] of refusals) await assert.rejects(create(world, { ...S3, ...change }), refusal);
  assert.deepEqual(world.nodes.calls, []);
});

test('targets: one that a service uses cannot be removed', async () => {
  const world = await BackupWorld.withDatabase();
  await assert.rejects(world.targets.remove('vault'), /'vault' is in use by the following service: db$/);
  await world.cluster.removeService('db');
  await world.targets.remove('vault');
  assert.deepEqual(world.targets.list(), []);
});

test('a recovery key is long, differs from the password, keeps its predecessors, and is in no answer', async () => {
  const world = await BackupWorld.open();
  const give = (recovery_key: string, password = '') => {
    const { spec, version } = world.targets.get('vault');
    const changed = makeBackupTarget({ spec: { ...spec, credentials: { password } } }).spec;
    return world.answer(
      world.targets.update({ ref: 'vault', version: version.index, spec: changed, node: '', recovery_key }, NEVER),
    );
  };
  const [first, second] = ['the first recovery key', 'the second recovery key'];
  await assert.rejects(give('short'), /20 to 1024 characters/);
  for (const key of [`${first}\r\n`, second, '']) assert.doesNotMatch(JSON.stringify(await give(key)), /recovery key/);
  await assert.rejects(give('', first), /must differ/);
  assert.deepEqual(world.cluster.view.backupTargets.byName('vault')!.recovery_keys, [second, first]);
});
