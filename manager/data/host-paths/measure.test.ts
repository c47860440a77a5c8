import assert from 'node:assert/strict';
import test from 'node:test';
import { sleep, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { Hosts, mounting } from '../../testing/host-path-cluster.js';
import { measureHostFolder } from './measure.js';

/** The service db writes to /d on h2. `delays`: of the nodes' answers. */
async function measure(delays: Record<string, Millis>) {
  const hosts = await Hosts.start();
  const { cluster, options } = hosts;
  hosts.put('files', ['h2:/d']);
  await cluster.deploy('db', mounting(['/d']));
  const callNode: CallNode = async (node, name, request, call) => {
    if (name === 'folder-measure') return { isFile: false, bytes: 7, freeBytes: 100 };
    await sleep(cluster.clock, delays[node] ?? 0, call.signal);
    return options.callNode(node, name, request, call);
  };
  const began = cluster.clock.now();
  const measured = measureHostFolder({ ...options, callNode }, { path: '/d' }, new AbortController().signal).then(
    ({ node_id, obstacle }) => ({ node_id, obstacle, waited: cluster.clock.now() - began }),
  );
  await Promise.allSettled([measured, cluster.clock.advance(2 * limits.conversion_answer_ms)]);
  return measured;
}

test('a conversion waits for a slow node that has the folder, and for no other', async () => {
  const { node_id, obstacle } = await measure({ h2: 3 * limits.host_path_answer_ms });
  assert.deepEqual([node_id, obstacle], ['h2', '']);
  assert.equal((await measure({ h1: 3_600_000 })).waited, limits.host_path_answer_ms);
});

test('a conversion fails if that node does not answer', async () => {
  await assert.rejects(measure({ h2: 3_600_000 }), {
    code: 'FOLDER_NOT_CONVERTIBLE',
    message: /swarmd on h2 has not said/,
  });
});
