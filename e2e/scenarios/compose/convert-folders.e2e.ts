// Tier: rest
/** A project with real MariaDB is deployed on its own server, gets volumes with one command, and outlives that server. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { loadImage } from '../../images/load.js';
import { mariadbImage } from '../../images/mariadb.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { Laptop } from '../laptop.js';
import { containerOf, runIn } from './containers.js';
import { addTarget, deployBesidePlainContainer, recoverAfterConversion, rollBackAcrossVolumes } from './older-data.js';

const PROJECT = `x-backup: { to: vault }
services:
  db:
    image: mariadb:10
    pull_policy: never
    environment: { MARIADB_ROOT_PASSWORD: sesame, MARIADB_DATABASE: shop }
    volumes: ['./db:/var/lib/mysql']
  app:
    image: busybox
    pull_policy: never
    command: [sh, -c, 'trap "echo stopped >>/log/stops; exit" TERM; sleep 1d & wait']
    depends_on: [db]
    x-pre-deploy: [test, -f, /uploads/photo]
    volumes: [./uploads:/uploads, ./log:/log, ./spool:/spool, ./conf:/conf, ./app.ini:/app.ini, ./html:/html:ro]`;
const FILES = `mkdir db uploads log spool conf html
  echo customer >uploads/photo; ln uploads/photo uploads/hard; ln -s /etc/passwd uploads/link; mkfifo uploads/pipe
  chown -hR 33:44 uploads spool; chmod 2775 uploads; chmod 4755 uploads/photo`;
const edit = (text: string): string => `echo ${text} | tee conf/site app.ini html/index`;
const SETTINGS = 'echo $(cat /conf/site /app.ini /html/index)';
const UPLOADS = 'stat -c "%N %F %u:%g %a %h" /uploads /uploads/*; cat /uploads/photo';
const SPOOL_OWNER = 'stat -c %u:%g /spool';
/** Like a member of the group docker, it cannot read the files of other users. */
const UNPRIVILEGED = 'setpriv --bounding-set=-dac_override,-dac_read_search --inh-caps=-all';
const CONVERT = `${UNPRIVILEGED} swarm stack deploy --convert-folders`;

