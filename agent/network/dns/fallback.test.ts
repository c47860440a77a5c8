import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { FaultTracker } from '../../faults.js';
import { FakeEngine } from '../../testing/fake-engine.js';
import { FakeHost } from '../../testing/network.js';
import { DnsFallback } from './fallback.js';

const faults = new FaultTracker({ clock: new SimClock(), onChange: () => undefined });
const GATEWAYS = ['10.0.1.1', '10.0.2.1'];

function setUp() {
  const host = new FakeHost(new FakeEngine({ clock: new SimClock() }));
  return { host, fallback: new DnsFallback({ commands: host, faults, log: silentLog }) };
}

test('fallback: the table is written once, repaired after a change, and removed with the last gateway', async () => {
  const { host, fallback } = setUp();
  await fallback.reconcile(GATEWAYS);
  const created = host.fallback;
  assert.equal(host.ran('nft -f').length, 1);
  await fallback.reconcile(GATEWAYS);
  assert.deepEqual(host.ran('nft -f'), []);
  for (const damaged of [undefined, 'without rules']) {
    host.fallback = damaged;
    await fallback.reconcile(GATEWAYS);
    assert.equal(host.fallback, created);
  }
  await new DnsFallback({ commands: host, faults, log: silentLog }).reconcile([]);
  assert.equal(host.fallback, undefined, 'also that of an earlier process');
});

test('fallback: flows to port 53 of a gateway are forgotten once, even if the kernel refuses the table', async () => {
  const { host, fallback } = setUp();
  host.flows['udp'] =
    'udp 17 20 src=10.0.1.9 dst=10.0.1.1 sport=1000 dport=53 src=10.0.1.1 dst=10.0.1.9 sport=53 dport=1000 use=1';
  host.refuse = (command) => (command === 'nft -f -' ? 'Error: No such file or directory' : undefined);
  for (let i = 0; i < 2; i++) await fallback.reconcile(GATEWAYS);
  assert.deepEqual(host.forgotten, ['conntrack -D -p udp --dport 53 --reply-port-src 53 -d 10.0.1.1']);
});
