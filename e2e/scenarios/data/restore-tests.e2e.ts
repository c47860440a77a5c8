// Tier: rest
/** Scheduled tests of restores with real PostgreSQL and restic, and what the command and the page show of them. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { RECEIVERS_LABEL } from '../../../model/labels.js';
import { roundUpToSecond } from '../../../model/volume/spans.js';
import { loadImage } from '../../images/load.js';
import { postgresFolders, postgresImage, type PostgresVersion } from '../../images/postgres.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { browserProblem } from '../../page/browser.js';
import { brokenWords } from '../../page/layout.js';
import { deploy } from '../../page/shop.js';
import { Stage, type Tour } from '../../page/stage.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const VERSIONS = [15, 18] as const;
const AT_HOME = { placement: { constraints: ['node.hostname == h1'] } };
const TESTED = { to: 'vault', test_schedule: '@yearly' };

const database = (version: PostgresVersion) => ({
  services: {
    db: {
      image: `postgres:${version}`,
      environment: { POSTGRES_USER: 'the clerk', POSTGRES_DB: "Shop's", POSTGRES_PASSWORD: 'open' },
      volumes: [`db:${postgresFolders(version).volume}`],
      deploy: AT_HOME,
    },
  },
  volumes: { db: { 'x-backup': { ...TESTED, method: 'postgres', test_query: 'SELECT count(*) > 2 FROM orders' } } },
});

/** Its dump is small, and grows without an end when it is loaded. */
const GROWING = {
  services: { db: { image: 'busybox', init: true, command: ['sleep', '1d'], volumes: ['db:/db'], deploy: AT_HOME } },
  volumes: {
    db: {
      'x-backup': {
        to: 'vault',
        method: 'dump',
        dump: 'seq 1000',
        ready: 'true',
        load: 'cat >/db/rows; while head -c 1000000 /dev/zero >>/db/rows; do sleep 0.1; done',
      },
    },
  },
};

const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const shown = async (volume: string): Promise<Record<string, string>> => {
    const lines = (await cluster.swarm('volume', 'backups', '--format', 'json')).trim().split('\n');
    return (
      lines.map((line) => JSON.parse(line) as Record<string, string>).find((row) => row['Volume'] === volume) ?? {}
    );
  };
  const leftOn = async (host: string): Promise<string> =>
    (await cluster.lab.must(host, ['docker', 'volume', 'ls', '--quiet', '--filter', 'name=incoming'])) +
    (await cluster.lab.must(host, ['docker', 'ps', '--all', '--quiet', '--filter', 'name=swarm-load']));

  for (const version of VERSIONS) {
    const name = `v${version}_db`;
    const sql = (query: string) =>
      cluster.swarm('exec', name, 'psql', '-U', 'the clerk', '-d', "Shop's", '-Atc', query);

    await stage.step(
      `PostgreSQL ${version}: the first test finds that the query fails, and that is reported`,
      async () => {
        await deploy(cluster, `v${version}`, database(version));
        await until('its test has failed', async () => (await shown(name))['State'] === 'test failed', {
          everyMs: 1000,
        });
        assert.match((await shown(name))['Error'] ?? '', /"test_query" has failed: relation "orders" does not exist/);
        assert.match(
          (await cluster.trySwarm('status')).stdout,
          new RegExp(`test of a restore of volume ${name} has failed`),
        );
      },
    );

    await stage.step(
      `PostgreSQL ${version}: a test finds rows that only the log has, and disturbs nothing`,
      async () => {
        const started = await sql('SELECT pg_postmaster_start_time()');
        await sql('CREATE TABLE orders AS SELECT generate_series(1, 2)');
        assert.match((await cluster.trySwarm('volume', 'restore', '--test', name)).stderr, /has returned false/);
        const tab = await stage.open(`/volumes/${name}`, 'view');
        await tab.sees('has returned false');

        await sql('INSERT INTO orders VALUES (3)');
        const tested = await cluster.swarm('volume', 'restore', '--test', name);
        assert.match(tested, /can be restored.* has read 3 rows in 1 table\. Its "test_query" has passed/);
        assert.equal(await sql('SELECT pg_postmaster_start_time()'), started);
        await until('nothing is left', async () => (await leftOn('h1')) === '');

        assert.match(
          await cluster.swarm('volume', 'backups'),
          new RegExp(`^${name} .* ago +ok +20\\S+Z +\\d.* (s|min)$`, 'm'),
        );
        const { RestorableFrom: from = '', RestorableUntil: last = '' } = await shown(name);
        assert.ok(Date.parse(from) < Date.parse(last));
        const spans = new RegExp(`^Restorable from ${roundUpToSecond(from)} to 20\\S+Z$`, 'm');
        assert.match(await cluster.swarm('volume', 'backups', name), spans);

        await tab.seesNo('Test failed');
        for (const text of ['Any moment from', 'The target has everything up to', '@yearly']) await tab.sees(text);
        await tab.page.getByRole('button', { name: 'List the backups' }).click();
        await tab.sees('Any moment from', tab.page.getByRole('region', { name: 'Stored backups' }));
        await tab.setLook({ width: 'narrow', colours: 'light' });
        assert.deepEqual(await brokenWords(tab), []);
        await tab.check();
      },
    );
  }

  await stage.step('a test leaves a part of a small disk free', async () => {
    await cluster.lab.must('h3', ['mount', '-t', 'tmpfs', '-o', 'size=15m', 'small', '/var/lib/docker/volumes']);
    const onSmall = async (volume: string) =>
      (await cluster.trySwarm('volume', 'restore', '--test', '--node', 'h3', volume)).stderr;
    assert.match(await onSmall('v15_db'), /the test needs \d.* but the disk has only 1[45]/);

    await cluster.lab.must('h3', ['mount', '-o', 'remount,size=100m', '/var/lib/docker/volumes']);
    await deploy(cluster, 'growing', GROWING);
    await cluster.swarm('volume', 'backup', 'growing_db');
    assert.match(await onSmall('growing_db'), /the test needs more than/);
    await until('nothing is left', async () => (await leftOn('h3')) === '');
  });
};

test('restore-tests', { skip }, async (t) => {
  const images = await available(t, Promise.all([resticImage(), ...VERSIONS.map((version) => postgresImage(version))]));
  if (!images) return;
  const cluster = await Cluster.up(t, 3);
  await Promise.all(images.map((image) => loadImage(cluster.lab, image)));
  // Its small disk will hide all volumes that it has by then.
  await cluster.swarm('node', 'update', '--label-add', `${RECEIVERS_LABEL}=off`, 'h3');
  const password = folder(t)('password', 'a long password');
  await cluster.swarm('backup-target', 'create', '--password-file', password, 'vault', dirname(password));
  await cluster.swarm('update', '--default-backups=false');
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, tour));
});
