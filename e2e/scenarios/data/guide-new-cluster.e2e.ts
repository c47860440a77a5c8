// Tier: rest
/** The guide's restore in a new cluster, which has only the target and the stack file. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import { postgresImage } from '../../images/postgres.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';
import { BACKED_UP, database, GuideReader, type StackFile } from './guide-reader.js';
import { clusterWith } from './postgres-stack.js';

const { services } = parse(
  printedIn('../reference/backup-sets.md', '### One volume in a new cluster', 'yaml'),
) as StackFile;
const web = {
  image: 'postgres:15',
  init: true,
  command: 'sleep 1d',
  environment: { PGHOST: 'db', PGUSER: 'postgres', PGPASSWORD: 'open' },
  depends_on: { db: { condition: 'service_healthy' } },
  'x-pre-deploy': 'psql -c "CREATE TABLE IF NOT EXISTS orders (id int)"',
};

for (const method of ['dump', 'postgres'] as const)
  test(`a new cluster restores with the method ${method}, and never runs an empty database`, async (t) => {
    const up = () => clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
    const [old, fresh] = [await up(), await up()];
    if (!old || !fresh) return;
    const user = new GuideReader(t, old);
    await user.addTarget();
    await user.deploy({ services: { web, db: database(services['db']) }, volumes: { db: BACKED_UP[method] } });
    await user.sql('shop_db', 'INSERT INTO orders VALUES (42)');
    if (method === 'postgres') await user.untilBaseBackup('shop_db');
    await user.type('swarm volume backup shop_db; swarm stack rm shop');

    user.cluster = fresh;
    await user.addTarget();
    const id = /^(\w+) +shop_db /m.exec(await user.type('swarm volume backups --target vault'))?.[1];
    await user.type(`CLUSTER_ID=${id}; ${printedIn('../reference/backup-sets.md', '### One volume in a new cluster')}`);
    assert.equal(await user.exec('shop_web', ['psql', '-Atc', 'SELECT id FROM orders']), '42');
    assert.doesNotMatch(await user.type('docker volume ls'), /shop_db\.old/);
    if (method === 'postgres') await user.untilBaseBackup('shop_db');
    await user.type('swarm volume backup shop_db');
  });
