// Tier: rest
/** MariaDB and SQLite need no method of their own. Both move money between two accounts all the time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { mariadbImage } from '../../images/mariadb.js';
import { sqliteImage } from '../../images/sqlite.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { changeMariadbPassword } from '../data/password-change.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Vault } from './vault.js';

const SCHEMA =
  'CREATE TABLE IF NOT EXISTS entries (amount int, note text); CREATE INDEX IF NOT EXISTS amounts ON entries (amount);';
const TRANSFER = `BEGIN; INSERT INTO entries VALUES (5, '${'x'.repeat(2000)}'); INSERT INTO entries VALUES (-5, ''); COMMIT;`;
const MARIADB = ['mariadb', '--host=db', '--password=open', '--skip-column-names', 'bank'];
const SQLITE = ['sqlite3', '-cmd', '.timeout 30000', '/data/bank.db'];

const load = (client: string, start = ''): string[] => [
  ...['sh', '-c'],
  `while sleep 1; do (echo "${start}${SCHEMA}"; while echo "${TRANSFER}"; do usleep 20000; done) | ${client}; done`,
];

test('backup sets: MariaDB, and SQLite in WAL mode, pass their own checks after a backup under load', async (t) => {
  const cluster = await clusterWith(t, [mariadbImage(), sqliteImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  await cluster.waitLongForNodes();
  await new Vault(t).addAsOnlyTarget(cluster);
  const services = {
    db: {
      image: 'mariadb:10',
      environment: { MARIADB_ROOT_PASSWORD: 'open', MARIADB_DATABASE: 'bank' },
      volumes: ['db:/var/lib/mysql'],
    },
    teller: { image: 'mariadb:10', init: true, entrypoint: load(MARIADB.join(' ')) },
    notes: {
      image: 'sqlite:3',
      init: true,
      command: load('sqlite3 -bail /data/bank.db', 'PRAGMA journal_mode = WAL;'),
      volumes: ['./data:/data'],
    },
  };
  const file = folder(t)(
    'compose.yaml',
    JSON.stringify({ 'x-backup': { to: 'vault', schedule: '@never' }, services, volumes: { db: {} } }),
  );
  await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'bank');

  const databases = [
    { client: ['teller', ...MARIADB, '-e'], check: 'CHECK TABLE entries EXTENDED', sound: /\tstatus\tOK\n$/ },
    { client: ['notes', ...SQLITE], check: 'PRAGMA integrity_check; PRAGMA journal_mode', sound: /^ok\nwal\n$/ },
  ];
  const ask = async (stack: string, [service, ...client]: string[], statement: string): Promise<string> =>
    (await cluster.trySwarm('exec', `${stack}_${service}`, ...client, statement)).stdout;
  const isBusy = (stack: string, client: string[]) =>
    until(
      'the database has entries',
      async () => Number(await ask(stack, client, 'SELECT count(*) FROM entries')) > 100,
      { everyMs: 2000 },
    );
  for (const { client } of databases) {
    await isBusy('bank', client);
    await ask('bank', client, `INSERT INTO entries VALUES (0, 'before the backup')`);
  }
  await cluster.swarm('stack', 'backup', 'bank');
  await cluster.swarm('stack', 'rm', 'bank');
  await cluster.swarm('stack', 'restore', '--as', 'audit', 'bank');
  for (const { client, check, sound } of databases) {
    await isBusy('audit', client);
    assert.match(await ask('audit', client, check), sound);
    assert.equal(await ask('audit', client, 'SELECT sum(amount) FROM entries'), '0\n');
    assert.equal(await ask('audit', client, 'SELECT note FROM entries WHERE amount = 0'), 'before the backup\n');
  }
  await changeMariadbPassword(cluster, 'audit_db');
});
