// Tier: promises
// Software: current
// Promise: HTTPS by one line
// Failure: a release answers its visitors with errors
/** The beginnings of the guide on HTTPS and of the README, as printed, with the real proxy and Debian's pebble. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { endWell, NODES, OUTSIDE, SHOP, Site } from '../../routes/site.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { folder } from '../folder.js';
import { assertShownIn, printedIn } from '../printed.js';

/** The README leaves the app to the reader. This one shows its version. */
const DOCKERFILE = `FROM shop/web:2
ENV VERSION=one`;

test('https: one line serves a website at every node', async (t) => {
  const site = await Site.prepare(t);
  if (!site) return;
  const { cluster, pebble } = site;
  const chapter = chapters(t);

  await chapter('three nodes and one name make one order, and all serve its certificate', async () => {
    assert.match(await site.deployAsPrinted(t), /^shop\.example\.com +.*shop_web +8080 +3\/3 /m);
    assert.equal(new Set(await site.certificates()).size, 1);
    assert.equal((await pebble.counts()).orders, 1);
    assertShownIn('https.md', '# Websites with HTTPS', await cluster.swarm('route', 'ls'));
  });

  await chapter('no request fails in an update, and tasks see the visitor', async () => {
    const loads = await Promise.all(NODES.map((host) => site.visit(host, { rate: 30, kept: 2, form: 'a=1' })));
    const change = ['--env-add', 'VERSION=2', '--update-parallelism', '2', '--update-monitor', '1s'];
    await cluster.swarm('service', 'update', ...change, 'shop_web');
    await Promise.all(loads.map((load) => load.answers(10)));
    for (const { clients, versions } of await endWell(loads)) {
      assert.deepEqual(Object.keys(clients), [cluster.lab.address(OUTSIDE)]);
      assert.ok(versions['2']);
    }
  });

  const write = folder(t);

  await chapter('a release that answers its visitors with 500 is taken back', async () => {
    const file = write(
      'bad.yml',
      'services:',
      '  web: {image: shop/web:2, environment: {STATUS: 500}, deploy: {replicas: 3, x-route: "shop.example.com:8080",',
      '    update_config: {parallelism: 0, monitor: 1s}}}',
    );
    const load = await site.visit('h1', { rate: 10 });
    const { code, stderr } = await cluster.trySwarm('stack', 'deploy', '-c', file, '--rollback-on-failure', 'shop');
    assert.ok((await load.stop()).failed > 0);
    assert.match(stderr, /has failed: service shop_web answers worse than before: \d+ of \d+ requests failed/);
    assert.equal(code, 1);
    const later = await site.visit('h2', { rate: 30 });
    await later.answers(30);
    await endWell([later]);
  });

  const deploy = (version: number, ports: string) => {
    const common = `image: busybox, init: true, environment: {V: ${version}}`;
    const path = write(
      'app.yml',
      'services:',
      `  web: {${common}, command: httpd -f, ports: [${ports}], x-pre-deploy: [sh, -c, 'sleep 1; test $$V != 3'],`,
      '    deploy: {x-route: "app.internal:80", update_config: {monitor: 1s}}}',
      `  worker: {${common}, command: sleep 1d, depends_on: [web], deploy: {update_config: {monitor: 1s}}}`,
      `  init: {${common}, command: 'true', restart: on-failure, deploy: {update_config: {monitor: 2s}}}`,
    );
    return cluster.swarm('stack', 'deploy', '-c', path, '--timeout', '5m', 'app');
  };

  await chapter('a route takes the place of a published port, and no task restarts', async () => {
    await deploy(1, '"8100:80"');
    const ids = (): string[] => cluster.running('app_web').map(({ id }) => id);
    const before = ids();
    await deploy(1, '');
    assert.deepEqual([ids(), cluster.service('app_web').endpoint?.ports ?? []], [before, []]);
  });

  await chapter('a changed service that exits with 0 is deployed, and workers wait for the migration', async () => {
    await deploy(2, '');
    await assert.rejects(deploy(3, ''), /app_worker: it waits for service app_web-pre-deploy, which has failed/);
    assert.match(await cluster.swarm('exec', 'app_worker', 'env'), /^V=2$/m);
  });

  await chapter("the README's file gets HTTPS, a deploy without downtime and a backup, with nothing set", async () => {
    const images = await available(t, Promise.all([postgresImage(18), resticImage()]));
    if (!images) return;
    await Promise.all(images.map((image) => loadImage(cluster.lab, image, NODES)));
    await cluster.swarm('stack', 'rm', 'shop', 'app');
    const writeProject = folder(t);
    const name = 'readme.example.com';
    await site.point(name);
    writeProject('.env', 'DB_PASSWORD=secret');
    writeProject('Dockerfile', DOCKERFILE);
    const file = printedIn('../../README.md', '# swarm-ts', 'yaml').replace(SHOP, name);
    const project = dirname(writeProject('compose.yaml', file));
    // As on a laptop, only the command sees the project at its path.
    const deployProject = (edit: string): Promise<string> => {
      const script = `mount --bind ${project} /mnt; cd /mnt; ${edit}; swarm stack deploy --build hats`;
      return cluster.lab.must('h1', ['unshare', '--mount', 'sh', '-ec', script]);
    };
    await deployProject(':');
    await site.certificates(name);

    const load = await site.visit('h2', { site: name, rate: 10 });
    await load.answers(5);
    await deployProject('sed -i s/one/two/ Dockerfile');
    await load.more(5);
    const [summary] = await endWell([load]);
    assert.deepEqual(Object.keys(summary?.versions ?? {}).sort(), ['one', 'two']);

    const isBackedUp = async () => (await cluster.volumes()).some(({ backup_status }) => backup_status.last_good_at);
    await until('the first backup comes by itself', isBackedUp, { everyMs: 3000 });
    assert.match((await cluster.trySwarm('status')).stdout, /backup on another host\): hats_db/);
  });
});
