import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../../lib/log.js';
import { network } from '../../testing/dns.js';
import { TaskUpstreamCache } from '../../migrations/name-servers.js';
import { splitUpstreams } from './upstreams.js';

const networks = [network('front', { '10.0.1.0/24': '10.0.1.1', 'fd00:1::/64': 'fd00:1::1' })];

test('upstreams: the engine asks from the first server on that only the container reaches', () => {
  const cases: [specified: string, byNode: string, byEngine: string][] = [
    ['192.0.2.1 10.0.2.5', '192.0.2.1 10.0.2.5', ''],
    ['10.0.1.5 192.0.2.1', '', '10.0.1.5 192.0.2.1'],
    ['192.0.2.1 127.0.0.1 192.0.2.2', '192.0.2.1', '127.0.0.1 192.0.2.2'],
    ['fd00:1::5', '', 'fd00:1::5'],
    ['::1', '', '::1'],
    ['127.0.0.53', '127.0.0.53', ''],
    ['127.0.0.11 10.0.1.1', '', ''],
    ['10.0.1.5 127.0.0.11 10.0.1.1', '', '10.0.1.5'],
  ];
  for (const [specified, ...expected] of cases) {
    const { byNode, byEngine } = splitUpstreams(specified.split(' '), networks);
    assert.deepEqual([byNode.join(' '), byEngine.join(' ')], expected, specified);
  }
});

test('upstreams: a container is inspected only if it matters, and again only after a failure', async () => {
  const inspected: string[] = [];
  const upstreams = new TaskUpstreamCache(
    {
      specified: (id) => (id === 'plain' ? ['192.0.2.1'] : ['127.0.0.1', '192.0.2.1']),
      ofContainer: (id) =>
        inspected.push(id) === 1 ? Promise.reject(new Error('the engine is busy')) : Promise.resolve(['10.0.1.1']),
    },
    silentLog,
  );
  const byNode = async (id: string) => (await upstreams.getUpstreams(id, networks)).byNode;
  assert.deepEqual(await byNode('plain'), ['192.0.2.1']);
  assert.deepEqual(await byNode('old'), []);
  for (let i = 0; i < 2; i++) assert.deepEqual(await byNode('old'), ['127.0.0.1', '192.0.2.1']);
  assert.deepEqual(inspected, ['old', 'old']);
});
