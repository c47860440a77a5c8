// Tier: rest
/** The WAL archive of 0.12.3 has no positions and no fingerprints, and may have joined two histories. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Shop } from '../data/postgres-shop.js';
import { upgradeAllDaemons } from './cold-upgrade.js';

const NOTES = `SELECT string_agg(note, ' ' ORDER BY note) FROM notes`;
const note = (text: string): string[] => [`INSERT INTO notes VALUES ('${text}')`, 'SELECT pg_switch_wal()'];

test('archive upgrade: an old chain restores as far as it is one history, and no further', async (t) => {
  const old = await available(t, releaseOf('38317acd'));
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
  const chapter = chapters(t);
  const moments = { sound: '', joined: '' };

  await chapter('the old version joins two histories, and restores the abandoned one without a word', async () => {
    await shop.deploy();
    await shop.isProtected();
    await shop.sql('CREATE TABLE notes (note text)', ...note('a'));
    moments.sound = await shop.now();
    const putBack = await shop.snapshotDisk();
    await shop.sql(...note('abandoned'), 'CREATE TABLE more ()');
    await cluster.swarm('service', 'stop', 'shop_db');
    await putBack();
    await shop.sqlOn('h2', 'shop_db', ...['b', 'c', 'd'].flatMap(note));
    await cluster.swarm('service', 'start', 'shop_db');
    await shop.isReceived();
    moments.joined = await shop.now();
    assert.equal(await shop.copy('wrong', [], NOTES), 'a abandoned');
  });

  await chapter('this version restores its sound moments, and refuses the later ones', async () => {
    await upgradeAllDaemons(cluster);
    await until('both nodes answer', async () => (await cluster.trySwarm('volume', 'backups', 'shop_db')).code === 0);
    assert.equal(await shop.copy('sound', ['--at', moments.sound], NOTES), 'a');
    const lack = /are missing all commits after .* the replay has ended at/;
    assert.match(await shop.refusal('--from', 'shop_db', '--at', moments.joined, 'joined'), lack);
    assert.match(await shop.refusal('--test', 'shop_db'), /"swarm volume backup shop_db"/);
  });

  await chapter('the advice of the failed test repairs the backups', async () => {
    await cluster.swarm('volume', 'backup', 'shop_db');
    await shop.sql(...note('e'));
    assert.equal(await shop.copy('whole', [], NOTES), 'a b c d e');
  });
});
