// Tier: rest
/** PostgreSQL 15 with its volume one folder above the image's VOLUME. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';
import { BACKED_UP, database, GuideReader, type StackFile } from './guide-reader.js';
import { clusterWith } from './postgres-stack.js';

const [WRONG, RIGHT] = ['/var/lib/postgresql', '/var/lib/postgresql/data'];
const ORDERS = 'CREATE TABLE orders AS SELECT 42';
/** A later stack looks like a removed one under a new name. */
const START_EMPTY = '--accept-empty-data';

const stack = (volume: object, path: string, more: object = {}): StackFile => ({
  services: { db: database({ volumes: [`db:${path}`], ...more }) },
  volumes: { db: volume },
});

test('a volume above the VOLUME of its image', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  const user = new GuideReader(t, cluster);
  await user.addTarget();

  await t.test('the deploy asks, the status warns, every method fails, and the advice saves the data', async () => {
    user.write(stack({}, WRONG));
    const question = new RegExp(`Mount shop_db at ${RIGHT} instead of ${WRONG},.*--accept anonymous-data`);
    assert.match(await user.refusal('swarm stack deploy shop'), question);
    await user.type('swarm stack deploy --accept anonymous-data shop');
    await user.sql('shop_db', ORDERS);
    const status = await user.statusWith(/not in the volume shop_db/);
    const advice = new RegExp(`mount shop_db at ${RIGHT},`);
    await user.deploy(stack(BACKED_UP.postgres, WRONG));
    await until('the base backup has failed', async () => advice.test(await user.type('swarm volume backups')), {
      everyMs: 1000,
    });
    for (const volume of [
      ...['stop', 'live'].map((method) => ({ 'x-backup': { to: 'vault', method } })),
      BACKED_UP.dump,
    ]) {
      await user.deploy(stack(volume, WRONG));
      assert.match(await user.refusal('swarm volume backup shop_db'), advice);
    }
    const [stop, copy, start] = status.match(/swarm (service (stop|start)|volume cp --replace) [^"]+/g) ?? [];
    user.write(stack(BACKED_UP.dump, RIGHT));
    await user.type(`${stop}; ${copy}; swarm stack deploy shop; ${start}`);
    assert.equal(await user.sql('shop_db', 'TABLE orders'), '42');
    await user.type('swarm volume backup shop_db; swarm stack rm shop');
  });

  for (const method of ['dump', 'postgres'] as const)
    await t.test(`${method}: a restore fails with that mount, and works after the guide's steps`, async () => {
      const [name, volume] = [`${method}_db`, BACKED_UP[method]];
      // The label lets backups through, as they went before 0.14.
      await user.deploy(stack(volume, WRONG, { labels: { 'swarm.cache-volumes': RIGHT } }), method, START_EMPTY);
      await user.sql(name, ORDERS);
      if (method === 'postgres') await user.untilBaseBackup(name);
      await user.type(`swarm volume backup ${name}`);
      const before = new Date().toISOString();
      const isCovered = async (): Promise<boolean> =>
        (await cluster.volumes()).some(
          ({ id, backup_status: { archive } }) => id === name && (!archive || archive.stored_until > before),
        );
      await until('the backups cover that moment', isCovered, { everyMs: 1000 });
      await user.type(`swarm service update --force ${name}`);
      await user.deploy(stack(volume, WRONG), method, '--accept anonymous-data');
      assert.equal(await user.sql(name, `SELECT to_regclass('orders')`), '');
      if (method === 'postgres') {
        // On a slow machine, the base backup of the new database has come before that deploy.
        await user.refusal(`swarm volume backup ${name}`);
        await user.statusWith(/backup of volume postgres_db has failed/);
      }
      for (const flag of ['--test', '--yes'])
        assert.match(
          await user.refusal(`swarm volume restore ${flag} --at ${before} ${name}`),
          new RegExp(`mount ${name} at ${RIGHT},.* --at`),
        );
      user.write(stack(volume, RIGHT));
      await user.type(
        `BEFORE=${before}; ${printedIn('../reference/backup-sets.md', '### After a wrong mount path').replaceAll('shop', method)}`,
      );
      assert.equal(await user.sql(name, 'TABLE orders'), '42');
      await user.type(`swarm stack rm ${method}`);
    });

  await t.test('PGDATA beside the VOLUME is in the volume, and is backed up', async () => {
    const environment = { POSTGRES_PASSWORD: 'open', PGDATA: `${WRONG}/own` };
    await user.deploy(stack(BACKED_UP.dump, WRONG, { environment }), 'own', START_EMPTY);
    await user.type('swarm volume backup own_db; swarm volume restore --test own_db; swarm stack rm own');
  });

  await t.test('a load that leaves the volume empty replaces nothing', async () => {
    const db = { image: 'busybox', init: true, command: 'sleep 1d', volumes: ['db:/db'] };
    const backup = { to: 'vault', method: 'dump', dump: 'cat /db/rows', load: 'cat >/rows', ready: 'true' };
    await user.deploy({ services: { db }, volumes: { db: { 'x-backup': backup } } }, 'empty');
    await user.type(`swarm exec empty_db sh -c 'seq 100 >/db/rows'; swarm volume backup empty_db`);
    for (const flag of ['--test', '--yes'])
      assert.match(await user.refusal(`swarm volume restore ${flag} empty_db`), /"load" has written no data/);
    assert.equal(await user.exec('empty_db', ['tail', '-n1', '/db/rows']), '100');
  });
});
