import assert from 'node:assert/strict';
import dns from 'node:dns';
import { isIP } from 'node:net';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { createNetworkProber } from './peers.js';

test('check: a UDP socket that cannot connect gives the reason', async (t) => {
  t.mock.method(dns, 'lookup', (host: string, family: number, done: (...result: unknown[]) => void) =>
    setImmediate(() => (isIP(host) ? done(null, host, family) : done(new Error('no such host')))),
  );
  assert.equal(await createNetworkProber(new SimClock()).probeUdp('peer.invalid', 4789), 'no such host');
});
