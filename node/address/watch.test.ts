import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import type { InterfaceAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';
import { AddressWatcher } from './watch.js';

const at = (name: string, ...addresses: string[]): InterfaceAddress[] =>
  addresses.map((address) => ({ interface: name, address, internal: false }));

function setUp(t: TestContext, more: Partial<NodeState> = {}) {
  const clock = new SimClock();
  const state: NodeState = {
    format: 1,
    role: 'worker',
    listenAddr: '0.0.0.0:2377',
    dataPathAddr: '',
    dataPathPort: 4789,
    managers: [],
    advertiseAddr: '10.0.0.5:2377',
    advertiseInterface: 'eth0',
    ...more,
  };
  const host: { interfaces: InterfaceAddress[]; state: NodeState | undefined; moved: number } = {
    interfaces: at('eth0', '10.0.0.5'),
    state,
    moved: 0,
  };
  const watch = new AddressWatcher({
    interfaces: () => host.interfaces,
    clock,
    log: silentLog,
    state: () => host.state,
    onMoved: () => void host.moved++,
  });
  watch.start();
  t.after(() => watch.stop());
  return { clock, host, watch };
}

test('address watch: a new address counts after the host has kept it for a while', async (t) => {
  const { clock, host, watch } = setUp(t);
  await clock.advance(60_000);
  assert.equal(host.moved, 0);
  host.interfaces = at('eth0', '10.0.0.7');
  await clock.advance(5_000);
  assert.equal(host.moved, 0, 'it may be gone again');
  host.interfaces = at('eth0', '10.0.0.8');
  await clock.advance(5_000);
  assert.equal(host.moved, 0, 'and another one is not the same');
  await clock.advance(5_000);
  assert.equal(host.moved, 1);
  host.interfaces = at('eth0', '10.0.0.5');
  await clock.advance(60_000);
  assert.deepEqual([host.moved, watch.notice], [1, '']);
});

test('address watch: an unclear address is reported until it is clear', async (t) => {
  const { clock, host, watch } = setUp(t);
  for (const interfaces of [[], at('eth0', '10.0.0.7', '10.0.0.8')]) {
    host.interfaces = interfaces;
    await clock.advance(10_000);
    assert.match(watch.notice, /^the address of this host, 10\.0\.0\.5:2377, is gone, and eth0 does not have exactly/);
  }
  host.interfaces = at('eth0', '10.0.0.7');
  await clock.advance(10_000);
  assert.deepEqual([host.moved, watch.notice], [1, '']);
});

test('address watch: nothing changes for a copy, for an outside address, or without a membership', async (t) => {
  for (const more of [{ isCopy: true }, { advertiseInterface: '' }]) {
    const { clock, host, watch } = setUp(t, more);
    host.interfaces = at('eth0', '10.0.0.7');
    await clock.advance(60_000);
    assert.deepEqual([host.moved, watch.notice], [0, '']);
  }
  const { clock, host } = setUp(t);
  Object.assign(host, { state: undefined, interfaces: [] });
  await clock.advance(60_000);
  assert.equal(host.moved, 0);
});
