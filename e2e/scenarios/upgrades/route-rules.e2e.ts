// Tier: rest
/** Rules and maintenance with the workers and the commands of earlier releases. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { mainFile } from '../../lab/programs.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { Curl } from '../../routes/curl.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { HTTP } from '../probe.js';

const [SHOP, BLOG] = ['http://shop.test/', 'http://blog.test/'];
const LOGIN = ['--user', 'alice:wonderland'];

test('route rules: older nodes and commands never open a closed site', async (t) => {
  const proxy = await available(t, haproxyImage());
  const level7 = proxy && (await available(t, releaseOf('4d6771e6')));
  const level9 = level7 && (await available(t, releaseOf('761e33e7')));
  if (!proxy || !level7 || !level9) return;
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  lab.install('h2', level7);
  // A new swarm requires encryption, so it would have no path to the older nodes.
  for (const host of ['h1', 'h3']) lab.install(host, level9);
  await Promise.all([loadImage(lab, proxy), loadProbeImage(lab, ['h1'])]);
  await cluster.form(3, 1);
  await cluster.waitLongForNodes();
  const change = async (host: string, release?: string): Promise<void> => {
    lab.install(host, release);
    await lab.kill(host, 'swarmd', 'SIGTERM');
    await lab.startSwarmd(host);
  };
  await change('h1');
  await cluster.until('h1 is upgraded', () => !!cluster.node('h1').description?.encryption);
  const chapter = chapters(t);
  const write = folder(t);
  const through = (node: string): Curl => new Curl(cluster, 'h1', node);
  const [present, older] = [through('h1'), [through('h2'), through('h3')]];
  write('users.txt', '\uFEFFalice:wonderland\r');
  const fileWith = (...shop: string[]): string => {
    const service = (routes: string[]): string =>
      `{image: ${PROBE_IMAGE}, deploy: {x-route: ${JSON.stringify(routes)}, placement: {constraints: [node.hostname==h1]}, update_config: {monitor: 1s}}}`;
    const plain = (host: string, rest = ''): string => `${host}:${HTTP}${rest},tls=none`;
    return write(
      'stack.yml',
      `services: {web: ${service(shop.map((rest) => plain('shop.test', rest)))}, blog: ${service([plain('blog.test')])}}`,
      'secrets: {team: {file: users.txt}}',
    );
  };
  const deploy = async (...shop: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.trySwarm(
      'stack',
      'deploy',
      '-c',
      fileWith(...shop),
      '--resolve-image',
      'never',
      '--accept',
      'route-exposed',
      's',
    );
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const refusals = async (...args: string[]): Promise<void> => {
    for (const release of [level7, level9]) {
      const { code, stderr } = await lab.exec('h1', [process.execPath, mainFile('cli', release), ...args]);
      assert.match(stderr, /the rules of a route/);
      assert.notEqual(code, 0);
    }
  };

  await chapter('older nodes answer 503 for a service with rules, and serve the others', async () => {
    await deploy('');
    for (const curl of older) await curl.until(200, SHOP);
    assert.match(await deploy('', '/admin,users=team'), /too old for rules on h2, h3/);
    await present.until(200, `${SHOP}admin`, ...LOGIN);
    for (const curl of older) {
      await curl.until(503, SHOP);
      for (const path of ['admin', '/admin']) assert.equal(await curl.status(SHOP + path), 503);
      assert.equal(await curl.status(BLOG), 200);
    }
    assert.match((await cluster.trySwarm('route', 'ls')).stderr, /On h2, h3, all routes of s_web answer 503/);
  });

  await chapter('older commands can neither change that service, nor return to it without its rules', async () => {
    await refusals('service', 'update', '--detach', '--label-add', 'a=b', 's_web');
    await refusals('stack', 'deploy', '-c', fileWith(''), '--resolve-image', 'never', 's');
    assert.equal(await present.status(`${SHOP}admin`), 401);
    assert.match(await deploy(''), /shop\.test\/admin is served without "users" from now on/);
    await refusals('stack', 'rollback', 's', '2');
    await cluster.swarm('stack', 'rollback', '--accept', 'route-exposed', 's', '2');
    await present.until(401, `${SHOP}admin`);
  });

  await chapter('they answer 503 for a site in maintenance, and an older command does not end that', async () => {
    await cluster.swarm('route', 'maintenance', 'on', 'blog.test');
    const update = [process.execPath, mainFile('cli', level9), 'update', '--task-history-limit', '3'];
    assert.match((await lab.exec('h1', update)).stderr, /the swarm uses .* Upgrade swarm-ts where the command runs/);
    for (const curl of [present, ...older]) await curl.until(503, BLOG);
    await cluster.swarm('route', 'maintenance', 'off', 'blog.test');
    for (const curl of [present, ...older]) await curl.until(200, BLOG);
  });

  await chapter('an upgraded node applies the rules, and closes the site again after a downgrade', async () => {
    const curl = through('h3');
    const reaches = (status: number): Promise<void> =>
      until(`h3 answers ${status}`, async () => {
        const got = await curl.status(`${SHOP}admin`);
        assert.notEqual(got, 200);
        return got === status;
      });
    await Promise.all([change('h3'), reaches(401)]);
    await curl.until(200, `${SHOP}admin`, ...LOGIN);
    await Promise.all([change('h3', level9), reaches(503)]);
  });
});