test('the folders of a server become volumes, and get backups', async (t) => {
  const restic = await available(t, resticImage());
  if (restic === undefined) return;
  const mariadb = await mariadbImage();
  const cluster = await Cluster.up(t, 3, 2);
  const { lab } = cluster;
  const chapter = chapters(t);
  for (const image of [mariadb, restic]) await loadImage(lab, image, ['h1', 'h2', 'h3']);
  const password = folder(t)('password', 'a long password');
  const key = folder(t)('key', 'another long text, for the secrets');
  const createTarget = `swarm backup-target create --password-file ${password} --recovery-key-file ${key} vault ${dirname(password)}`;
  const type = (script: string) =>
    lab.must('h1', ['sh', '-ec', `exec 2>&1; mkdir -p /var/lib/shop; cd /var/lib/shop; ${script}`], { input: PROJECT });
  let server = 'h1';
  const app = () => containerOf(lab, [server], 'shop_app');
  const inApp = async (script: string) => runIn(lab, await app(), script);
  const sql = async (statement: string) => {
    const db = await containerOf(lab, [server], 'shop_db');
    const client = 'mariadb -h127.0.0.1 -psesame -N shop -e';
    await until('MariaDB answers', async () => (await runIn(lab, db, `${client} 'SELECT 1' || true`)) === '1\n');
    return runIn(lab, db, `${client} '${statement}'`);
  };

  const said = await type(`cat >compose.yaml; ${FILES}; ${edit('one')}; ${createTarget}; swarm stack deploy`);
  assert.doesNotMatch(said, /without a backup/);
  await sql('CREATE TABLE orders (id INT); INSERT INTO orders VALUES (1)');
  const uploads = await inApp(UPLOADS);

  await chapter('too little room, or another writer, stops nothing', async () => {
    const before = await app();
    const disk = '$(docker info -f {{.DockerRootDir}})/volumes';
    assert.match(
      await type(`mount -t tmpfs -o size=8m small ${disk}; ! ${CONVERT}; umount ${disk}`),
      /can spare only 7(\.\d+)? ?MiB/,
    );
    await type('docker run -d --name stray --network none -v $PWD/uploads:/u busybox sleep 1d');
    assert.match(await type(`! ${CONVERT}`), /the container stray writes to \/var\/lib\/shop\/uploads/);
    await type('docker rm -f stray');
    assert.deepEqual(await app(), before);
  });

  await chapter('after a failure in the pause, the services run on their folders again', async () => {
    await type(
      "docker run -d --name stray --network none -v $PWD:/p busybox sh -c 'while usleep 1000; do : >/p/log/x; done'",
    );
    assert.match(await type(`! ${CONVERT}`), /Pausing[^]*No folder was converted/);
    await type('docker rm -f stray');
    await sql('INSERT INTO orders VALUES (2)');
    assert.equal(await inApp('cat /log/stops'), 'stopped\n');
  });

  await chapter('a user who cannot read the database converts it, and the command is killed in the pause', async () => {
    await type(`! ${UNPRIVILEGED} cat db/ibdata1`);
    await type(`mkfifo ../said; ${CONVERT} >../said 2>&1 & grep -q Pausing ../said; kill -KILL $!`);
    await until('the deploy ends', async () => /^4 .*succeeded/m.test(await type('swarm stack history shop')));
    assert.equal(await inApp(`${SPOOL_OWNER}; ${UPLOADS}`), `33:44\n${uploads}`);
    assert.equal(await inApp('cat /log/stops'), 'stopped\nstopped\n');
    const originals = 'find db uploads log -type f | sort | xargs cksum | cksum';
    const before = [await type(originals), await app()];
    await sql('INSERT INTO orders VALUES (3)');
    assert.doesNotMatch(await type(`${CONVERT} --dry-run; ${CONVERT}`), /without a backup/);
    assert.deepEqual([await type(originals), await app()], before);
  });

  await chapter('edits arrive from the server and from a laptop, but their data does not', async () => {
    await type(`${edit('two')}; echo stale >spool/job; ${UNPRIVILEGED} swarm stack deploy`);
    assert.equal(await inApp(`${SETTINGS}; ls /spool`), 'two two two\n');
    const ssh = await LabSsh.of(lab);
    await ssh.serve('h1');
    const laptop = new Laptop(lab, 'h3', { ...(await ssh.client('h3')), SWARM_HOST: 'ssh://root@h1' });
    const checkout = 'mkdir shop; cd shop; cat >compose.yaml; mkdir conf html uploads; echo test >uploads/photo';
    await laptop.run(`${checkout}; ${edit('three')}; swarm stack deploy`, PROJECT);
    assert.equal(await inApp(`${SETTINGS}; ${UPLOADS}`), `three three three\n${uploads}`);
    assert.match(
      await type('! swarm stack rollback shop 1'),
      /older data from the folder \/var\/lib\/shop\/db .* the volume shop_project\.db/,
    );
  });

  await chapter('a backup set brings all of it to a new cluster', async () => {
    await type('swarm stack backup shop');
    await lab.powerOff('h1');
    server = 'h3';
    await lab.startSwarmd(server);
    await lab.must(server, ['sh', '-ec', `swarm init; ${createTarget}; echo y | swarm stack restore shop`]);
    assert.equal(await sql('SELECT id FROM orders'), '1\n2\n3\n');
    assert.equal(await inApp(`${SETTINGS}; ${UPLOADS}`), `three three three\n${uploads}`);
    assert.equal(await inApp(SPOOL_OWNER), '33:44\n');
  });
});

test('PostgreSQL on a single manager never returns to older data silently', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  await addTarget(t, cluster);
  await recoverAfterConversion(cluster, chapters(t));
  await rollBackAcrossVolumes(cluster, chapters(t));
  await deployBesidePlainContainer(cluster, chapters(t));
});
