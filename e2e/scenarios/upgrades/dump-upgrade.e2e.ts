// Tier: rest
/** A dump that 0.8.2 has stored, after its volume has changed to the method postgres. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { Shop } from '../data/postgres-shop.js';
import { upgradeAllDaemons } from './cold-upgrade.js';

const LOADING = {
  load: 'pg_restore --username shop --dbname shop --exit-on-error',
  ready: 'pg_isready --host 127.0.0.1',
};

test('dump upgrade: it restores beside base backups, and the error says which key it needs', async (t) => {
  const old = await available(t, releaseOf('4d6771e6'));
  if (old === undefined) return;
  const shop = await Shop.open(t, 15, async () => {
    const cluster = await Cluster.up(t, 2, 0);
    for (const { name } of cluster.lab.hosts) cluster.lab.install(name, old);
    await cluster.form(2, 1);
    await cluster.waitLongForNodes();
    return cluster;
  });
  if (!shop) return;
  const { cluster } = shop;
  await shop.deploy({ backup: { method: 'dump', dump: 'pg_dump --username shop --format custom shop', ...LOADING } });
  await shop.sql(`CREATE TABLE notes AS SELECT 'dumped' AS note`);
  await cluster.swarm('volume', 'backup', 'shop_db');
  const at = await shop.now();
  await shop.sql(`UPDATE notes SET note = 'later'`);

  await upgradeAllDaemons(cluster);
  await shop.deploy();
  await shop.isProtected();
  assert.equal(await shop.copy('latest', [], 'TABLE notes'), 'later');

  assert.match(await shop.refusal('--yes', '--at', at, 'shop_db'), /Add "load" to the x-backup of shop_db/);
  await shop.deploy({ backup: LOADING });
  assert.equal(await shop.copy('earlier', ['--at', at], 'TABLE notes'), 'dumped');
  assert.match(await shop.restore('--yes', '--at', at, 'shop_db'), /That is the last one before /);
  assert.equal(await shop.sql('TABLE notes'), 'dumped');
});
