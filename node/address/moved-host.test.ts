import assert from 'node:assert/strict';
import test from 'node:test';
import type { InterfaceAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';
import { hasHostMoved, withAdvertiseInterface, computeMovedState } from './moved-host.js';

const at = (name: string, ...addresses: string[]): InterfaceAddress[] =>
  addresses.map((address) => ({ interface: name, address, internal: false }));
const state: NodeState = {
  format: 1,
  role: 'manager',
  listenAddr: '0.0.0.0:2377',
  advertiseAddr: '10.0.0.5:2377',
  advertiseInterface: 'eth0',
  dataPathAddr: '',
  dataPathPort: 4789,
  managers: ['10.0.0.6:2377', '10.0.0.5:2377'],
};

test('moved host: remembers the interface of the address, also while that has no address', () => {
  const unseen = { ...state, advertiseInterface: '' };
  assert.deepEqual(withAdvertiseInterface(unseen, at('eth0', '10.0.0.5')), state);
  assert.equal(withAdvertiseInterface(unseen, at('eth0', '10.0.0.7')), unseen);
  assert.equal(withAdvertiseInterface(state, at('eth0', '10.0.0.7')), state);
  assert.equal(withAdvertiseInterface(state, at('bond0', '10.0.0.5')).advertiseInterface, 'bond0');
  assert.equal(withAdvertiseInterface({ ...unseen, advertiseAddr: '' }, at('eth0', '10.0.0.5')).advertiseInterface, '');
});

test('moved host: a host has moved if its address was on an interface and is on none at present', () => {
  assert.equal(hasHostMoved(state, at('eth0', '10.0.0.7')), true);
  assert.equal(hasHostMoved(state, at('eth1', '10.0.0.5')), false);
  assert.equal(hasHostMoved({ ...state, advertiseInterface: '' }, at('eth0', '10.0.0.7')), false, 'NAT');
  assert.equal(hasHostMoved({ ...state, advertiseInterface: '', advertiseAddr: '' }, at('eth0', '10.0.0.7')), false);
});

test("moved host: the interface's present address replaces the old one everywhere", () => {
  const moved = { ...state, advertiseAddr: '10.0.0.7:2377', managers: ['10.0.0.6:2377', '10.0.0.7:2377'] };
  assert.deepEqual(
    computeMovedState(state, [...at('eth0', '10.0.0.7', 'fe80::1', 'fd00::5'), ...at('eth1', '10.1.0.1')]),
    moved,
  );
  const listening = { ...state, listenAddr: '10.0.0.5:4000' };
  assert.equal(computeMovedState(listening, at('eth0', '10.0.0.7'))?.listenAddr, '10.0.0.7:4000');
});

test('moved host: the address is not replaced if several are possible, or by one of another interface or kind', () => {
  for (const interfaces of [
    at('eth0', '10.0.0.7', '10.0.0.8'),
    at('eth0', 'fd00::5'),
    at('eth0', '169.254.3.4'),
    at('eth1', '10.1.0.1'),
    [],
  ]) {
    assert.equal(computeMovedState(state, interfaces), undefined, JSON.stringify(interfaces));
  }
});
