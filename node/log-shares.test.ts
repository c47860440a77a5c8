import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import { ask } from '../api/testing/api.js';
import { must } from '../lib/assert.js';
import { limits } from '../lib/limits.js';
import { getConnectionLimit } from '../lib/open-files.js';
import { Host, unary, until, web } from './testing/hosts.js';

const LOGS = '/services/web/logs?stdout=1';

test('log shares: the read-only socket and workers together leave administrators their log requests', async (t) => {
  const manager = await (await Host.make(t)).start({ dockerApi: true });
  await manager.init();
  await unary(manager.control, 'CreateService', web(0));
  const worker = await (await Host.make(t)).start({ dockerApi: true });
  const { node_id: ref } = await worker.joinAs('worker', manager);
  await until('the worker may read', async () => {
    const { version, spec } = await unary(manager.control, 'GetNode', { ref });
    const labelled = { ...spec, labels: { 'swarm-ts.api': 'read' } };
    await unary(manager.control, 'UpdateNode', { ref, version: must(version, 'version').index, spec: labelled });
    return true;
  });
  await until('the worker reads', async () => (await ask(worker.dockerSocket, 'GET /services')).status === 200);

  const here = Math.min(limits.log_readers_max, getConnectionLimit('readOnlyRequests'));
  for (let i = 0; i < limits.reader_log_requests_max; i++) {
    const socketPath = i < here ? join(manager.dir, 'read-only.sock') : worker.dockerSocket;
    const call = get({ socketPath, path: `${LOGS}&follow=1`, agent: false }).on('error', () => undefined);
    t.after(() => call.destroy());
    await once(call, 'response');
  }
  await assert.rejects(ask(worker.dockerSocket, `GET ${LOGS}`), /aborted/, 'their share is used up');
  assert.equal((await ask(manager.dockerSocket, `GET ${LOGS}`)).text, '');
});
