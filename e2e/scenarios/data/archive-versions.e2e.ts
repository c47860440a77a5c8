// Tier: rest
/** The method `postgres` on one node, with one image after the other. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { postgresImage } from '../../images/postgres.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { folder } from '../folder.js';
import { ArchivedShop, RECEIVER } from './archived-shop.js';

/** As the image of 18 wants it. Each version has its own folder there. */
const mount = '/var/lib/postgresql';

test('archive: a new major version begins a new base backup', async (t) => {
  const shop = await ArchivedShop.up(t, 1, [postgresImage(15), postgresImage(18)]);
  if (!shop) return;
  const { cluster } = shop;
  const chapter = chapters(t);
  const backup = { method: 'postgres' };

  await chapter('an image without the programs is a problem that says so', async () => {
    const db = { image: DEFAULT_RESTIC_IMAGE, entrypoint: ['sleep', '1d'], init: true, volumes: ['db:/data'] };
    const stack = { services: { db }, volumes: { db: { 'x-backup': { to: 'vault', ...backup } } } };
    const file = folder(t)('other.yml', JSON.stringify(stack));
    await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'other');
    const isKnown = async () => (await cluster.volumes()).some(({ backup_status }) => backup_status.archive?.failure);
    await until('the failure is known', isKnown);
    assert.match((await cluster.trySwarm('status')).stdout, /the image of its service has no psql/);
    await cluster.swarm('stack', 'rm', 'other');
  });

  await chapter('15 is replaced by 18', async () => {
    await shop.deploy({ image: 'postgres:15', mount, backup, environment: { PGDATA: `${mount}/fifteen` } });
    const old = await shop.stored();
    assert.notEqual(await shop.sql('SHOW max_slot_wal_keep_size'), '-1');
    const consents = ['empty-data', 'incompatible-data', 'upgrade-without-backup'].flatMap((one) => ['--accept', one]);
    await shop.deploy({ image: 'postgres:18', mount, backup }, ...consents);
    const next = await shop.reaches(
      '18 has a base backup',
      ({ facts, has_base }) => facts['version'] === '18' && has_base,
    );
    assert.deepEqual([old.facts['version'], next.chain === old.chain], ['15', false]);
  });

  await chapter('the target gets the open segment, and its rows come back', async () => {
    await shop.sql('CREATE TABLE orders AS SELECT generate_series(1, 7)');
    await shop.stored();
    // The receiver's volume would be lost with the only node.
    await cluster.swarm('service', 'scale', `${RECEIVER}=0`);
    const spool = ['--volume', `${RECEIVER}-${cluster.node('h1').id}:/spool`];
    await cluster.lab.must('h1', ['docker', 'run', '--rm', ...spool, LOCAL_IMAGE, 'sh', '-c', 'rm -r /spool/*']);
    await shop.restore();
    assert.equal(await shop.sql('SELECT count(*) FROM orders'), '7');
  });
});
