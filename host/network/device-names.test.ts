import assert from 'node:assert/strict';
import test from 'node:test';
import { getBridgeName, parseDeviceVni, getVxlanName } from './device-names.js';

test('names of devices: each number leads to a name of at most 9 characters, and back', () => {
  for (const vni of [1, 257, 4095, 4096, 2 ** 24 - 1])
    for (const name of [getBridgeName(vni), getVxlanName(vni)])
      assert.deepEqual([parseDeviceVni(name), name.length <= 9], [vni, true]);
  assert.equal(getVxlanName(257), 'vx-0101');
});

test('names of devices: those of other programs are not ours', () => {
  for (const name of ['vx-100', 'vx-0000', 'vx-01001', 'vx-1001a00', 'sw-x', 'vx-1001.5', 'eth0'])
    assert.equal(parseDeviceVni(name), undefined, name);
});
