// Tier: rest
/** Two apps take uploads through 50 backups by the method `freeze`. Each backup is restored and checked. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { mariadbImage } from '../../images/mariadb.js';
import { resticProgram } from '../../images/restic.js';
import { sqliteImage } from '../../images/sqlite.js';
import { wordpressImage } from '../../images/wordpress.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { containerOf, runIn } from '../compose/containers.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Album, ALBUM_VOLUME, backUpPatiently, parseUploads } from './album.js';
import { Uploader } from './uploader.js';
import { clusterIdOf, Vault } from './vault.js';

const ROUNDS = 50;
const SITE = 'http://127.0.0.1:8080';
const RESTORED = '/var/lib/restored';

const PRESS = `services:
  db:
    image: mariadb:10
    environment: { MARIADB_ROOT_PASSWORD: sesame, MARIADB_DATABASE: press }
    volumes: [db:/var/lib/mysql]
    healthcheck: { test: mariadb -h 127.0.0.1 -psesame -e 'DO 1', interval: 3s, timeout: 5m, retries: 1, start_period: 10m }
    deploy: { placement: { constraints: [node.hostname == h2] } }
  wordpress:
    image: wordpress:6
    environment: { WORDPRESS_DB_HOST: db, WORDPRESS_DB_NAME: press, WORDPRESS_DB_USER: root, WORDPRESS_DB_PASSWORD: sesame }
    volumes: [html:/var/www/html]
    ports: [8080:80]
    deploy: { placement: { constraints: [node.hostname == h1] } }
volumes: { db: {}, html: {} }
x-backup: { to: vault, schedule: '@never', method: freeze, max_freeze: 10s }
`;
const UPLOAD_PAGE = `<?php
define('SHORTINIT', true);
require 'wp-load.php';
$name = $_SERVER['QUERY_STRING'];
$row = ['post_id' => 1, 'meta_key' => $name, 'meta_value' => bin2hex(random_bytes(5000))];
if (file_put_contents("photos/$name", "$name\\n") && $wpdb->insert('wp_postmeta', $row)) echo 'stored';
`;
/** Lets InnoDB recover, checks all tables, and prints the rows and files. */
const CHECK_PRESS = `
mariadbd --skip-networking --innodb-buffer-pool-size=32M 2>/log &
ask() { mariadb -psesame --skip-column-names -e "$1" press; }
until ask 'DO 1' 2>/dev/null; do kill -0 $! || { cat /log >&2; exit 1; }; usleep 200000; done
ask "CHECK TABLE $(ask 'SHOW TABLES' | xargs | tr ' ' ,) EXTENDED" | cut -f 3- | uniq
grep ERROR /log || true
ask "SELECT meta_key FROM wp_postmeta WHERE meta_key LIKE 'run%'"
echo
cat /html/photos/*`;

test('freeze: every backup of a busy database is whole, and no request fails', { concurrency: true }, async (t) => {
  const cluster = await clusterWith(t, [sqliteImage(), mariadbImage(), wordpressImage()], () => Cluster.up(t, 2));
  if (!cluster) return;
  const { lab } = cluster;
  const vault = new Vault(t);
  await cluster.waitLongForNodes();
  await vault.addAsOnlyTarget(cluster);
  const [restic, repositories] = [await resticProgram(), join(vault.address, await clusterIdOf(cluster))];
  /** Restores the last backup with restic alone, which is quicker than the cluster. Returns the folder. */
  const restore = async (host: string, volume: string, ...options: string[]): Promise<string> => {
    const target = `${RESTORED}/${volume}`;
    const repository = ['--no-cache', '--no-lock', '-p', vault.password, '-r', join(repositories, volume)];
    await lab.must(host, ['rm', '-rf', target]);
    await lab.must(host, [restic, ...repository, 'restore', 'latest', '--sparse', '--target', target, ...options]);
    return `${target}/data`;
  };

  const sqlite = t.test('SQLite with uploads, in a project folder', async (t) => {
    const album = new Album(t, cluster, 'h1');
    await album.deploy({ method: 'freeze', max_freeze: '10s' });
    await album.startUploads();
    const container = await album.findContainer();
    let givenUp = 0;
    for (let round = 0; round < ROUNDS; round++) {
      givenUp += await album.backUp();
      await album.assertIntact(await restore('h1', ALBUM_VOLUME));
      await album.uploader.assertGoesOn();
    }
    await album.assertRestores();
    album.uploader.stop();
    assert.equal(await album.findContainer(), container);
    t.diagnostic(`${album.uploader.confirmed.length} uploads; ${givenUp} rounds were given up`);
  });

  const press = t.test('WordPress and MariaDB, on two nodes', async (t) => {
    await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', folder(t)('press.yml', PRESS), 'press');
    const curl = ['curl', '-fsS', '--noproxy', '*'];
    const installer = `${SITE}/wp-admin/install.php`;
    await until('WordPress reaches its database', async () => (await lab.exec('h1', [...curl, installer])).code === 0);
    const form = 'weblog_title=Blog&user_name=author&admin_email=author@example.com&admin_password=p&admin_password2=p';
    await lab.must('h1', [...curl, '--data', form, `${installer}?step=2`]);
    const findContainers = () =>
      Promise.all([containerOf(lab, ['h1'], 'press_wordpress'), containerOf(lab, ['h2'], 'press_db')]);
    const [web, db] = await findContainers();
    await runIn(lab, web, `mkdir -m 777 photos; cat >upload.php <<'END'\n${UPLOAD_PAGE}END`);
    // InnoDB then writes pages all the time, and not only its log.
    const flushing = 'SET GLOBAL innodb_max_dirty_pages_pct = 0; SELECT @@innodb_use_native_aio, @@innodb_flush_method';
    t.diagnostic(`asynchronous I/O: ${await runIn(lab, db, `mariadb -psesame -N -e '${flushing}'`)}`);
    const uploader = new Uploader();
    await uploader.start(lab, 'h1', `${SITE}/upload.php`);
    const assertIntact = async (count: number, data: string, html: string): Promise<void> => {
      const run = ['docker', 'run', '--rm', '--network', 'none', '-v', `${data}:/var/lib/mysql`, '-v', `${html}:/html`];
      const output = await lab.must('h2', [...run, '--entrypoint', 'sh', 'mariadb:10', '-ec', CHECK_PRESS]);
      assert.match(output, /^status\tOK\nrun/);
      uploader.assertRestored(count, parseUploads(output.slice('status\tOK\n'.length)));
    };
    let [givenUp, count] = [0, 0];
    for (let round = 0; round < ROUNDS; round++) {
      count = uploader.confirmed.length;
      givenUp += await backUpPatiently(cluster, 'stack', 'backup', 'press');
      const folders = [restore('h2', 'press_db'), restore('h2', 'press_html', '--include', '/data/photos')] as const;
      await assertIntact(count, ...(await Promise.all(folders)));
      await uploader.assertGoesOn();
    }
    for (const name of ['db', 'html'])
      await cluster.swarm('volume', 'restore', '--from', `press_${name}`, '--node', 'h2', name);
    await assertIntact(count, 'db', 'html');
    await uploader.assertGoesOn();
    uploader.stop();
    assert.deepEqual(await findContainers(), [web, db]);
    t.diagnostic(`${uploader.confirmed.length} uploads; ${givenUp} rounds were given up`);
  });
  await Promise.all([sqlite, press]);
});
