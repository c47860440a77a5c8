import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../proto/objects.js';
import { selectPlatforms } from './platforms.js';

const node = (hostname: string, architecture: string, state: 'ready' | 'down' = 'ready') =>
  makeNode({ status: { state }, description: { hostname, platform: { os: 'linux', architecture }, emulation: {} } });
const NODES = [node('a', 'x86_64'), node('b', 'x86_64'), node('c', 'aarch64', 'down'), node('pi', 'armv7l')];
const ALL = ['linux/amd64', 'linux/arm/v7', 'linux/arm64'];

test('platforms: those of all nodes that meet the constraints, also if they are down', () => {
  assert.deepEqual(selectPlatforms({ constraints: [] }, [...NODES, makeNode({})]), ALL);
  assert.deepEqual(selectPlatforms({ constraints: ['node.hostname==c'] }, NODES), ['linux/arm64']);
  assert.deepEqual(selectPlatforms({ constraints: ['node.hostname==later'] }, NODES), ALL);
});

test('platforms: of those that the file lists, only the ones that a node needs', () => {
  const listed = (...platforms: string[]): string[] => selectPlatforms({ constraints: [], platforms }, NODES);
  assert.deepEqual(listed('linux/amd64', 'linux/386', 'linux/s390x'), ['linux/amd64']);
  assert.deepEqual(listed('linux/s390x'), ['linux/s390x']);
});
