// Tier: rest
/** The rest of the guide on HTTPS, with the real proxy and the docker command. No name here is ordered by ACME. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { siteFiles } from '../../../manager/testing/site-pem.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { until } from '../../lab/run.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { HTTP } from '../probe.js';

const STACK = `
services:
  web:
    image: ${PROBE_IMAGE}
    x-ready: /health
    deploy:
      x-route:
        - Wiki.Internal:${HTTP}
        - { host: old.internal, redirect: wiki.internal }
        - { host: '*.example.com', certificate: site }
secrets:
  site: { file: ./site.pem }
`;

test('route-guide: private names, redirects, own certificates and the label are served', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 1);
  const { lab } = cluster;
  const write = folder(t);
  await Promise.all([loadImage(lab, proxy), loadProbeImage(lab)]);

  /** Returns the file with the authority of a new certificate. */
  async function deploy(): Promise<string> {
    const { chain, key } = await siteFiles(['*.example.com'], new SystemClock().now());
    write('site.pem', chain + key);
    const { code, stderr } = await cluster.trySwarm('stack', 'deploy', '-c', write('stack.yml', STACK), 'shop');
    assert.equal(code, 0, stderr);
    assert.match(stderr, /^Route https:\/\/wiki\.internal -> shop_web:/m);
    return write('authority.pem', chain);
  }
  const answers = (root: string, url: string, expected: string): Promise<void> => {
    const resolve = `${new URL(url).host}:443:${cluster.address('h1')}`;
    const curl = ['curl', '-s', '-o', '/dev/null', '-w', '%{http_code} %{redirect_url}', '--cacert', root];
    const answer = async () => (await lab.exec('h1', [...curl, '--resolve', resolve, url])).stdout.trim();
    return until(`${url} answers ${expected}`, async () => (await answer()) === expected, { everyMs: 500 });
  };

  await answers(await deploy(), 'https://a.example.com/health', '200');
  await until('the swarm has its root', async () => (await cluster.trySwarm('route', 'ca')).code === 0);
  const root = write('root.pem', await cluster.swarm('route', 'ca'));
  await answers(root, 'https://old.internal/a?b', '308 https://wiki.internal/a?b');

  const tasks = (): string[] => cluster.tasks('shop_web').map(({ id }) => id);
  const before = tasks();
  await answers(await deploy(), 'https://a.example.com/health', '200');

  const docker = (...args: string[]) =>
    lab.must('h1', ['docker', '-H', 'unix:///run/swarm/docker.sock', 'service', 'update', '-d', ...args, 'shop_web']);
  await docker('--label-add', 'swarm-ts.route=panel.internal/health');
  await answers(root, 'https://panel.internal/health', '200');
  await answers(root, 'https://panel.internal/healthy', '404');
  await docker('--label-rm', 'swarm-ts.route');
  assert.equal(
    await cluster.swarm('route', 'ls', '-q').then((out) => out.trim()),
    '*.example.com\nold.internal\nwiki.internal',
  );
  await answers(root, 'https://wiki.internal/health', '200');
  assert.deepEqual(tasks(), before);
});
