// Tier: rest
/** Routes in a browser, with the real proxy. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { PROXY_LABEL } from '../../../model/route/settings.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { asSoonAs, until } from '../../lab/run.js';
import { confirm } from '../../page/action-dialog.js';
import { browserProblem } from '../../page/browser.js';
import { brokenWords } from '../../page/layout.js';
import { deploy } from '../../page/shop.js';
import { Stage, type Tour } from '../../page/stage.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const HOST = 'blog.example.test';
const SERVICE = 'blog_web';
const NETWORKS = ['192.0.2.0/24', '198.51.100.0/24', '203.0.113.0/24', '2001:db8::/32'];
const FILE = {
  services: {
    web: {
      image: 'busybox',
      init: true,
      command: ['sh', '-c', 'echo hello >/tmp/index.html; exec httpd -f -p 8000 -h /tmp'],
      deploy: {
        'x-route': [
          { host: HOST, port: 8000, tls: 'internal', log: true },
          { host: `www.${HOST}`, redirect: `https://${HOST}`, tls: 'internal' },
          { host: 'plain.example.test', path: '/api', port: 8000, tls: 'none', allow: NETWORKS, rate: '10/s' },
        ],
      },
    },
  },
};

const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const tab = await stage.open('/routes', 'view');
  const { page } = tab;
  const routes = page.getByRole('table', { name: 'Routes' });
  const link = routes.getByRole('link', { name: HOST, exact: true });
  const site = routes.getByRole('row').filter({ has: page.getByRole('link', { name: HOST, exact: true }) });

  await stage.step('a first route appears by itself, with its task, its certificate and the proxies', async () => {
    await tab.sees('x-route: shop.example.com:8080');
    await cluster.swarm('node', 'update', '--label-add', `${PROXY_LABEL}=false`, 'h2');
    await deploy(cluster, 'blog', FILE, '--accept', 'route-exposed');
    for (const text of ['1/1 at port 8000', 'Valid', /^in \d+\sd$/]) await tab.sees(text, site);
    assert.equal(await link.getAttribute('href'), `https://${HOST}`);
    await tab.sees(`redirects to https://${HOST}`, routes);
    await tab.sees('rate=10/s', routes);
    await tab.sees('Served by 1 of 2 nodes');
    await tab.sees(PROXY_LABEL, page.getByRole('table', { name: 'Proxies' }));
    await tab.setLook({ width: 'narrow', colours: 'light' });
    assert.deepEqual(await brokenWords(tab), []);
    await tab.check();
  });

  await stage.step('a site in maintenance says so', async () => {
    await cluster.swarm('route', 'maintenance', 'on', HOST);
    await tab.sees('Maintenance', site);
    await tab.check();
    await cluster.swarm('route', 'maintenance', 'off', HOST);
    await tab.sees('Serving', site);
  });

  await stage.step('the finder leads from a host name to its route', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('dialog').getByRole('combobox').fill('plain.example');
    await page.getByRole('option', { name: 'plain.example.test' }).click();
    await link.waitFor({ state: 'detached' });
    await tab.sees('No TLS', routes);
  });

  await stage.step('the service shows its routes, its requests, and the share of its canary', async () => {
    await routes.getByRole('link', { name: SERVICE }).click();
    await link.waitFor();
    const curl = ['curl', '-sk', '--noproxy', '*', '--resolve', `${HOST}:443:${cluster.address('h1')}`];
    const requests = page.getByRole('slider', { name: /^Requests: mean (?!0\/s)/ });
    const isCharted = async (): Promise<boolean> => {
      const { stdout } = await cluster.lab.exec('h2', [...curl, `https://${HOST}/`]);
      return stdout === 'hello\n' && (await requests.isVisible());
    };
    await asSoonAs('the site answers, and its requests are in the charts', isCharted, { everyMs: 1000 });
    for (const name of [/^Errors: mean/, /^Latency: mean/]) await page.getByRole('slider', { name }).waitFor();

    const canary = ['--canary', 'tasks=1,traffic=10,promote=manual', '--env-add', 'NEW=1'];
    await cluster.swarm('service', 'update', '--detach', '--no-resolve-image', ...canary, SERVICE);
    await tab.sees('10% of the requests', page.getByRole('region', { name: 'Tasks' }));
    await tab.sees('10% to canaries', site);
    await tab.check();
    await cluster.swarm('service', 'rollback', SERVICE);
  });

  const visit = (host: string, port = 443, path = '/?[1-10]') =>
    cluster.lab.exec('h2', [
      ...[
        'curl',
        '-sk',
        '--parallel',
        '--parallel-immediate',
        '--noproxy',
        '*',
        '--resolve',
        `${host}:${port}:${cluster.address('h1')}`,
      ],
      `${port === 443 ? 'https' : 'http'}://${host}${path}`,
    ]);

  await stage.step('the requests of a route that logs are printed, searched and followed', async () => {
    const printed = (): Promise<string> => cluster.swarm('stack', 'logs', '--requests', 'blog');
    await visit(`www.${HOST}`);
    await visit(HOST, 443, '/missing?token=SECRET');
    await until('it is kept', async () => (await printed()).includes('/missing'));
    const visitor = cluster.address('h2').replaceAll('.', '\\.');
    assert.match(await printed(), new RegExp(`\\| ${visitor} GET ${HOST}/missing 404 \\d+B \\d+ms task=\\w{12}$`, 'm'));
    assert.doesNotMatch(await printed(), /SECRET|www/);
    assert.doesNotMatch(await cluster.swarm('service', 'logs', '--since', '1h', SERVICE), /missing/);

    await tab.open(`/logs?service=${SERVICE}`);
    await page.getByRole('button', { name: 'Requests' }).click();
    await tab.sees(`GET ${HOST}/ 200`, page.getByRole('log'));
    await page.getByRole('searchbox').fill(' 404 ');
    await tab.sees('1 matching line');
    await visit(HOST, 443, '/<b>later');
    await tab.sees(`${HOST}/<b>later 404`, page.getByRole('log'));
    await tab.check();
  });

  await stage.step('a canary shows its figures, and Abort takes back the whole release', async () => {
    const { web } = FILE.services;
    const release = (V: string, canary: object = {}) => ({
      services: {
        web: { ...web, environment: { V }, deploy: { ...web.deploy, ...canary } },
        worker: { image: 'busybox', init: true, command: ['sleep', '1d'], environment: { V } },
      },
    });
    const versions = () =>
      [SERVICE, 'blog_worker'].map((name) => cluster.service(name).spec.task_template.container_spec.env.join()).join();
    await deploy(cluster, 'blog', release('1'));
    await deploy(cluster, 'blog', release('2', { 'x-canary': { tasks: 1, traffic: 50 } }), '--detach');
    await cluster.until('both services have the new version', () => versions() === 'V=2,V=2');
    const admin = await stage.open('/');
    const card = admin.page.getByRole('region', { name: `Canaries of ${SERVICE}` });
    const figures = card.getByRole('row', { name: /^Canary [1-9]\d* 0% .*ms$/ });
    await asSoonAs('the canary has figures', () => visit(HOST).then(() => figures.isVisible()), { everyMs: 1000 });
    await admin.sees('Stable', card);
    assert.match((await cluster.trySwarm('status')).stdout, /^ {2}canary: \d+ requests?, errors 0%, latency .*ms$/m);
    await admin.check();
    await card.getByRole('button', { name: 'Abort' }).click();
    await confirm(admin, 'Roll back', 'blog is being rolled back');
    await cluster.until('both services have the old version', () => versions() === 'V=1,V=1');
    await admin.close();
  });

  await stage.step('a route whose requests fail needs attention, and other views tell of it', async () => {
    const broken = 'broken.example.test';
    // Its task is ready, but does not listen.
    const flags = [
      '--route',
      `${broken}:8000,tls=none`,
      '--ready-cmd',
      'true',
      '--init',
      '--detach',
      '--no-resolve-image',
    ];
    await cluster.swarm('service', 'create', '--name', 'broken', ...flags, 'busybox', 'sleep', '1d');
    await tab.open('/routes?show=attention');
    const row = routes.getByRole('row', { name: /Requests fail .*100%/ });
    await asSoonAs('the route is red', () => visit(broken, 80).then(() => row.isVisible()), { everyMs: 1000 });
    await tab.check();
    await tab.open('/timeline');
    await tab.sees('requests to broken fail', page.getByRole('complementary', { name: 'Verdict' }));
    for (const name of [/^Most requests/, /^Most errors/]) await page.getByRole('slider', { name }).waitFor();
    await cluster.swarm('service', 'rm', 'broken');
  });

  await stage.step('a route without a task needs attention, and a redirect does not', async () => {
    await tab.open('/routes?show=attention');
    await tab.sees('No route needs attention');
    await cluster.swarm('service', 'stop', '--detach', SERVICE);
    await tab.sees('No task', site);
    await tab.sees('Needs attention · 2');
  });
};

test('page-routes', { skip }, async (t) => {
  const image = await available(t, haproxyImage());
  if (!image) return;
  const cluster = await Cluster.up(t, 2);
  await loadImage(cluster.lab, image, ['h1']);
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, tour));
});
