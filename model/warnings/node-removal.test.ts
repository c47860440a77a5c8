import assert from 'node:assert/strict';
import test from 'node:test';
import type { Volume } from '../../proto/types.js';
import { listNodeRemovalWarnings } from './node-removal.js';
import { cluster, h1, h2, record } from './testing/cluster.js';

const removal = (...volumes: Volume[]): string[] =>
  listNodeRemovalWarnings(h1, { cluster, volumes, nodes: [h1, h2] }, []);

test('the advice names a newer copy on a ready node before a backup, and says that the data is found again', () => {
  const more = {
    copies: [{ node_id: 'h2', since: '2026-01-02T00:00:00Z' }],
    backup_status: { last_good_at: '2026-01-01T00:00:00Z' },
  };
  assert.deepEqual(removal(record('data', more)), [
    'the volume data has its data on h1. Without that node, its tasks wait. To end the wait, go on with the copy ' +
      'on h2 (the data of 2026-01-02T00:00:00Z) by "swarm volume use data h2", or restore the data of 2026-01-01T00:00:00Z with "swarm volume restore data", or start ' +
      'without the data by "swarm volume use --empty data"',
    'removing h1 deletes no data. If its host joins again, the swarm finds the data, and "swarm volume use VOLUME h1" continues with it',
  ]);
});

test('the data of scaled and removed services is named, and so are split copies', () => {
  const [scaled, others] = removal(
    record('scaled', { services: [], spread_services: ['db'] }),
    record('removed', { in_use: false }),
    record('cache', { policy: { on_loss: 'empty' } }),
    record('forked', { node_id: 'h2', copies: [{ node_id: 'h1', state: 'split' }] }),
  );
  assert.match(scaled ?? '', /^the volume scaled .* waits when it has one replica again/);
  assert.match(others ?? '', /: removed \(no service uses it now\), cache \(tasks go on .*\), forked \(a split copy/);
});

test('the former primary of a failover is not said to have other data', () => {
  const copies = [{ node_id: 'h1', state: 'split', cause: 'failed_over' } as const];
  assert.match(removal(record('db', { node_id: 'h2', copies }))[0] ?? '', /: db \(a former primary, /);
});

test('a node without data of its own gets no warning', () => {
  const moved = record('moved', { node_id: 'h2', copies: [{ node_id: 'h1', state: 'stale' }] });
  assert.deepEqual(removal(moved, record('new', { has_data: false }), record('nfs', { has_driver: true })), []);
});
