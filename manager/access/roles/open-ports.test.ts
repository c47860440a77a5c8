import assert from 'node:assert/strict';
import test from 'node:test';
import type { PortConfigInput } from '../../../proto/gen/swarm/v1/PortConfig.js';
import { makeNode } from '../../../proto/objects.js';
import { callAs, serviceOf, twoStacks } from '../../testing/roles.js';

/** The manager serves the page behind a proxy. */
async function setUp() {
  const { store, ask, asAdmin } = await twoStacks();
  const listeners = [
    { flag: '--listen-addr', address: '', port: 2400 },
    { flag: '--api', address: '', port: 2376 },
    { flag: '--ui', address: '10.0.0.1', port: 2443 },
    { flag: '--metrics', address: '127.0.0.1', port: 9323 },
  ];
  const description = { docker_api: ':2376', page: 'swarm.internal:443', listeners };
  const nodes = [
    makeNode({ id: 'n1', manager_status: { addr: '10.0.0.1:2377' }, description }),
    makeNode({ id: 'n2', description: { listeners: [{ flag: '--metrics', address: '', port: 8080 }] } }),
  ];
  await store.update(() => nodes.map((object) => ({ action: 'create', kind: 'node', object })));
  await asAdmin('createNetwork', { spec: { name: 'ingress', ingress: true } });
  const publish = (role: 'deploy' | 'admin', port: PortConfigInput) => {
    const endpoint_spec = { ports: [{ target_port: 80, ...port }] };
    const spec = serviceOf('shop', 'web', { endpoint_spec, task_template: { networks: [{ target: 'shop_net' }] } });
    const request = { ref: spec.name, version: store.view.services.byName(spec.name)?.version.index, spec };
    return role === 'admin' ? asAdmin('updateService', request) : ask(callAs(role), 'updateService', request);
  };
  return { publish };
}

test('ports: the role deploy gets none of ours in any mode, and gets 443 if the page is behind a proxy', async () => {
  const { publish } = await setUp();
  for (const publish_mode of ['ingress', 'host'] as const) {
    for (const published_port of [2443, 2376, 2377, 2378, 2400, 4789, 4790, 9323])
      await assert.rejects(publish('deploy', { published_port, publish_mode }), {
        message: new RegExp(`publishes the port ${published_port}|'${published_port}/tcp' cannot be published`),
      });
    await publish('deploy', { published_port: 443, publish_mode });
    await publish('deploy', { published_port: 8080, publish_mode }); // a worker cannot close a port for all
  }
});

test("ports: an administrator cannot publish a manager's listener, except at another address", async () => {
  const { publish } = await setUp();
  for (const [flag, port] of [
    ['--ui', { published_port: 2443 }],
    ['--ui', { published_port: 2443, host_ip: '10.0.0.1' }],
    ['--api', { published_port: 2376, host_ip: '10.0.0.2' }],
    ['--metrics', { published_port: 9323 }],
  ] as const)
    await assert.rejects(publish('admin', port), { code: 'PORT_RESERVED', message: new RegExp(`for ${flag} of`) });
  await publish('admin', { published_port: 2443, host_ip: '192.0.2.1' });
  await publish('admin', { published_port: 2443, protocol: 'udp' });
  await publish('admin', { published_port: 2378 });
});

test('ports: the role deploy can give up one of ours that its stack has, but a port of the system closes the stack', async () => {
  const { publish } = await setUp();
  await publish('admin', { published_port: 2378 });
  await publish('deploy', { published_port: 8080 });
  await publish('admin', { published_port: 22 });
  await assert.rejects(publish('deploy', { published_port: 8080 }), { message: /changes of the stack shop.*port 22/ });
});
