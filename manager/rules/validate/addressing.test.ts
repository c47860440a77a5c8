import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../../proto/objects.js';
import { checkPoolsUsable, validateAddressing } from './addressing.js';

const withPool = (pool: string) => ({ default_addr_pool: [pool], subnet_size: 0, data_path_port: 0 });

test('a pool of loopback or multicast addresses is refused', () => {
  for (const pool of ['127.0.0.0/8', '224.0.0.0/8'])
    assert.throws(() => validateAddressing(withPool(pool)), /reserved/);
});

test("a pool may be a part of a host's route, but not all of it, nor a part of its LAN", () => {
  const host_subnets = [
    { kind: 'connected' as const, subnet: '10.77.0.0/16', device: 'eth0' },
    { kind: 'routed' as const, subnet: '10.0.0.0/16', device: 'eth1' },
  ];
  const nodes = [makeNode({ description: { hostname: 'h1', host_subnets } })];
  const check = (pool: string) => () => checkPoolsUsable(withPool(pool), nodes);
  assert.throws(check('10.77.4.0/24'), /the route to 10\.77\.0\.0\/16 by eth0 on h1/);
  assert.throws(check('10.0.0.0/16'), /by eth1 on h1/);
  for (const pool of ['10.0.128.0/17', '10.0.0.0/12']) assert.doesNotThrow(check(pool));
});
