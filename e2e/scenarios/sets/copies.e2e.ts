// Tier: rest
/** Restores beside a stack that runs: as a copy, as a scheduled test, and in place. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { printedIn } from '../printed.js';
import { Gallery, lacking } from './gallery.js';
import { clusterIdOf, Vault } from './vault.js';

const MAIL_SERVER = `require('net').createServer((client) => client.on('error', () => {}).end('220 ready')).listen(2525)`;

test('backup sets: a copy is isolated, a test cleans up, and a restore in place keeps the old data', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 2, 1));
  if (!cluster) return;
  const { lab } = cluster;
  const [vault, site, chapter] = [new Vault(t), new Gallery(t, lab), chapters(t)];
  await cluster.waitLongForNodes();
  await vault.addAsOnlyTarget(cluster);
  await lab.startProgram('h2', 'mail', [process.execPath, '-e', MAIL_SERVER]);
  const idle = { image: 'busybox', init: true, command: 'sleep 1d' };
  const services = { relay: { ...idle, network_mode: 'host' } };
  await site.deploy('h1', 'one', { services });
  const before = await site.rows('h1');
  await cluster.swarm('stack', 'backup', 'shop');
  const sql = (stack: string, statement: string) => cluster.swarm('exec', `${stack}_web`, 'sql', '-c', statement);
  const lists = 'docker volume ls; docker ps -a; swarm secret ls; swarm config ls; swarm network ls; swarm volume ls';
  const untilCopyIsGone = () =>
    until('the copy is gone', async () => !(await vault.type(lab, 'h1', lists)).includes('rehearsal'));

  await chapter('a copy has the data, sends no mail, and never writes to the original or its backups', async () => {
    const repositories = join(vault.address, await clusterIdOf(cluster));
    const stored = () =>
      readdirSync(repositories, { recursive: true, encoding: 'utf8' }).filter(
        (path) => !path.startsWith('_archive.shop_db'),
      );
    const files = stored();
    await vault.type(lab, 'h1', printedIn('restores.md', '### Make an isolated copy'));
    assert.deepEqual(lacking(before, (await sql('copy', 'SELECT * FROM photos')).split('\n')), []);
    const greeting = async (service: string) =>
      (await cluster.trySwarm('exec', service, 'sh', '-c', `sleep 2 | nc -w 5 ${lab.address('h2')} 2525; echo .`))
        .stdout;
    for (const service of ['web', 'relay']) {
      assert.equal(await greeting(`shop_${service}`), '220 ready.\n');
      assert.equal(await greeting(`copy_${service}`), '.\n');
    }
    await sql('copy', 'DELETE FROM photos');
    await cluster.swarm('exec', 'copy_web', 'sh', '-c', 'rm /www/uploads/*');
    await site.assertWhole('h1', 'one', before);
    assert.equal((await cluster.trySwarm('stack', 'backup', 'copy')).code, 1);
    assert.equal((await cluster.trySwarm('volume', 'backup', 'copy_db')).code, 1);
    assert.deepEqual(stored(), files);
    await cluster.swarm('stack', 'rm', 'copy');
  });

  await chapter('a schedule rehearses the restore, and leaves nothing behind', async () => {
    await site.deploy('h1', 'two', { backup: { test_schedule: '0 0 29 2 *' }, services: { ...services, later: idle } });
    await until('the test has ended', () => /"?kind"?[=:] ?"?test/.test(lab.log('h1', 'swarmd', 1000)), {
      everyMs: 1000,
    });
    assert.match((await cluster.trySwarm('stack', 'backups', 'shop')).stderr, /last passed its test/);
    await untilCopyIsGone();
  });

  await chapter('a restore in place asks first, and brings back the release with its data', async () => {
    const late = (await site.rows('h1')).at(-1)!;
    const refused = await lab.exec('h1', ['swarm', 'stack', 'restore', 'shop'], { input: 'n\n' });
    assert.match(refused.stdout, /^~ volume shop_db .*^- service shop_later/ms);
    assert.match(refused.stderr, /nothing was restored/);
    await site.assertWhole('h1', 'two', [late]);
    const said = await lab.swarm('h1', ['stack', 'restore', 'shop'], { input: 'y\n' });
    await site.assertWhole('h1', 'one', before);
    assert.deepEqual(lacking([late], await site.rows('h1')), [late]);
    const old = /h1:(shop_project.uploads\.old-[\w-]+)/.exec(said)?.[1];
    assert.equal(
      await lab.must('h1', ['docker', 'run', '--rm', '-v', `${old}:/old`, 'busybox', 'cat', `/old/${late}.txt`]),
      `${late}\n`,
    );
    await until('the later service is gone', async () => (await cluster.containers('h1', 'shop_later')).length === 0);
  });

  await chapter('backups and deploys continue', async () => {
    await cluster.swarm('stack', 'backup', 'shop');
    await site.deploy('h1', 'two', { services });
    await site.assertWhole('h1', 'two', before);
  });

  await chapter('a rehearsal gives the copy the new image, files and config, and migrates only the copy', async () => {
    const countMigrations = async () => Number(await sql('shop', 'SELECT count(*) FROM migrations'));
    const [migrations, rows] = [await countMigrations(), await site.rows('h1')];
    const files = ['/www/built', '/www/static/index.html', '/www/settings'].map((path) => `grep three ${path}`);
    // It runs only if it finds what the new version brings.
    const witness = {
      init: true,
      command: ['sh', '-c', `${files.join(' && ')} && exec sleep 1d`],
      build: 'app',
      configs: [{ source: 'settings', target: '/www/settings' }],
      volumes: ['./static:/www/static:ro'],
    };
    const output = await site.deploy('h1', 'three', { services: { ...services, witness }, flags: '--rehearse' });
    assert.match(output, /The rehearsal has passed/);
    await site.assertWhole('h1', 'three', rows);
    assert.equal(await countMigrations(), migrations + 1);
    await untilCopyIsGone();
  });
});
