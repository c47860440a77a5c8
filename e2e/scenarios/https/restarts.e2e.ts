// Tier: promises
// Promise: Zero-downtime deploys, with rollback
// Failure: the only task crashes, its host loses power, and a release crashes at its start
/** Two apps with one task each and no tuning. `notes` has a volume. Their visitors go on through every kind of restart. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { mariadbImage } from '../../images/mariadb.js';
import { resticImage } from '../../images/restic.js';
import { wordpressImage } from '../../images/wordpress.js';
import { until } from '../../lab/run.js';
import { launchBrowser } from '../../page/browser.js';
import { Customers, PLAIN_APP, plainAppImage, routesOf } from '../../routes/customers.js';
import { PACED_SECONDS, releaseToShortQueue } from '../../routes/short-queue.js';
import { beginDownload, beginUpload } from '../../routes/transfers.js';
import { WordpressSite } from '../../routes/wordpress-site.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Vault } from '../sets/vault.js';

/** More than twice the time that a stopping task has for a request without progress. */
const TRANSFER_SECONDS = 70;

test('restarts: visitors of a single task see no error', async (t) => {
  const images = await available(t, Promise.all([haproxyImage(), resticImage(), plainAppImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  for (const image of images) await loadImage(lab, image);
  await new Vault(t).addAsOnlyTarget(cluster);
  const customers = await Customers.at(t, lab);
  const { visitor } = customers;
  const [chapter, write] = [chapters(t), folder(t)];

  let release = 0;
  const tryDeploy = (site: string, variables = {}, more = {}) => {
    const hasData = site === 'notes';
    const environment = {
      RELEASE: ++release,
      START_MS: hasData ? 5_000 : 3_000,
      LEDGER: lab.address('h1'),
      ...variables,
    };
    const web = {
      image: PLAIN_APP,
      environment,
      'x-route': routesOf(site),
      ...(hasData && { volumes: ['data:/data'] }),
      ...more,
    };
    const stack = {
      services: { web },
      ...(hasData && { volumes: { data: { 'x-backup': { to: 'vault', method: 'stop' } } } }),
    };
    return cluster.trySwarm(
      'stack',
      'deploy',
      '-c',
      write(`${site}.yml`, JSON.stringify(stack)),
      '--resolve-image',
      'never',
      site,
    );
  };
  const deploy = async (...args: Parameters<typeof tryDeploy>): Promise<string> => {
    const { code, stderr } = await tryDeploy(...args);
    assert.equal(code, 0, stderr);
    return stderr;
  };
  const taskOf = (site: string) => must(cluster.running(`${site}_web`)[0], 'its task');
  /** Waits for the event, and for the task that follows it. */
  const restart = async (site: string, event: () => Promise<unknown>): Promise<void> => {
    const { id } = taskOf(site);
    await event();
    await cluster.until('its successor runs', () => cluster.running(`${site}_web`).some((task) => task.id !== id));
  };
  const unnoticed = async (site: string, event: () => Promise<unknown>): Promise<void> =>
    assert.deepEqual(await customers.failuresDuring(site, () => restart(site, event)), []);
  /** Only the requests that the task had when it died may fail. */
  const survived = async (site: string, kill: () => Promise<unknown>): Promise<void> => {
    let deadAt = 0;
    const failures = await customers.failuresDuring(site, () =>
      restart(site, () => kill().then(() => (deadAt = Date.now()))),
    );
    t.diagnostic(`${failures.length} requests were with the task`);
    assert.deepEqual(
      failures.filter(({ sentAt, status }) => sentAt > deadAt || status !== 502),
      [],
    );
  };
  const stopped = (site: string): Promise<void> => {
    const { id } = taskOf(site);
    return cluster.until('the old task has stopped', () =>
      cluster.tasks(`${site}_web`).every((task) => task.id !== id || task.status.state === 'shutdown'),
    );
  };
  /** A hold would end with 503 too, so the test also reads what HAProxy has. */
  const isRefused = async (site: string): Promise<void> => {
    const isHolding = async () => (await lab.must('h1', ['cat', '/run/swarm/proxy/shared/holds.map'])) !== '';
    await until('the proxy holds nothing', async () => !(await isHolding()));
    const http2 = visitor.http2(`${site}.internal`);
    assert.deepEqual(
      [await visitor.status(`http://${site}.test/`), await http2.send({}).finally(http2.close)],
      [503, 503],
    );
  };

  await cluster.swarm('node', 'update', '--availability', 'pause', 'h1');
  await Promise.all([deploy('blog'), deploy('notes', { DEAF: 1 })]);
  await until(
    'the proxy serves',
    async () => (await visitor.certificate('notes.internal').catch(String)) === 'notes.internal',
  );

  // Each transfer has a task of its own, so that none is kept by another's progress. They end during later chapters.
  const upload = await beginUpload(visitor, 'blog.test', TRANSFER_SECONDS);
  const webSocket = await visitor.webSocket('blog.test');

  await chapter('a deploy without a volume starts the new task first, and does not wait for an upload', async () => {
    await unnoticed('blog', async () => assert.doesNotMatch(await deploy('blog'), /held|lost|Warning/));
    assert.match(await cluster.swarm('stack', 'ps', 'blog'), /Shutdown +Draining /);
  });

  const uploaded = upload.finish();
  const download = await beginDownload(visitor, `http://blog.test/download?${TRANSFER_SECONDS}`);

  await chapter('a deploy with a volume holds requests, says so, and names the program that ignores SIGTERM', () =>
    unnoticed('notes', async () => {
      const [said] = await Promise.all([deploy('notes'), deploy('blog')]);
      assert.match(said, /The proxy held \d+ requests while notes_web restarted, and lost none/);
      assert.match(said, /notes_web: its program did not exit on SIGTERM, and was killed after 10s/);
    }),
  );

  await chapter('400 held requests reach a short listen queue gradually, and the update counts them', async () => {
    const { served, secondsToOverflow, said } = await releaseToShortQueue(cluster, visitor, { host: 'h2', count: 400 });
    assert.equal(served, 400);
    assert.ok(secondsToOverflow >= PACED_SECONDS, `the queue overflowed after ${secondsToOverflow} s`);
    assert.match(
      said,
      /The proxy held 400 requests while httpd restarted, and lost none\nThe longest wait for httpd was \d+s\n/,
    );
  });

  const stalled = { ...(await beginDownload(visitor, 'http://blog.test/stall')), taskId: taskOf('blog').id };

  await chapter('a release that crashes at its start fails, and the one before serves', async () => {
    const breakIt = async (site: string) => assert.equal((await tryDeploy(site, { BROKEN: 1, START_MS: 500 })).code, 1);
    const { id } = taskOf('blog');
    assert.deepEqual(await customers.failuresDuring('blog', () => breakIt('blog')), []);
    assert.equal(taskOf('blog').id, id);
    await unnoticed('notes', () => breakIt('notes'));
    await Promise.all([deploy('blog'), deploy('notes')]);
  });

  await chapter('a backup that stops it', () =>
    unnoticed('notes', () => cluster.swarm('volume', 'backup', 'notes_data')),
  );

  await chapter('WordPress waits for MariaDB during its update, and during a backup of the stack', async () => {
    for (const image of [await mariadbImage(), await wordpressImage()]) await loadImage(lab, image, ['h2']);
    const site = new WordpressSite(t, cluster, visitor, ['h2']);
    await site.install();
    await site.assertUnnoticed(['db'], ...site.prepareDeploy());
    await site.assertUnnoticed(['db', 'wordpress'], 'stack', 'backup', 'press');
    await cluster.swarm('service', 'rm', 'press_wordpress', 'press_db');
  });

  await chapter('a crash', () =>
    survived('notes', () =>
      lab.must('h2', ['docker', 'kill', must(taskOf('notes').status.container_status, 'its container').container_id]),
    ),
  );

  await chapter('a move, during which Chromium loads the page and sends an order', async () => {
    await cluster.swarm('node', 'update', '--availability', 'active', 'h1');
    const door = createServer((client) =>
      pipeline(client, connect(customers.tlsSocket), client, () => undefined),
    ).unref();
    await once(door.listen(0, '127.0.0.1'), 'listening');
    const url = `https://notes.internal:${(door.address() as AddressInfo).port}/`;
    const browser = await launchBrowser('notes.internal');
    try {
      const context = await browser.newContext({ ignoreHTTPSErrors: true });
      context.setDefaultTimeout(0);
      const [open, fresh] = [await context.newPage(), await context.newPage()];
      await open.goto(url);
      const order = `fetch('/', { method: 'POST', headers: { 'x-order': 'chromium' } }).then(({ status }) => status)`;
      const statuses = stopped('notes').then(() =>
        Promise.all([open.evaluate(order), fresh.goto(url).then((answer) => answer?.status())]),
      );
      await unnoticed('notes', () => cluster.swarm('volume', 'move', 'notes_data', 'h1'));
      assert.deepEqual([await statuses, await customers.arrivals('chromium')], [[200, 200], 1]);
    } finally {
      await browser.close();
    }
  });

  await chapter(
    'the transfers have survived the deploys, but for one without progress, which is reported',
    async () => {
      assert.deepEqual(await Promise.all([uploaded, download.result, webSocket.closed]), [0, TRANSFER_SECONDS, 1001]);
      assert.match(String(await stalled.result), /aborted/);
      await cluster.until(
        'the old tasks have stopped',
        () => cluster.tasks('blog_web').filter(({ status }) => status.state === 'running').length === 1,
      );
      const { status } = must(
        cluster.tasks('blog_web').find(({ id }) => id === stalled.taskId),
        'the task',
      );
      assert.match(status.err, /open requests were cut after 30s without progress.*stop_grace_period/);
    },
  );

  await chapter('a lost host', () => survived('blog', () => lab.cut('h2')).then(() => lab.powerOff('h2')));

  await chapter('a deploy with an open WebSocket, a health check every 30 s, and a reload of the proxy', async () => {
    const { closed } = await visitor.webSocket('notes.test');
    const healthcheck = { test: ['CMD', 'wget', '-qO-', 'http://127.0.0.1:8080/'], interval: '30s' };
    const reload = () => cluster.swarm('update', '--proxy-trusted', '192.0.2.0/24');
    await unnoticed('notes', () =>
      Promise.all([stopped('notes').then(reload), deploy('notes', {}, { healthcheck }), closed]),
    );
    assert.equal(await closed, 1001);
  });

  await chapter('a stopped service and a crash loop answer 503 at once', async () => {
    await cluster.swarm('service', 'stop', 'blog_web');
    await isRefused('blog');
    const routes = routesOf('loop').flatMap((route) => ['--route', route]);
    await cluster.swarm(
      'service',
      'create',
      '-d',
      '--name',
      'loop',
      '--no-resolve-image',
      ...routes,
      'busybox',
      'false',
    );
    await cluster.until('it keeps crashing', () => cluster.tasks('loop').some(({ crashes }) => crashes >= 2));
    await isRefused('loop');
  });
});
