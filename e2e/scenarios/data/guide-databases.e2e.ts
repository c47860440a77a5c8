// Tier: rest
/** The backups that the guides print restore real databases. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import { mariadbImage } from '../../images/mariadb.js';
import { postgisImage } from '../../images/postgres.js';
import { sqliteImage } from '../../images/sqlite.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';
import { BACKED_UP, database, GuideReader, type StackFile } from './guide-reader.js';
import { clusterWith } from './postgres-stack.js';

const POSTGIS = { db: database({ image: 'postgis/postgis:15' }) };
const PLACES = `CREATE TABLE places AS SELECT ST_Point(3, 4) AS place; SELECT topology.CreateTopology('roads')`;

/** Keeps its connection open, so that its last commits are only in SQLite's WAL. */
const SQLITE_WRITER = `{
  echo 'PRAGMA busy_timeout = 60000; PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS ticks (data);'
  while echo 'INSERT INTO ticks VALUES (randomblob(3000));'; do sleep 0.1; done
} | sqlite3 /data/app.db`;

test("the guides' backups restore real databases", async (t) => {
  const cluster = await clusterWith(t, [postgisImage(), mariadbImage(), sqliteImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  const user = new GuideReader(t, cluster);
  await user.addTarget();
  const sql = (statements: string) => user.sql('shop_db', statements);

  await t.test('PostGIS, whose image has created extensions and schemas before the load', async () => {
    await user.deploy({ services: POSTGIS, volumes: { db: BACKED_UP.dump } });
    await sql(`${PLACES}; ALTER DATABASE postgres SET work_mem = '7MB'`);
    await user.type('swarm volume backup shop_db');
    await sql('DROP TABLE places');
    await user.type('swarm volume restore --yes shop_db');
    const found = await sql(`SELECT ST_Distance(place, ST_Point(0, 0)), name, current_setting('work_mem'),
      (normalize_address('1 Main Street')).streetname FROM places, topology.topology`);
    assert.equal(found, '5|roads|7MB|Main');
  });

  await t.test('a dump that lacks a role fails its test, and the status says so', async () => {
    await sql(`CREATE ROLE readers; CREATE ROLE app LOGIN PASSWORD 'its own' IN ROLE readers; CREATE ROLE "The Owner";
      CREATE TABLE orders AS SELECT 42 AS id; ALTER TABLE orders OWNER TO "The Owner"; GRANT SELECT ON orders TO readers`);
    await user.type('swarm volume backup shop_db');
    assert.match(await user.refusal('swarm volume restore --test shop_db'), /role "The Owner" does not exist/);
    assert.match(await user.type('swarm status || true'), /test of a restore of volume shop_db has failed/);
    assert.match(await user.type('swarm volume backups'), /^shop_db .* test failed/m);
  });

  await t.test('a dump with roles brings back owners, grants and passwords', async () => {
    await user.deploy({ services: POSTGIS, volumes: { db: BACKED_UP.roles } });
    assert.match(await user.type(printedIn('stack-backups.md', '## Test it')), /^shop_db .* ok$/m);
    await sql('DROP TABLE orders; DROP ROLE app');
    await user.type('swarm volume restore --yes shop_db');
    assert.equal(await sql(`SELECT tableowner FROM pg_tables WHERE tablename = 'orders'`), 'The Owner');
    const asApp = `PGPASSWORD='its own' psql -h "$(hostname)" -U app postgres -Atc 'SELECT id FROM orders'`;
    assert.equal(await user.exec('shop_db', ['true'], ['sh', '-c', asApp]), '42');
  });

  await t.test('its load fails at an error in the data', async () => {
    await sql(`CREATE TABLE once (at timestamptz CHECK (at = now())); INSERT INTO once VALUES (now())`);
    await user.type('swarm volume backup shop_db');
    assert.match(await user.refusal('swarm volume restore --test shop_db'), /violates check constraint/);
  });
  await user.type('swarm stack rm shop');

  const { services, volumes } = parse(printedIn('compose.md', '## Back up MariaDB and SQLite', 'yaml')) as StackFile;
  const db = { ...services['db'], image: 'mariadb:10' };
  const git = { ...services['git'], image: 'sqlite:3', init: true, command: ['sh', '-c', SQLITE_WRITER] };
  await user.deploy({ services: { db, git }, volumes }, 'apps');

  await t.test('MariaDB, with binary data, a routine and an event', async () => {
    const client = ['mariadb', '-uroot', '-popen', '-h', '127.0.0.1', '-N', 'shop', '-e'];
    const ask = (statements: string) => user.exec('apps_db', [...client, 'SELECT 1'], [...client, statements]);
    await ask(`CREATE TABLE orders (id INT, data BLOB); INSERT INTO orders VALUES (21, 0x00FF0D0A27);
      CREATE FUNCTION twice (n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
      CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO SELECT 1`);
    await user.type('swarm volume backup apps_project.db');
    await ask('DROP TABLE orders');
    await user.type('swarm volume restore --yes apps_project.db');
    const found = await ask('SELECT twice(id), hex(data), event_name FROM orders, information_schema.events');
    assert.equal(found, '42\t00FF0D0A27\tnightly');
  });

  await t.test('SQLite in WAL mode, which is written during the backup', async () => {
    const client = ['sqlite3', '-cmd', '.timeout 60000', '/data/app.db'];
    const ask = (statements: string) =>
      user.exec('apps_git', [...client, 'SELECT count(*) FROM ticks'], [...client, statements]);
    const [last, data] = (await ask('SELECT max(rowid), hex(data) FROM ticks')).split('|');
    await user.type('swarm volume backup apps_project.gitea');
    await ask('DELETE FROM ticks');
    await user.type('swarm volume restore --yes apps_project.gitea');
    const found = await ask(
      `PRAGMA integrity_check; SELECT count(*), max(rowid), hex(data) FROM ticks WHERE rowid <= ${last}`,
    );
    assert.equal(found, `ok\n${last}|${last}|${data}`);
  });
});
