// Tier: rest
/** Default backups of a PostgreSQL that has outgrown the freeze, in an anonymous volume and in a folder of it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { clusterWith, psql } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { backUpPatiently } from './album.js';

const STACK = `services:
  plain:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: open }
  nested:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: open, PGDATA: /var/lib/postgresql/data/pgdata }
    volumes: [db:/var/lib/postgresql/data]
volumes: { db: {} }`;
const SERVICES = ['shop_plain', 'shop_nested'];
const GROW = `dd if=/dev/zero of="$PGDATA/ballast" bs=1048576 count=${limits.freeze_database_bytes_max / 2 ** 20}`;

test('a PostgreSQL that has outgrown the freeze gets base backups, which restore', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  const sql = async (service: string, ...statements: string[]): Promise<string> => {
    const ready = ['exec', service, 'pg_isready', '--host', '127.0.0.1'];
    await until(`${service} answers`, async () => (await cluster.trySwarm(...ready)).code === 0);
    return (await cluster.swarm('exec', service, ...psql('shop', statements))).trim();
  };
  const listBaseBackupVolumes = async (): Promise<string[]> =>
    (await cluster.volumes()).flatMap(({ name, backup_status }) => (backup_status.has_base_backups ? name : []));

  await cluster.swarm('update', '--default-backups=false');
  await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', folder(t)('shop.yml', STACK), 'shop');
  for (const service of SERVICES) {
    await sql(service, 'CREATE TABLE orders AS SELECT 1', 'CREATE UNLOGGED TABLE sessions AS SELECT 1');
    await cluster.swarm('exec', service, 'sh', '-c', GROW);
  }
  await cluster.swarm('update', '--default-backups');
  await until('both have a base backup', async () => (await listBaseBackupVolumes()).length === 2, { everyMs: 2000 });
  await cluster.swarm('stack', 'backup', 'shop');
  // No later set may take the place of this one.
  await cluster.swarm('update', '--default-backups=false');

  await t.test('stack restore brings back the rows, and says that unlogged tables are empty', async () => {
    for (const service of SERVICES)
      assert.equal(await sql(service, 'DELETE FROM orders', 'SELECT count(*) FROM pg_replication_slots'), '0');
    const { code, stdout, stderr } = await cluster.trySwarm('stack', 'restore', '--yes', 'shop');
    assert.equal(code, 0, stderr);
    assert.match(stdout + stderr, /unlogged tables of PostgreSQL in .*shop_db/);
    for (const service of SERVICES) assert.equal(await sql(service, 'TABLE orders', 'TABLE sessions'), '1');
  });

  await t.test('so does volume restore', async () => {
    await sql('shop_nested', 'DELETE FROM orders');
    const { code, stdout, stderr } = await cluster.trySwarm('volume', 'restore', '--yes', 'shop_db');
    assert.equal(code, 0, stderr);
    assert.match(stdout + stderr, /unlogged tables/);
    assert.equal(await sql('shop_nested', 'TABLE orders'), '1');
  });

  await t.test('a file beside the data folder brings the volume back to the freeze', async () => {
    await cluster.swarm('exec', 'shop_nested', 'sh', '-c', 'rm "$PGDATA/ballast"; echo kept >"$PGDATA/../notes"');
    await cluster.swarm('update', '--default-backups');
    await backUpPatiently(cluster, 'volume', 'backup', 'shop_db');
    assert.equal((await listBaseBackupVolumes()).includes('shop_db'), false);
  });
});
