import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { InterfaceAddress } from './interfaces.js';
import { checkDataPathAddr, resolveDataPath } from './data-path.js';
import type { NodeState } from '../state/directory.js';

const interfaces: InterfaceAddress[] = [
  { interface: 'lo', address: '127.0.0.1', internal: true },
  { interface: 'eth0', address: '192.0.2.7', internal: false },
  { interface: 'eth1', address: '198.51.100.7', internal: false },
];
const state = (more: Partial<NodeState>): NodeState => ({
  format: 1,
  role: 'worker',
  listenAddr: '0.0.0.0:2377',
  advertiseAddr: '192.0.2.7:2377',
  advertiseInterface: '',
  dataPathAddr: '',
  dataPathPort: 4789,
  managers: ['127.0.0.1:2377'],
  ...more,
});

test('data path: the advertised address is used, unless another address or interface is given', async () => {
  assert.deepEqual(await resolveDataPath(state({}), interfaces), { announced: '192.0.2.7', local: '192.0.2.7' });
  const other = { announced: '198.51.100.7', local: '198.51.100.7' };
  assert.deepEqual(await resolveDataPath(state({ dataPathAddr: 'eth1' }), interfaces), {
    ...other,
    isOfInterface: true,
  });
  assert.deepEqual(await resolveDataPath(state({ dataPathAddr: '198.51.100.7' }), interfaces), other);
  await assert.rejects(resolveDataPath(state({ dataPathAddr: 'eth9' }), interfaces), { code: 'INVALID_FIELD' });
});

test('data path: an address that is valid only on its own host is refused, and ignored if an earlier version accepted it', async () => {
  for (const bad of ['fe80::7%eth0', '::', 'eth9'])
    assert.throws(
      () => checkDataPathAddr(bad, interfaces),
      { code: 'INVALID_FIELD', message: /--data-path-addr/ },
      bad,
    );
  checkDataPathAddr('', interfaces);
  checkDataPathAddr('eth1', interfaces);
  const local = { announced: '127.0.0.1', local: '127.0.0.1' };
  assert.deepEqual(await resolveDataPath(state({ advertiseAddr: '[fe80::7%eth0]:2377' }), interfaces), local);
  assert.deepEqual(await resolveDataPath(state({ dataPathAddr: 'fe80::7%eth0' }), interfaces), local);
});

test('data path: a node without an address of its own uses the one from which it reaches a manager', async () => {
  const local = '127.0.0.1';
  assert.deepEqual(await resolveDataPath(state({ advertiseAddr: '' }), interfaces), { announced: local, local });
  const behind = state({ advertiseAddr: '203.0.113.9:2377' });
  assert.deepEqual(await resolveDataPath(behind, interfaces), { announced: '203.0.113.9', local });
  assert.deepEqual(await resolveDataPath(state({ advertiseAddr: '', managers: [] }), interfaces), {
    announced: '',
    local: '',
  });
});

test('data path: a known or configured address that is not on the host yet gets a stand-in', async () => {
  const starting = interfaces.filter((each) => each.interface !== 'eth0');
  const standIn = { announced: '192.0.2.7', local: '127.0.0.1', isStandIn: true };
  assert.deepEqual(await resolveDataPath(state({ advertiseInterface: 'eth0' }), starting), standIn);
  assert.deepEqual(await resolveDataPath(state({ advertiseAddr: '', dataPathAddr: '192.0.2.7' }), starting), standIn);
});
