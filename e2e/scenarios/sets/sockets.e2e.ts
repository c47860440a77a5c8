// Tier: rest
/** An app reaches PostgreSQL by a socket in a folder of its host, and inserts a row whenever it starts. */
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Vault } from './vault.js';

const PSQL = ['psql', '-h', '/sock', '-U', 'postgres', '-Atc'];
const START = `${PSQL.join(' ')} 'INSERT INTO starts DEFAULT VALUES'; touch /tmp/tried; exec sleep 1d`;

test("backup sets: neither a copy nor a test reaches the original's database by its socket", async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  await cluster.waitLongForNodes();
  await new Vault(t).addAsOnlyTarget(cluster);
  const [sockets, site] = [dirname(folder(t)('.keep')), dirname(folder(t)('index', 'welcome'))];
  chmodSync(sockets, 0o777);
  const deploy = (name: string, stack: object) =>
    cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', folder(t)('s.yml', JSON.stringify(stack)), name);
  const healthyBy = (test: string) => ({ test, interval: '2s', start_period: '5m' });
  const sql = (statement: string) => cluster.swarm('exec', 'base_db', ...PSQL, statement);

  // In a stack of its own, so that only a search of the folder can tell.
  const db = {
    image: 'postgres:15',
    command: 'postgres -c unix_socket_directories=/sock,/var/run/postgresql',
    environment: { POSTGRES_HOST_AUTH_METHOD: 'trust', POSTGRES_PASSWORD: 'open' },
    volumes: [`${sockets}:/sock`, 'db:/var/lib/postgresql/data'],
    healthcheck: healthyBy('pg_isready -h 127.0.0.1'),
  };
  await deploy('base', { services: { db }, volumes: { db: {} } });
  await sql('CREATE TABLE starts ()');
  const app = {
    image: 'postgres:15',
    init: true,
    entrypoint: ['sh', '-c', START],
    volumes: [`${sockets}:/sock:ro`, `${site}:/site`],
    healthcheck: healthyBy('test -e /tmp/tried'),
  };
  await deploy('shop', { 'x-backup': { to: 'vault', schedule: '@never' }, services: { app } });
  await cluster.swarm('stack', 'backup', 'shop');

  await cluster.swarm('stack', 'restore', '--test', 'shop');
  const { stderr } = await cluster.trySwarm('stack', 'restore', '--as', 'staging', 'shop');
  assert.equal(await sql('SELECT count(*) FROM starts'), '1\n');
  assert.match(stderr, /staging_app does not get \S+ of its host: a socket/);
  assert.equal(await cluster.swarm('exec', 'staging_app', 'cat', '/site/index'), 'welcome\n');
});
