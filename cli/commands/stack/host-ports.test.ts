import assert from 'node:assert/strict';
import test from 'node:test';
import { apiWith } from '../../../manager/testing/api.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import { liveSwarm } from '../../testing/live-swarm.js';

const createFile = (name: string, ...ports: string[]): string =>
  JSON.stringify({ services: { [name]: { image: 'web:1', ports } } });

test('a deploy fails for a port of a host’s program, unless the swarm publishes it already', async (t) => {
  const listeners: NodeListener[] = [{ port: 'tcp/8080', address: '127.0.0.2', program: 'nginx', hostname: 'h1' }];
  const unused = () => Promise.reject(new Error('unused'));
  const findListeners = t.mock.fn(() => Promise.resolve({ listeners }));
  const { world, deploy } = await liveSwarm(t, ({ store, clock, random }) =>
    apiWith({ store, clock, random, networkDiagnostics: { findListeners, verifyNetworks: unused, testPaths: unused } }),
  );
  assert.equal((await deploy(createFile('web', '8080:80'), '--dry-run')).code, 0);
  const refused = await deploy(createFile('web', '8080:80'), '--accept port-takeover');
  assert.match(refused.err, /^Error: shop_web: port 8080\/tcp is in use by nginx on h1\. A program of a host keeps/m);
  assert.deepEqual([refused.code, world.store.view.services.size], [1, 0]);

  const free = ['127.0.0.1:8080:80', '8080:80/udp', '9090:90'];
  assert.equal((await deploy(createFile('web', ...free))).code, 0);
  listeners.push({ port: 'tcp/9090', address: '', program: 'cockpit', hostname: 'h1' });
  findListeners.mock.resetCalls();
  assert.equal((await deploy(createFile('site', ...free), '--prune')).code, 0);
  assert.equal(findListeners.mock.callCount(), 0);
});
