import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import { nodeDown } from './nodes.js';
import type { Facts } from './problem.js';

const withoutTasks = { view: { tasks: { byNode: () => [] } } } as unknown as Facts;
const down = {
  id: 'n1',
  description: { hostname: 'h1' },
  status: { state: 'down', down_since: '2026-01-01T00:00:00Z' },
} as const;

test('a lost worker is to be removed, and a lost manager to be replaced', () => {
  assert.match(nodeDown(makeNode(down), withoutTasks)!.advice, /use "swarm node rm h1"$/);
  const manager = makeNode({ ...down, manager_status: { reachability: 'unreachable' } });
  assert.match(
    nodeDown(manager, withoutTasks)!.advice,
    /use "swarm node rm --force h1", and then promote another node$/,
  );
});
