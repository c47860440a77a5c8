// Tier: rest
/** The set before an app upgrade has only a moment of PostgreSQL's WAL, on top of the base backup of an earlier set. */
import assert from 'node:assert/strict';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith, psql } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Vault } from './vault.js';

test('app upgrade: a restore point undoes it, also after the set with its base backup has expired', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  await cluster.waitLongForNodes();
  const [vault, chapter] = [new Vault(t), chapters(t)];
  await vault.addAsOnlyTarget(cluster);
  const write = folder(t);
  const deploy = async (image: string): Promise<void> => {
    await cluster.lab.must('h1', ['docker', 'tag', 'busybox', image]);
    const services = {
      app: { image, init: true, command: ['sleep', '1d'], depends_on: ['db'] },
      db: {
        image: 'postgres:15',
        environment: { POSTGRES_PASSWORD: 'open' },
        volumes: ['db:/var/lib/postgresql/data'],
      },
    };
    const stack = { 'x-backup': { to: 'vault', schedule: '@never', keep: { last: 1 } }, services, volumes: { db: {} } };
    const file = write('compose.yaml', JSON.stringify(stack));
    await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop');
  };
  const ask = (statement: string) => cluster.trySwarm('exec', 'shop_db', ...psql('postgres', [statement]));
  const addNote = async (note: string) => assert.equal((await ask(`INSERT INTO notes VALUES ('${note}')`)).code, 0);
  const getVolume = async () => (await cluster.volumes()).find(({ name }) => name === 'shop_db')!;
  const listSets = async (): Promise<string[]> =>
    (await cluster.swarm('stack', 'backups', '--format', '{{.ID}}', 'shop')).trim().split('\n');

  await deploy('app:1');
  await until(
    'the database has a base backup',
    async () => (await getVolume()).backup_status.archive?.has_base === true,
  );
  assert.equal((await ask('CREATE TABLE notes (note text)')).code, 0);
  await cluster.swarm('stack', 'backup', 'shop');
  const base = (await getVolume()).backup_status.last_snapshot;
  await addNote('before');
  await deploy('app:2');
  await addNote('after');
  assert.equal((await getVolume()).backup_status.last_snapshot, base);

  const [upgradeSet = '', ...others] = await listSets();
  assert.deepEqual(others, []);
  await cluster.swarm('stack', 'backup', 'shop');
  assert.equal((await listSets())[0], upgradeSet);
  assert.match(await cluster.swarm('stack', 'backups', 'shop'), /before an upgrade, until /);

  await cluster.swarm('stack', 'restore', '--yes', '--set', upgradeSet, 'shop');
  await until('the database answers', async () => (await ask('SELECT 1')).code === 0);
  assert.equal((await ask('SELECT note FROM notes')).stdout, 'before\n');
  assert.match(await cluster.swarm('service', 'ls'), /app:1/);

  const docker = (...args: string[]) =>
    cluster.lab.exec('h1', ['docker', '-H', 'unix:///run/swarm/docker.sock', ...args]);
  const update = async (service: string, source: string, image: string, ...flags: string[]) => {
    await cluster.lab.must('h1', ['docker', 'tag', source, image]);
    return docker('service', 'update', '--no-resolve-image', '--image', image, ...flags, service);
  };
  const listImages = (service: string) => cluster.running(service).map(({ spec }) => spec.container_spec.image);

  await chapter("Docker's client rolls back an app that only calls the database", async () => {
    const { stdout, stderr } = await update(
      'shop_app',
      'busybox',
      'app:3',
      '--args',
      'false',
      '--update-failure-action',
      'rollback',
    );
    assert.match(stdout, /rolled back due to failure|rollback completed/, stderr);
    await cluster.until('the old image runs', () => listImages('shop_app').join() === 'app:1');
  });

  await chapter("Docker's client fails with the reason if the set before the database's upgrade fails", async () => {
    const away = join(dirname(write('empty')), 'vault');
    renameSync(vault.address, away);
    writeFileSync(vault.address, '');
    const { code, stdout, stderr } = await update('shop_db', 'postgres:15', 'postgres:15.1');
    const status = await cluster.trySwarm('status');
    rmSync(vault.address);
    renameSync(away, vault.address);
    assert.deepEqual([code, listImages('shop_db')], [1, ['postgres:15']], stdout);
    assert.match(stderr, /service update paused: .*the backup before the upgrade/);
    assert.match(status.stdout, /the update of shop_db has not happened/i);
    const next = await docker('service', 'update', '--no-resolve-image', 'shop_db');
    assert.equal(next.code, 0, next.stderr);
  });
});
