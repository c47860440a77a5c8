import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { twoStacks } from '../../testing/roles.js';
import { checkHostPorts } from './host-ports.js';

/** The service `web` runs on the network of the host h1. The node h3 is not upgraded yet. */
async function createSwarm() {
  const { store } = await twoStacks();
  const nodes = Object.entries({ h1: FEATURE_LEVEL, h2: FEATURE_LEVEL, h3: 24 }).map(([id, feature_level]) =>
    makeNode({ id, description: { hostname: id, feature_level } }),
  );
  const task = makeTask({
    id: 't',
    node_id: 'h1',
    service_id: 's',
    service_name: 'web',
    spec: { networks: [{ target: 'host' }] },
  });
  await store.update(() => [
    ...nodes.map((object) => ({ action: 'create' as const, kind: 'node' as const, object })),
    { action: 'create', kind: 'service', object: makeService({ id: 's', spec: { name: 'web' } }) },
    { action: 'create', kind: 'task', object: task },
  ]);
  return (name: string, hostname: string, { program = 'nginx', host_ip = '' } = {}): Promise<void> => {
    const { spec } = makeService({
      spec: {
        name,
        endpoint_spec: { ports: [{ protocol: 'tcp', publish_mode: 'ingress', published_port: 8080, host_ip }] },
      },
    });
    const listeners = [{ port: 'tcp/8080', address: '', program, hostname }];
    return checkHostPorts(store.view, [spec], () => Promise.resolve({ listeners }));
  };
}

test('a service may move its port from the network of the host to the routing mesh', async () => {
  const publish = await createSwarm();
  await publish('web', 'h1');
  await assert.rejects(publish('web', 'h2'), /in use by nginx on h2/);
  await assert.rejects(publish('other', 'h1'), /in use by nginx on h1/);
  await assert.rejects(publish('web', 'h1', { program: 'sshd' }), /in use by sshd on h1/);
});

test('a refusal names the nodes that are too old to report the address of a program', async () => {
  const publish = await createSwarm();
  await assert.rejects(publish('web', 'h3', { host_ip: '127.0.0.1' }), /at another address, upgrade h3 first/);
  await assert.rejects(publish('web', 'h3'), /on h3\. A program/);
  await assert.rejects(publish('web', 'h2', { host_ip: '127.0.0.1' }), /on h2\. A program/);
});
