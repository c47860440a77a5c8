// Tier: promises
/** The command against the managers' real code, with a target in memory. */
import assert from 'node:assert/strict';
import test, { before, type TestContext } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { NEVER } from '../../../manager/data/backups/testing/backup-world.js';
import { prepareVirtualTime, SetWorld } from '../../../manager/services/backup-sets/testing/set-world.js';
import { callAs, twoStacks, whole } from '../../../manager/testing/roles.js';
import { specOf } from '../../../manager/testing/volume-cluster.js';
import { makeArchiveStatus } from '../../../proto/blank.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

before(() => Promise.all([prepareVirtualTime(), import('../../../manager/services/backup-sets/delete.js')]));

const SHOP = ['c/_stack.shop', 'c/shop_a', 'c/shop_b'];

/** The stack "shop" has one set. */
async function start(t: TestContext) {
  const world = await SetWorld.open();
  const { cluster, nodes } = world;
  nodes.more['archive-list'] = () => ({ parts: [] });
  assert.match(await world.backUp(), /^succeeded/);
  const shell = await FakeSwarm.start({
    DeleteStackBackups: (request: object) =>
      world.answer(world.api.delete(whole('deleteStackBackups', request), NEVER)),
  });
  t.after(() => shell.stop());
  const [sample] = nodes.repositories.get('c/shop_a')!;
  return {
    world,
    run: (line: string, answer = '') =>
      shell.swarm(['stack', 'backups', ...line.split(' ')], { readLine: () => Promise.resolve(answer) }),
    listFilled: () => [...nodes.repositories].flatMap(([name, { length }]) => (length > 0 ? name : [])).sort(),
    removeShop: async () => {
      for (const name of ['shop_a', 'shop_b']) await cluster.remove(name);
      await cluster.settle(60_000);
    },
    /** `stacks`: whose sets have the volume. */
    addBackups: (name: string, ...stacks: string[]) => {
      const { set: _, ...plain } = sample!;
      nodes.repositories.set(name, [plain, ...stacks.map((stack) => ({ ...plain, set: { id: 's', stack } }))]);
    },
  };
}

test('backups are deleted only after the removal of the stack, and after a confirmation', async (t) => {
  const { world, run, listFilled, removeShop } = await start(t);
  assert.match((await run('--delete --yes shop')).err, /it still exists. First run "swarm stack rm shop"/);
  await removeShop();
  const planned = await run('--delete --dry-run --yes shop');
  assert.match(
    planned.out,
    /^- 1 backup set in .*\/c\/_stack.shop\n- \d backups of the volume shop_a in .*\n- .* shop_b .*\n$/,
  );
  const declined = await run('--delete shop', 'n');
  assert.deepEqual([planned.code, declined.code, declined.out, listFilled()], [0, 1, planned.out, SHOP]);
  assert.equal((await run('--delete shop', 'y')).code, 0);
  assert.deepEqual(listFilled(), []);
  assert.equal(world.cluster.volume('shop_a').backup_status.last_good_at, '', 'it would count as protected');
  const again = await run('--delete --yes shop');
  assert.deepEqual([again.code, again.err], [0, 'There are no backups of the stack shop to delete.\n']);
});

test('nothing is deleted while a service uses a volume, or a receiver has WAL of it', async (t) => {
  const { world, run, listFilled, removeShop } = await start(t);
  const { cluster } = world;
  await removeShop();
  await cluster.deploy('reader', { mounts: ['shop_b:ro'] });
  assert.match((await run('--delete --yes shop')).err, /the service reader uses its volume shop_b/);
  await cluster.remove('reader');
  const volume = cluster.volume('shop_a');
  const backup_status = { ...volume.backup_status, archive: makeArchiveStatus({ left_nodes: ['h3'] }) };
  await cluster.change({ action: 'update', kind: 'volume', object: { ...volume, backup_status } });
  assert.match((await run('--delete --yes shop')).err, /h3 has yet to store the last WAL of shop_a/);
  assert.deepEqual(listFilled(), SHOP);
});

test('the backups of other stacks and clusters stay, and those in doubt until the user names them', async (t) => {
  const { world, run, listFilled, removeShop, addBackups } = await start(t);
  await removeShop();
  await world.release([specOf('bank_db', { mounts: [] })], 'bank');
  addBackups('c/shop_logs');
  addBackups('c/named', 'shop');
  addBackups('c/shop_test_db');
  addBackups('c/shop_eu_db', 'shop_eu');
  addBackups('c/shared', 'shop', 'bank');
  for (const name of ['c/_stack.bank', 'c/_managers', 'c/bank_db', 'old/_stack.shop', 'old/shop_a']) addBackups(name);
  const others = ['c/_managers', 'c/_stack.bank', 'c/bank_db', 'c/shared', 'c/shop_eu_db'];
  const { err } = await run('--delete --yes shop');
  assert.match(err, /volume shared stay, since the sets of the stack bank include it/);
  assert.match(err, /volume shop_test_db stay, .* add --volume shop_test_db/);
  assert.deepEqual(listFilled(), [...others, 'c/shop_test_db', 'old/_stack.shop', 'old/shop_a']);
  await run('--delete --yes --volume shop_test_db --volume shared shop');
  await run('--delete --yes --cluster old shop');
  assert.deepEqual(listFilled(), others);
});

test('after an interruption, no set lacks a volume, and the same command finishes', async (t) => {
  const {
    world: { nodes },
    run,
    listFilled,
    removeShop,
  } = await start(t);
  await removeShop();
  nodes.before = (name) => {
    if (name === 'backup-delete' && nodes.requests(name).length === 2)
      throw swarmError('UNREACHABLE', { addr: 'vault', detail: 'it is down' });
  };
  assert.notEqual((await run('--delete --yes shop')).code, 0);
  assert.deepEqual(listFilled(), ['c/shop_a', 'c/shop_b']);
  assert.equal((await run('--delete --yes shop')).code, 0);
  assert.deepEqual(listFilled(), []);
});

test('a repository that appears after the question stays, and a stack that returns ends the deletion', async (t) => {
  const { world, run, listFilled, removeShop, addBackups } = await start(t);
  const { nodes } = world;
  await removeShop();
  nodes.before = (name) => void (name === 'archive-list' && addBackups('c/shop_late'));
  await run('--delete --yes shop');
  assert.deepEqual(listFilled(), ['c/shop_late']);
  const listings = nodes.requests('target-list').length;
  nodes.before = (name) =>
    void (name === 'target-list' && nodes.requests(name).length === listings + 2 && world.deploy({}));
  assert.match((await run('--delete --yes shop')).err, /it still exists/);
  assert.deepEqual(listFilled(), ['c/shop_late']);
});

test('only the role admin deletes backups', async () => {
  const { ask } = await twoStacks();
  for (const role of ['view', 'deploy'] as const)
    await assert.rejects(ask(callAs(role), 'deleteStackBackups', { stack: 'shop' }), { code: 'ACCESS_REFUSED' });
});

test('--dry-run needs --delete, and --yes alone only lists', async (t) => {
  const { run } = await start(t);
  assert.match((await run('--dry-run shop')).err, /need --delete/);
  assert.equal((await run('--dry-run=false --yes shop')).out, (await run('shop')).out);
});
