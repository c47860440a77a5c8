import assert from 'node:assert/strict';
import test from 'node:test';
import { VolumeCluster } from '../../manager/testing/volume-cluster.js';
import { makeNetwork, makeNode } from '../../proto/objects.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import { pageOn } from './testing/twins.js';

async function withIngress(): Promise<VolumeCluster> {
  const world = await VolumeCluster.start();
  const object = makeNetwork({ id: 'ingress', spec: { name: 'ingress', ingress: true } });
  await world.change({ action: 'create', kind: 'network', object });
  return world;
}

test('routes: each has its address, its target and its certificate, and a service gets only its own', async (t) => {
  const world = await withIngress();
  const shop = [
    { host: 'shop.test', path: '/api', port: 80, tls: 'none' },
    { host: '*.shop.test', redirect: 'https://shop.test', tls: 'internal' },
  ] as const;
  const idle = { mounts: [], mode: { replicated: { replicas: 0 } } };
  await world.deployAll({
    shop: { ...idle, routes: [...shop] },
    blog: { ...idle, routes: [{ host: 'blog.test', port: 81 }] },
  });
  const tab = await pageOn(t, world)('view');
  const { routes } = await tab.ask('routes', { service: '' });
  assert.deepEqual(
    Object.fromEntries(routes.map(({ name, url, target, certificate }) => [name, [url, target, certificate?.state]])),
    {
      '*.shop.test': ['', { redirect: 'https://shop.test' }, 'pending'],
      'blog.test': ['https://blog.test', { port: 81, serving: 0, wanted: 0 }, 'pending'],
      'shop.test/api': ['http://shop.test/api', { port: 80, serving: 0, wanted: 0 }, undefined],
    },
  );
  const own = await tab.ask('routes', { service: 'blog' });
  assert.deepEqual(
    own.routes.map(({ name }) => name),
    ['blog.test'],
  );
});

test('routes: a proxy with a problem is outdated, and that of a node that is down does not serve', async (t) => {
  const world = await withIngress();
  await world.deploy('blog', { mounts: [], routes: [{ host: 'blog.test', port: 80 }] });
  for (const node of [...world.view.nodes.values()]) {
    const proxy: ProxyStatus = {
      state: 'serving',
      image: 'proxy',
      problem: node.id === 'h2' ? 'refused' : '',
      version: '',
      obstacle: null,
    };
    const description = { ...node.description, proxy };
    await world.change({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  }
  await world.setDown('h3');
  const { proxies } = await (await pageOn(t, world)('view')).ask('routes', { service: '' });
  assert.deepEqual(
    proxies.map(({ state }) => state),
    ['serving', 'outdated', 'absent'],
  );
});
