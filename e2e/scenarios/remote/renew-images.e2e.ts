// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import type { Image } from '../../images/image.js';
import { folder, layerOf, text } from '../../images/layer.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { Curl } from '../../routes/curl.js';
import { endWell } from '../../routes/site.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const NODES = ['h1', 'h2', 'h3'];
const SITE = 'shop.test';

const withRelease = (image: Image, release: string): Image => ({
  ...image,
  config: { ...image.config, Env: [`RELEASE=${release}`] },
});

/** Returns an image whose HAProxy finds an unknown keyword in its configuration. */
async function withRejectedConfig(image: Image): Promise<Image> {
  const layer = await layerOf([
    folder('strict'),
    text('strict/haproxy', '#!/bin/sh\nexec /usr/local/sbin/haproxy "$@" -f /strict/more.cfg\n', 0o755),
    text('strict/more.cfg', 'global\n  removed-keyword\n'),
  ]);
  const config = { ...image.config, Env: ['RELEASE=strict', 'PATH=/strict:/bin'] };
  return { ...image, config, layers: [...image.layers, layer] };
}

test('renewal of images: the proxies follow their tag one at a time, and no request fails', async (t) => {
  const haproxy = await available(t, haproxyImage('haproxy:lab'));
  if (!haproxy) return;
  const cluster = await Cluster.up(t, NODES.length);
  const { lab } = cluster;
  const chapter = chapters(t);
  const registry = await Registry.start(lab, 'h1', { login: false });
  const tag = `${registry.addr}/${haproxy.name}`;
  /** Returns the release and the creation time of the newest proxy container of a host. */
  const inspectProxy = async (host: string): Promise<{ release: string | undefined; createdAt: number }> => {
    const script = `docker inspect -f '{{.Created}} {{.Config.Env}}' $(docker ps -q -f name=swarm-proxy | head -1)`;
    const output = await lab.must(host, ['bash', '-c', script]);
    return { release: /RELEASE=(\w+)/.exec(output)?.[1], createdAt: Date.parse(output.split(' ')[0] ?? '') };
  };
  const inspectProxies = () => Promise.all(NODES.map(inspectProxy));
  const listReleases = async () => (await inspectProxies()).map(({ release }) => release);

  await registry.add([withRelease(haproxy, 'first')]);
  await lab.must('h2', ['docker', 'pull', '--quiet', tag]); // a node prefers its own image, until a renewal
  await loadProbeImage(lab, ['h1']);
  await cluster.swarm('update', '--proxy-image', tag);
  const placement = ['--constraint', 'node.hostname==h1', '--no-resolve-image'];
  await cluster.swarm(
    'service',
    'create',
    '--name',
    'web',
    '--route',
    `${SITE}:8080,tls=none`,
    ...placement,
    PROBE_IMAGE,
  );
  for (const host of NODES) await new Curl(cluster, 'h1', host).until(200, `http://${SITE}/`);
  const visit = (host: string, kept: number) =>
    Load.start(lab, 'h1', { ...PATIENT, rate: 20, kept, site: SITE, url: `http://${lab.address(host)}/` });
  const loads = await Promise.all([...NODES.map((host) => visit(host, 0)), visit('h3', 4)]);

  await chapter('the tag moves, and each proxy is replaced after the last one has served for a while', async () => {
    await registry.add([withRelease(haproxy, 'second')]);
    assert.deepEqual(await listReleases(), ['first', 'first', 'first']);
    const output = await cluster.swarm('update', '--renew-images');
    assert.match(output, /haproxy:lab is renewed\. The proxies run HAProxy 3\.\d+\.\d+\.\n$/);
    assert.deepEqual(await listReleases(), ['second', 'second', 'second']);
    const [h1 = NaN, h2 = NaN, h3 = NaN] = (await inspectProxies()).map(({ createdAt }) => createdAt);
    assert.ok(h2 - h1 >= 5000 && h3 - h2 >= 5000, `created ${h2 - h1} and ${h3 - h2} ms apart`);
  });

  await chapter('a second renewal replaces nothing', async () => {
    const before = await inspectProxies();
    assert.match(await cluster.swarm('update', '--renew-images'), /is up to date/);
    assert.deepEqual(await inspectProxies(), before);
  });

  await chapter('an image that rejects the configuration stops at the first node', async () => {
    const before = await inspectProxies();
    await registry.add([await withRejectedConfig(haproxy)]);
    const { code, stderr } = await cluster.trySwarm('update', '--renew-images');
    assert.equal(code, 1, stderr);
    assert.match(stderr, /was not renewed: the new image fails on node h1 .*removed-keyword/);
    await cluster.until('h1 has given it up', () => cluster.node('h1').description?.proxy?.problem === '');
    assert.deepEqual(await inspectProxies(), before);
    assert.match((await cluster.trySwarm('status')).stdout, /The renewal of \S+ has stopped: .* run HAProxy 3\./);
  });

  await chapter('a node that is down blocks nothing, and catches up without the registry', async () => {
    await registry.add([withRelease(haproxy, 'third')]);
    await lab.kill('h2', 'swarmd');
    await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
    await cluster.swarm('update', '--renew-images');
    assert.deepEqual(await listReleases(), ['third', 'second', 'third']);
    await registry.stop();
    await lab.startSwarmd('h2');
    await until('h2 runs only the new image', async () => {
      const running = await lab.must('h2', ['docker', 'ps', '--quiet', '--filter', 'name=swarm-proxy']);
      return running.trim().split('\n').length === 1 && (await inspectProxy('h2')).release === 'third';
    });
  });

  await chapter('a registry that is down fails the command, and leaves no note', async () => {
    const { code, stderr } = await cluster.trySwarm('update', '--renew-images');
    assert.equal(code, 1, stderr);
    assert.match(stderr, /was not renewed: its registry does not provide it/);
    assert.doesNotMatch((await cluster.trySwarm('status')).stdout, /haproxy/i);
  });

  await chapter('no request has failed, at any node', async () => {
    const summaries = await endWell(loads);
    t.diagnostic(`answered: ${summaries.map(({ ok }) => ok).join(', ')}`);
  });
});
