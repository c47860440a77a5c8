import assert from 'node:assert/strict';
import test from 'node:test';
import type { StackOperationInput } from '../../proto/gen/swarm/v1/StackOperation.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import { makeHeldRepository, makeStackBackup, makeStackOperation } from '../../proto/stack-backup-objects.js';
import { listUnfinishedRestoreProblems } from './backup-health.js';

const ended_at = '2026-01-02T00:00:00Z';
const HALFWAY = { kind: 'restore', state: 'failed', phase: 'replacing', ended_at, set: { id: 'abc' } } as const;

/** Each repository is on the node of its own name. */
const VIEW = {
  nodes: { get: (id: string) => makeNode({ id, status: { state: id === 'away' ? 'down' : 'ready' } }) },
  heldRepositories: { get: (id: string) => makeHeldRepository({ id, node_id: id, is_created: true }) },
};

function advise(history: StackOperationInput[], { stopped = true, created_at = '2026-01-01T00:00:00Z' } = {}): string {
  const record = makeStackBackup({ id: 'shop', history: history.map(makeStackOperation) });
  const tasks = { byService: () => [makeTask({ created_at })] };
  return listUnfinishedRestoreProblems(record, [makeService({ stopped })], { ...VIEW, tasks })
    .map(({ advice }) => advice)
    .join();
}

test('a restore that has ended halfway is a problem until the stack is restored or started', () => {
  assert.match(advise([HALFWAY]), /"swarm stack restore --set abc shop".*"swarm stack start shop"/);
  assert.notEqual(advise([HALFWAY, { ...HALFWAY, phase: 'copying' }]), '', 'a later attempt has changed nothing');
  assert.equal(advise([{ ...HALFWAY, phase: 'copying' }]), '');
  assert.equal(advise([HALFWAY, { ...HALFWAY, state: 'succeeded', phase: 'starting' }]), '');
  assert.equal(advise([HALFWAY], { stopped: false }), '');
  assert.equal(advise([HALFWAY], { created_at: '2026-01-03T00:00:00Z' }), '', 'it was started, and stopped again');
});

test('a restore that has ended halfway is advised again only while the holders of its set are there', () => {
  const isAdvised = (volume_repositories: string[], set_repositories: string[]): boolean =>
    advise([{ ...HALFWAY, set: { id: 'abc', volume_repositories, set_repositories } }]).includes('--set abc');
  assert.deepEqual(
    [isAdvised(['here'], ['here', 'away']), isAdvised(['here', 'away'], ['here']), isAdvised(['here'], ['away'])],
    [true, false, false],
  );
});
