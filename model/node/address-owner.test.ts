import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import type { Node } from '../../proto/types.js';
import { indexAddressOwners } from './address-owner.js';

const createNode = (day: number, state: Node['status']['state'], addr = '10.0.0.1', data_path_addr = addr): Node =>
  makeNode({
    id: `n${day}`,
    created_at: `2026-01-0${day}T00:00:00Z`,
    status: { state, addr },
    description: { data_path_addr },
  });
const listNewOwners = (...nodes: Node[]): string[] =>
  nodes.map(indexAddressOwners(nodes)).map((node) => node?.id ?? '');

test('address owner: a ready node takes the address of a node that is older or down', () => {
  assert.deepEqual(listNewOwners(createNode(1, 'ready'), createNode(2, 'ready')), ['n2', '']);
  assert.deepEqual(listNewOwners(createNode(1, 'ready'), createNode(2, 'down')), ['', 'n1']);
  assert.deepEqual(listNewOwners(createNode(1, 'down'), createNode(2, 'down')), ['', '']);
});

test('address owner: nodes may share the address of a router, or a loopback address', () => {
  const behindRouter = createNode(1, 'down', '203.0.113.1', '10.0.0.1');
  assert.deepEqual(listNewOwners(behindRouter, createNode(2, 'ready', '203.0.113.1', '10.0.0.2')), ['', '']);
  assert.deepEqual(listNewOwners(behindRouter, createNode(2, 'ready', '203.0.113.1')), ['', '']);
  assert.deepEqual(listNewOwners(createNode(1, 'down', '127.0.0.1'), createNode(2, 'ready', '127.0.0.1')), ['', '']);
});
