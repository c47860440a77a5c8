import assert from 'node:assert/strict';
import test from 'node:test';
import { makeCluster, makeNode } from '../../proto/objects.js';
import { describePlainTraffic } from './encryption.js';

test('nodes that have reported no state are named, although they report no pairs', () => {
  const nodes = ['h1', 'h2'].map((id) => makeNode({ id, status: { state: 'ready' }, description: { hostname: id } }));
  const notes = describePlainTraffic(makeCluster({ spec: { network_encryption: 'on' } }), nodes);
  assert.match(notes.join(), /cannot be encrypted on h1, h2: it has not reported/);
});
