import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { createNodeCaller } from '../../manager/access/tunnels/node-calls.js';
import { TransferPacer } from '../../manager/access/tunnels/pacer.js';
import { localStore } from '../../manager/testing/store.js';
import { SimulatedVolumes } from './simulated-volumes.js';

test("simulated volumes: a manager's survey is answered", async (t) => {
  const clock = new SimClock();
  const volumes = new SimulatedVolumes(clock, silentLog);
  const server = createServer((tunnel) => volumes.serve(tunnel)).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const dial = () => Promise.resolve(connect((server.address() as AddressInfo).port, '127.0.0.1'));
  const callNode = createNodeCaller({ dial, view: localStore(clock).view, clock, pacer: new TransferPacer(clock) });
  const answer = await callNode('n1', 'volume-survey', { names: ['data'] }, { signal: new AbortController().signal });
  assert.deepEqual(answer, { found: [], now: clock.now() });
});
