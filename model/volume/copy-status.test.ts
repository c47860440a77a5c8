import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode, makeVolume } from '../../proto/objects.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import { summarizeCopy } from './copy-status.js';
import { listKnownCopies } from './refs.js';

const createView = (down: string) => ({
  nodes: { get: (id: string) => makeNode({ id, status: { state: id === down ? 'down' : 'ready' } }) },
  volumes: new Map(),
});
const listStatuses = (fields: VolumeInput, down = ''): string[] =>
  listKnownCopies(makeVolume({ name: 'db', node_id: 'a', in_use: true, ...fields })).map(
    (copy) => summarizeCopy(copy, createView(down)).status,
  );

test('copy status: only a copy that may have other data needs a decision, not the one in use beside it', () => {
  const copies = (['stale', 'copied', 'split'] as const).map((state) => ({ node_id: state, state }));
  assert.deepEqual(listStatuses({ copies }), ['in use', 'old', 'old', 'needs a decision']);
});

test('copy status: the copy in use needs a decision if it is missing, bypassed or perhaps outdated', () => {
  for (const fields of [{ missing: 'gone' }, { bypassed: true }, { awaited_nodes: ['b'] }] satisfies VolumeInput[])
    assert.deepEqual(listStatuses(fields), ['needs a decision']);
});

test('copy status: after the loss of its host, the copy that is newer than the backup is not called old', () => {
  const copies = [{ node_id: 'b', state: 'stale', since: '2026-01-02T00:00:00.000Z' }] as const;
  const listAfterLoss = (last_good_at: string) =>
    listStatuses({ copies: [...copies], backup_status: { last_good_at } }, 'a');
  assert.deepEqual(listAfterLoss('2026-01-01T00:00:00.000Z'), ['in use', 'needs a decision']);
  assert.deepEqual(listAfterLoss('2026-01-03T00:00:00.000Z'), ['in use', 'old']);
});

test('copy status: the data of a removed service is not called old', () => {
  assert.deepEqual(listStatuses({ in_use: false }), ['in use']);
});
