import assert from 'node:assert/strict';
import test from 'node:test';
import { makeCluster, makeNode } from '../../proto/objects.js';
import type { ClusterSpec } from '../../proto/types.js';
import { buildEncryptionNotes } from './encryption.js';

function notes(network_encryption: ClusterSpec['network_encryption'], addrs: string[], feature_level = 12): string {
  const nodes = addrs.map((addr, i) =>
    makeNode({ id: `n${i}`, status: { state: 'ready', addr }, description: { hostname: `h${i + 1}` } }),
  );
  return buildEncryptionNotes(makeCluster({ spec: { network_encryption }, feature_level }), nodes).join('\n');
}

test('an older swarm is advised to encrypt if its nodes talk over public addresses', () => {
  const mixed = ['203.0.113.1', '10.0.0.2'];
  assert.match(notes('unset', mixed), /public addresses of h1. Run "swarm update --encryption on"/);
  assert.match(notes('unset', mixed, 11), /Upgrade all managers/);
  assert.equal(notes('off', mixed), '');
  assert.equal(notes('unset', ['100.64.0.1', '10.0.0.2']), '');
  assert.equal(notes('unset', ['203.0.113.1']), '');
});

test('old nodes are named, although they report no pairs', () => {
  assert.match(notes('on', ['10.0.0.1', '10.0.0.2']), /cannot be encrypted on h1, h2: swarmd is too old/);
});
