// Tier: rest
/** Follows "When the only manager is lost" of the recovery guide. h1 is the manager, and has the database. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import test, { type TestContext } from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { hostDir } from '../../lab/state.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';

/** The site shows the rows of the database, by a query that comes from a project file. */
const SHOP = `
services:
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: a-password-of-the-shop }
    volumes: [db:/var/lib/postgresql/data]
  export:
    image: postgres:15
    init: true
    environment: { PGHOST: db, PGUSER: postgres, PGPASSWORD: a-password-of-the-shop }
    volumes: ['./query.sql:/query.sql:ro', 'pages:/pages']
    tmpfs: [/var/lib/postgresql/data]
    command: sh -c 'while sleep 1; do psql -Atf /query.sql >/pages/index.html; done'
  web:
    image: busybox
    init: true
    ports: ['8080:80']
    volumes: ['pages:/pages:ro']
    command: httpd -f -h /pages
volumes: { db: {}, pages: {} }`;
const QUERY = "select 'order ' || id from orders order by id";

const shell =
  (t: TestContext, { lab }: Cluster) =>
  async (host: string, script: string) => {
    const { code, stdout } = await lab.exec(host, ['sh', '-ec', `exec 2>&1\n${script}`]);
    t.diagnostic(`${host}$ ${script}\n${stdout}`);
    return { code, said: stdout };
  };
const readKey = async (cluster: Cluster): Promise<string> =>
  (await cluster.swarm('manager', 'recovery-key', '--quiet')).trim();
const untilCopied = ({ lab }: Cluster, host: string, key: string, contents: RegExp): Promise<unknown> => {
  const verify = `echo ${key} | swarm manager restore --verify --check-key`;
  return until(`${host} has the copy`, async () => contents.test((await lab.exec(host, ['sh', '-c', verify])).stdout), {
    everyMs: 2000,
  });
};

test('lost manager: two hosts lose their manager with its disk, and the site comes back with its rows', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 2, 2, 1, {}, ['--down-after', '20s']));
  if (!cluster) return;
  const { lab } = cluster;
  const [chapter, type] = [chapters(t), shell(t, cluster)];
  const key = await readKey(cluster);
  const readSite = async (): Promise<string> =>
    (await lab.exec('h2', ['curl', '--silent', '--max-time', '4', `http://${cluster.address('h2')}:8080/`])).stdout;
  const untilSiteShows = (page: string) =>
    until(`the site shows ${page}`, async () => (await readSite()) === page, { everyMs: 1000 });
  const runSql = (host: string, sql: string) =>
    type(host, `until swarm exec shop_export psql -qc '${sql}'; do sleep 1; done`);

  await chapter('the worker gets the backups, and a sealed copy of the manager', async () => {
    const write = folder(t);
    write('query.sql', QUERY);
    const project = dirname(write('compose.yaml', SHOP));
    await cluster.swarm('node', 'update', '--availability', 'pause', 'h2');
    // As on a laptop, only the command sees the project at its path.
    const deploy = `mount --bind ${project} /mnt; cd /mnt; swarm stack deploy --resolve-image never shop`;
    await lab.must('h1', ['unshare', '--mount', 'sh', '-ec', deploy]);
    await cluster.swarm('node', 'update', '--availability', 'active', 'h2');
    await runSql('h1', 'create table orders as select generate_series(1, 2) id');
    await untilSiteShows('order 1\norder 2\n');
    await cluster.swarm('stack', 'backup', 'shop');
    const { code, said } = await type('h1', 'swarm status');
    assert.deepEqual([code, /only manager/.test(said)], [0, false]);
    await untilCopied(cluster, 'h2', key, /2 nodes, 3 services/);
    const copy = '/var/lib/docker/swarm-backups/managers-*';
    await until('the copy has the project file', async () =>
      /^2\n/.test((await type('h2', `ls ${copy} | wc -l`)).said),
    );
    assert.equal((await type('h2', `grep -r -e a-password-of-the-shop -e shop_db -e orders ${copy}`)).code, 1);
  });

  await chapter('the command refuses while the manager answers', async () => {
    const { code, said } = await type('h2', `echo ${key} | swarm manager restore --yes`);
    assert.equal(code, 1);
    assert.match(said, /a manager still answers at 10\.77\.0\.1:2377, so nothing was changed/);
  });

  await chapter("the manager is destroyed, and the worker's errors lead to the command and its key", async () => {
    await lab.powerOff('h1');
    rmSync(hostDir(lab.name, 'h1'), { recursive: true });
    const leads = async (line: string) => /run "swarm manager restore" here/.test((await type('h2', line)).said);
    await until('the worker says what to do', () => leads('swarm service ls'), { everyMs: 3000 });
    assert.ok(await leads('swarm status'));
    assert.ok(await leads('swarm init --force-new-cluster'));
    assert.match((await type('h2', 'echo | swarm manager restore')).said, /needs the recovery key\. "swarm init" has/);
    const wrong = `SWMREC-1-${'A'.repeat(43)}`;
    assert.match((await type('h2', `echo ${wrong} | swarm manager restore`)).said, /recovery key does not open/);
  });

  await chapter('one command brings back the site with its rows', async () => {
    assert.equal((await type('h2', `echo ${key} | swarm manager restore --yes`)).code, 0);
    await runSql('h2', 'insert into orders values (3)');
    await untilSiteShows('order 1\norder 2\norder 3\n');
    await type('h2', 'swarm status');
    assert.equal((await type('h2', 'swarm node rm h1')).code, 0);
    await until('no problem is left', async () => (await type('h2', 'swarm status')).code === 0, { everyMs: 3000 });
  });
});

test('lost manager: another worker follows the successor, and so does the manager when it returns', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 1, {}, ['--down-after', '20s']);
  const { lab } = cluster;
  const type = shell(t, cluster);
  const key = await readKey(cluster);
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', 'busybox', 'sleep', '100000');
  const listContainers = () => Promise.all(['h2', 'h3'].map((host) => cluster.containers(host, 'web')));
  const before = await listContainers();
  // A copy with this config also has the running tasks.
  await type('h1', 'echo text | swarm config create last -');
  for (const host of ['h2', 'h3']) await untilCopied(cluster, host, key, /1 config/);

  await lab.powerOff('h1');
  assert.equal((await type('h2', `echo ${key} | swarm manager restore`)).code, 0);
  assert.match((await type('h3', `echo ${key} | swarm manager restore`)).said, /still answers at 10\.77\.0\.2:2377/);

  await lab.boot('h1');
  await lab.startSwarmd('h1');
  const listNodes = async () =>
    (await type('h2', "swarm node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'")).said;
  await until('all are ready', async () => (await listNodes()) === 'h1 Ready \nh2 Ready Leader\nh3 Ready \n', {
    everyMs: 3000,
  });
  assert.deepEqual(await listContainers(), before);
  const verified = await type('h1', 'swarm manager restore --verify /var/lib/swarm/replaced-*/managers.backup');
  assert.match(verified.said, /is a complete backup/);
  await untilCopied(cluster, 'h1', key, /1 config/);
});
