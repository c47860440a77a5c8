import assert from 'node:assert/strict';
import test from 'node:test';
import { bridgeOf, vniOf, vxlanOf } from './names-of-devices.js';

test('names of devices: each number leads to a name of at most 9 characters, and back', () => {
  for (const vni of [1, 257, 4095, 4096, 2 ** 24 - 1])
    for (const name of [bridgeOf(vni), vxlanOf(vni)]) assert.deepEqual([vniOf(name), name.length <= 9], [vni, true]);
  assert.equal(vxlanOf(257), 'vx-0101');
});

test('names of devices: those of other programs are not ours', () => {
  for (const name of ['vx-100', 'vx-0000', 'vx-01001', 'vx-1001a00', 'sw-x', 'vx-1001.5', 'eth0'])
    assert.equal(vniOf(name), undefined, name);
});
