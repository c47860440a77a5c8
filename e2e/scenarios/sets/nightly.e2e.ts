// Tier: rest
/** Default backups beside a rare `x-backup`. Their sets have the files, and PostgreSQL by its WAL archive. */
import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { startNtfy } from '../../receivers/ntfy.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith, psql } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Vault } from './vault.js';

/** The schedule stands for a night that does not come during the test. */
const STACK = `
x-backup: { to: vault, schedule: '0 3 29 2 *' }
services:
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: open }
    volumes: [db:/var/lib/postgresql/data]
  app: { image: busybox, init: true, command: sleep 1d, volumes: [files:/files] }
volumes: { db: {}, files: {} }`;

test('a nightly x-backup: a lost host costs only the writes since the last default set', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () =>
    Cluster.up(t, 2, 2, 1, {}, ['--default-backups=false']),
  );
  if (!cluster) return;
  const ntfy = await available(t, startNtfy(cluster.lab, 'h1'));
  if (!ntfy) return;
  const [vault, chapter, write] = [new Vault(t), chapters(t), folder(t)];
  const sql = async (...statements: string[]): Promise<string> => {
    const ready = ['exec', 'shop_db', 'pg_isready', '--host', '127.0.0.1'];
    await until('the database answers', async () => (await cluster.trySwarm(...ready)).code === 0, { everyMs: 1000 });
    return cluster.swarm('exec', 'shop_db', ...psql('postgres', statements));
  };
  const addOrder = async (name: string): Promise<void> => {
    await sql('CREATE TABLE IF NOT EXISTS orders (name text)', `INSERT INTO orders VALUES ('${name}')`);
    await cluster.swarm('exec', 'shop_app', 'sh', '-c', `echo ${name} >>/files/orders`);
  };
  const readOrders = async () => ({
    rows: await sql('TABLE orders'),
    files: await cluster.swarm('exec', 'shop_app', 'cat', '/files/orders'),
  });
  const getVolume = async (name: string) =>
    must(
      (await cluster.volumes()).find((volume) => volume.name === name),
      `the volume ${name}`,
    );
  let defaultSet = '';

  await chapter('a default set follows that of the night, and stops no task', async () => {
    await vault.addTo(cluster);
    await cluster.swarm('node', 'update', '--availability', 'pause', 'h1');
    await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', write('shop.yml', STACK), 'shop');
    await cluster.swarm('node', 'update', '--availability', 'active', 'h1');
    await addOrder('night');
    assert.match(await cluster.swarm('stack', 'backup', 'shop'), /stored the backup set \w+ in vault/);
    await addOrder('noon');
    const tasks = ['shop_db', 'shop_app'].map((name) => cluster.running(name)[0]?.id);
    // The first default set comes soon, while a later one might take 15 minutes.
    await cluster.swarm('update', '--default-backups');
    await until(
      'the list has a default set',
      async () => {
        const list = ['stack', 'backups', '--target', BUILT_IN_TARGET, '--format', '{{.ID}}', 'shop'];
        defaultSet = (await cluster.swarm(...list)).trim().split('\n')[0] ?? '';
        return defaultSet !== '';
      },
      { everyMs: 5000 },
    );
    assert.deepEqual(
      ['shop_db', 'shop_app'].map((name) => cluster.running(name)[0]?.id),
      tasks,
    );
  });

  await chapter('the host is lost: the files are those of the default set, and the rows those of the WAL', async () => {
    await sql("INSERT INTO orders VALUES ('evening')");
    const committedAt = Date.now();
    const isArchived = async (): Promise<boolean> =>
      parseTime((await getVolume('shop_db')).backup_status.archive?.stored_until ?? '') > committedAt;
    await until('the archive has the last row', isArchived, { everyMs: 2000 });
    await cluster.lab.powerOff('h2');
    await cluster.until('the host is down', () => cluster.node('h2').status.state === 'down');
    t.diagnostic(await cluster.swarm('node', 'restore', '--yes', 'h2'));
    await cluster.until('the app runs again', () =>
      cluster.running('shop_app').some(({ node_id }) => node_id === cluster.node('h1').id),
    );
    assert.deepEqual(await readOrders(), { rows: 'night\nnoon\nevening\n', files: 'night\nnoon\n' });
  });

  await chapter('a restore of the default set takes the database back to its moment', async () => {
    await addOrder('spam');
    t.diagnostic(await cluster.swarm('stack', 'restore', '--yes', '--set', defaultSet, 'shop'));
    assert.deepEqual(await readOrders(), { rows: 'night\nnoon\n', files: 'night\nnoon\n' });
  });

  await chapter('a failing target raises its alert, although the default set is fresh', async () => {
    await cluster.swarm('alert', 'add', ...ntfy.args);
    renameSync(vault.address, join(dirname(write('empty')), 'vault'));
    writeFileSync(vault.address, '');
    assert.equal((await cluster.trySwarm('stack', 'backup', 'shop')).code, 1);
    const isAlerted = async (): Promise<boolean> =>
      (await ntfy.messages()).some(({ title, text }) =>
        /the backup of stack shop has failed/i.test(`${title} ${text}`),
      );
    await until('the alert arrives', isAlerted, { everyMs: 2000 });
  });
});
