// Tier: rest
/** Backups and standbys of databases that differ from the official image with its defaults. Each has its own stack. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import { alpineImage, immichImage, OUTSIDE_SETTINGS, supabaseImage } from '../../images/postgres-variants.js';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { folder } from '../folder.js';
import { ArchivedShop } from './archived-shop.js';
import { psql } from './postgres-stack.js';

const DATA = postgresFolders(15).volume;
const BACKUP = { to: 'vault', method: 'postgres' };
const COUNT = 'SELECT count(*) FROM orders';
const IMMICH = 'immich-app/postgres:15-vectorchord';

/** As with an index of VectorChord, planning any query on the table loads the extension's library. */
const INDEX_WITH_LIBRARY = [
  'CREATE EXTENSION pg_cron',
  "CREATE FUNCTION load_it() RETURNS int LANGUAGE plpgsql AS $$ BEGIN LOAD 'pg_cron'; RETURN 0; END $$",
  'CREATE FUNCTION zero() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN public.load_it(); END $$',
  'CREATE INDEX ON orders ((id + zero()))',
];

test('postgres: images and settings that users bring', async (t) => {
  const shop = await ArchivedShop.up(t, 3, [postgresImage(15), supabaseImage(), immichImage(), alpineImage()]);
  if (!shop) return;
  const { cluster } = shop;
  const write = folder(t);

  const said = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.trySwarm(...args);
    assert.equal(code, 0, stdout + stderr);
    return (stdout + stderr).replace(/\s+/g, ' ');
  };
  const sql = async (stack: string, ...statements: string[]): Promise<string> => {
    await shop.exec(`${stack}_db`, 'sh', '-c', 'until pg_isready -q -U postgres -h 127.0.0.1; do sleep 0.2; done');
    return shop.exec(`${stack}_db`, 'env', 'PGPASSWORD=open', ...psql('postgres', statements));
  };
  const deploy = (stack: string, service: object, volume: object, top: object, ...flags: string[]): Promise<string> => {
    const db = {
      environment: { POSTGRES_PASSWORD: 'open' },
      volumes: [`db:${DATA}`],
      deploy: { update_config: { monitor: '1s' } },
      ...service,
    };
    const file = write(`${stack}.yml`, JSON.stringify({ services: { db }, volumes: { db: volume }, ...top }));
    return said('stack', 'deploy', '--resolve-image', 'never', ...flags, '-c', file, stack);
  };
  const create = async (stack: string, service: object, volume: object, top: object = {}): Promise<string> => {
    // A stack looks like the removed one of an earlier story, under a new name.
    await deploy(stack, service, volume, top, '--accept-empty-data');
    return sql(stack, 'CREATE TABLE orders AS SELECT generate_series(1, 7) AS id');
  };
  const backUp = async (stack: string): Promise<void> => {
    const hasTried = async (): Promise<boolean> => {
      const { backup_status: status, operation } = await shop.volume(`${stack}_db`);
      return !operation && status.last_good_at + status.failure !== '';
    };
    await until('the first base backup has ended', hasTried, { everyMs: 500 });
    await said('volume', 'backup', `${stack}_db`);
  };
  const switchOver = async (stack: string): Promise<void> => {
    const name = `${stack}_db`;
    const isProtected = async (): Promise<boolean> => {
      const volume = await shop.volume(name);
      const { stdout, stderr } = await cluster.trySwarm('service', 'logs', `swarm-standby-${volume.standby?.id}`);
      assert.doesNotMatch(stdout + stderr, /wrong ownership|could not access the server configuration/);
      return isStandbyInSync(volume);
    };
    await until('the standby is in sync', isProtected, { everyMs: 2000 });
    const { node_id: nodeId } = must((await shop.volume(name)).standby, 'the standby');
    await said('volume', 'move', name);
    await cluster.until('the new primary runs', () => cluster.running(name)[0]?.node_id === nodeId);
    assert.equal(await sql(stack, COUNT), '7');
  };
  const story = (stack: string, title: string, tell: (stack: string) => Promise<void>): Promise<void> =>
    t.test(title, () => tell(stack).finally(() => cluster.trySwarm('stack', 'rm', stack)));

  await story('supabase', 'a pg_hba.conf without a line for replication does not prevent a backup', async (stack) => {
    await create(stack, { image: 'supabase/postgres:15.8.1.085' }, { 'x-backup': BACKUP });
    await backUp(stack);
    assert.match(await said('volume', 'restore', '--test', `${stack}_db`), /has read 7 rows/);
  });

  await story('fixed', "a read-only pg_hba.conf needs only the two lines of the receiver's role", async (stack) => {
    const lines = ['host replication swarm_archive all scram-sha-256', 'host all swarm_archive all reject'];
    const configs = { hba: { file: write('hba', ...lines, 'local all all trust') } };
    const db = { image: 'postgres:15', command: ['-c', 'hba_file=/hba'], configs: ['hba'] };
    await create(stack, db, { 'x-backup': BACKUP }, { configs });
    await backUp(stack);
  });

  await story(
    'alpine',
    'a change from Alpine to Debian asks in a deploy, and warns in a test and in a restore',
    async (stack) => {
      const warning = /with musl \(Alpine\), and this image has glibc \(Debian\).* REINDEX/;
      await create(stack, { image: 'postgres:15-alpine' }, { 'x-backup': BACKUP });
      await backUp(stack);
      assert.doesNotMatch(await said('volume', 'restore', '--test', `${stack}_db`), /REINDEX/);
      const deployDebian = (...flags: string[]) =>
        deploy(stack, { image: 'postgres:15' }, { 'x-backup': BACKUP }, {}, ...flags);
      await assert.rejects(deployDebian(), new RegExp(`${warning.source}.*--accept incompatible-data`));
      await deployDebian('--accept', 'incompatible-data', '--accept', 'upgrade-without-backup');
      for (const flag of ['--test', '--yes'])
        assert.match(await said('volume', 'restore', flag, `${stack}_db`), warning);
    },
  );

  await story('immich', 'a restore test reads a table whose index needs a preloaded library', async (stack) => {
    await create(stack, { image: IMMICH }, { 'x-backup': { ...BACKUP, test_query: COUNT } });
    // No table needs this library, which the image lacks.
    const orphan = [
      "CREATE FUNCTION orphan() RETURNS language_handler LANGUAGE c AS 'plpgsql', 'plpgsql_call_handler'",
      "UPDATE pg_proc SET probin = 'removed' WHERE proname = 'orphan'",
    ];
    await sql(stack, ...INDEX_WITH_LIBRARY, ...orphan);
    await backUp(stack);
    assert.match(await said('volume', 'restore', '--test', `${stack}_db`), /has read 7 rows.*has passed/);
  });

  // A standby needs three managers.
  await cluster.swarm('node', 'promote', 'h2', 'h3');
  await cluster.agreed(['h1', 'h2', 'h3']);

  await story('photos', "a standby gets the settings that the image's entry point writes", async (stack) => {
    await create(
      stack,
      { image: IMMICH, command: ['postgres', '-c', `config_file=${OUTSIDE_SETTINGS}`] },
      { 'x-standby': true },
    );
    await sql(stack, ...INDEX_WITH_LIBRARY);
    await switchOver(stack);
  });

  await story('user', "a database that runs as another user than the image's has a standby", async (stack) => {
    // initdb needs a user with a name, so the files get their owner afterwards.
    const init = `gosu postgres initdb && chown -R 1000:1000 ${DATA}`;
    await cluster.lab.must('h1', [
      'docker',
      'run',
      '--rm',
      '--volume',
      `${stack}_db:${DATA}`,
      'postgres:15',
      'sh',
      '-c',
      init,
    ]);
    await create(stack, { image: 'postgres:15', user: '1000:1000' }, { 'x-standby': true });
    await switchOver(stack);
  });
});
