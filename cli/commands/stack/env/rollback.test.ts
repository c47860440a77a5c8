// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { teamSwarm } from '../../../testing/checkout.js';

const SHOP = { 'compose.yaml': 'services: {web: {image: "web:${TAG}", environment: {K: "${K:-}"}}}' };
const FAILING = 'deploy --rollback-on-failure --set-env TAG=bad shop';

for (const dotenv of ['TAG=1', 'TAG=1\nK=imported'])
  test(`a failed deploy of a removed stack leaves the values from just before it (${dotenv.length})`, async (t) => {
    const { folder, containerOf } = await teamSwarm(t);
    const ana = folder({ ...SHOP, '.env': dotenv });
    await ana('env import shop');
    await ana('deploy --set-env K=first shop');
    await ana('env set shop K=second');
    await ana('rm --yes shop');
    await ana(FAILING, 1);
    await ana('deploy shop');
    assert.deepEqual([containerOf('shop_web').image, containerOf('shop_web').env], ['web:1', ['K=second']]);
  });

test('failed first deploys take back only what each has set', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const ana = folder({ ...SHOP, '.env': 'TAG=1' });
  await ana('env import shop');
  await ana(`${FAILING} --set-env K=first`, 1);
  await ana('env set shop K=second');
  await ana(FAILING, 1);
  await ana('deploy shop');
  assert.deepEqual([containerOf('shop_web').image, containerOf('shop_web').env], ['web:1', ['K=second']]);
});

test('a rollback across a removal restores the tag of its target', async (t) => {
  const ana = (await teamSwarm(t)).folder({ ...SHOP, '.env': 'TAG=1' });
  await ana('env import shop');
  await ana('deploy shop');
  await ana('deploy --set-env TAG=2 shop');
  await ana('rm --yes shop');
  await ana('deploy --set-env TAG=3 shop');
  for (const number of [2, 1]) {
    await ana(`rollback shop ${number}`);
    assert.match(await ana('env ls shop'), new RegExp(`^TAG +${number} `, 'm'));
  }
});

test('a rollback stores a variable again that a rollback has removed, but not one that a user has', async (t) => {
  const { folder, env } = await teamSwarm(t);
  const withTag = (TAG: string) => folder(SHOP, { env: { ...env, TAG } });
  const ana = folder(SHOP);
  await withTag('1')('deploy shop');
  await ana('deploy --set-env TAG=2 shop');
  await ana('rollback shop 1');
  await ana('rollback shop 2');
  assert.match(await ana('env ls shop'), /^TAG +2 /m);
  await ana('env rm shop TAG');
  await withTag('bad')('deploy --rollback-on-failure shop', 1);
  assert.doesNotMatch(await ana('env ls shop'), /TAG/);
});

test('a rollback restores a PGDATA that the specification has as text', async (t) => {
  const { folder } = await teamSwarm(t);
  const ana = folder({
    'compose.yaml': 'services: {db: {image: "postgres:17", env_file: .env, volumes: ["d:/d"]}}\nvolumes: {d: {}}',
    '.env': 'PGDATA=/d/a\nPOSTGRES_PASSWORD=pl4nted',
  });
  await ana('deploy shop');
  await ana('env import shop');
  await ana('env set --accept-empty-data shop PGDATA=/d/b');
  await ana('rollback --accept-older-data shop');
  assert.match(await ana('env ls shop'), /^PGDATA +\/d\/a .* db$/m);
  assert.doesNotMatch(await ana('plan shop'), / -> /);
  await ana('env rm --accept-empty-data shop PGDATA');
  await ana('rollback --accept-older-data shop');
  assert.match(await ana('env ls shop'), /^PGDATA +\/d\/a /m);
});

for (const keys of ['', 'env_file: .env', 'healthcheck: {test: "ls ${DIR}"}'])
  test(`env set names the service whose command has the data directory as text {${keys}}`, async (t) => {
    const { folder, containerOf } = await teamSwarm(t);
    const ana = folder({
      'compose.yaml': `services: {db: {image: "redis:7", command: "redis-server --dir \${DIR}", ${keys}}}`,
      '.env': 'DIR=/data/a',
    });
    await ana('env import --plain DIR shop');
    await ana('deploy shop');
    assert.match(await ana('env rm shop DIR', 1), /needs the stored variable DIR/);
    for (const value of ['/data/b', '/data/c'])
      assert.match(await folder({})(`env set shop DIR=${value}`), /Warning: shop_db: DIR .*next deploy/);
    assert.match(await ana('env ls shop'), /db \(pending\)/);
    await ana('deploy shop');
    assert.equal(containerOf('shop_db').args.at(-1), '/data/c');
  });
