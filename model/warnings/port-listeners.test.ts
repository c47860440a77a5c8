import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { NodeListener } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listPortTakeoverWarnings } from './port-listeners.js';

const web = (...ports: number[]) => {
  const published = ports.map((published_port) => ({ published_port, target_port: 80 }));
  const host = { published_port: 9, target_port: 80, publish_mode: 'host' } as const;
  return makeServiceSpec({ name: 'web', endpoint_spec: { ports: [...published, host, { target_port: 81 }] } });
};

type Find = (ports: string[]) => Promise<{ listeners: NodeListener[] }>;
const warnings = (find: Find, spec: ServiceSpec, before: ServiceSpec | null = null): Promise<string[]> =>
  listPortTakeoverWarnings(
    { services: [{ spec, before }] },
    {
      cluster: { findListeners: ({ ports }) => find(ports) },
      call: { caller: { kind: 'local' }, signal: new AbortController().signal },
    },
  );

test('a new published port gives one warning for each program on it, with the hosts', async () => {
  const asked: string[][] = [];
  const listeners = [
    { port: 'tcp/22', program: 'sshd', hostname: 'h2' },
    { port: 'tcp/22', program: 'sshd', hostname: 'h1' },
    { port: 'tcp/8080', program: 'docker-proxy', hostname: 'h1' },
    { port: 'tcp/8080', program: '', hostname: 'h3' },
  ];
  const find = (ports: string[]) => {
    asked.push(ports);
    return Promise.resolve({ listeners });
  };
  const rest = 'new connections will go to service web instead';
  assert.deepEqual(await warnings(find, web(22, 8080)), [
    `port 22/tcp is in use by sshd on h1, h2: ${rest}`,
    `port 8080/tcp is in use by a container on h1: ${rest}`,
    `port 8080/tcp is in use by a program on h3: ${rest}`,
  ]);
  assert.deepEqual(await warnings(find, web(22), web(22)), []);
  assert.deepEqual(asked, [['tcp/22', 'tcp/8080']], 'what it published before is no news');
});

test('if a manager cannot find listeners, there are no warnings, and the service still starts', async () => {
  const refuse = () => Promise.reject(swarmError('UNREACHABLE', { addr: 'x', detail: 'y' }));
  assert.deepEqual(await warnings(refuse, web(22)), []);
  await assert.rejects(
    warnings(() => Promise.reject(new TypeError('a slip')), web(22)),
    TypeError,
  );
});
