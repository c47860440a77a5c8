import assert from 'node:assert/strict';
import test from 'node:test';
import type { Volume } from '../../proto/types.js';
import { listRecoveryWarnings } from './recovery.js';
import { cluster, record } from './testing/cluster.js';

const said = (...volumes: Volume[]): string => listRecoveryWarnings({ cluster, volumes }).join('\n');

test('a recovery says why tasks wait and what ends the wait, if there are volumes with data', () => {
  assert.match(said(record('db')), /volumes: db\. .*"swarm status".*"swarm node rm --force NODE" ends the wait$/);
  assert.match(said(record('db'), record('cache', { policy: { on_loss: 'empty' } })), /nodes that are down: cache$/);
  assert.equal(said(record('new', { has_data: false }), record('nfs', { has_driver: true })), '');
});
