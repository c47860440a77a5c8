import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../proto/objects.js';
import {
  getCheckCommand,
  inferChangeOutcome,
  isSameSpec,
  type ChangeRequest,
  type ChangeOutcome,
  type StoredObjectState,
} from './outcome.js';

const stored = (index: number, name = 'web'): StoredObjectState => ({ id: 'id1', version: { index }, spec: { name } });
const table: [
  Parameters<typeof inferChangeOutcome>[0],
  ChangeRequest,
  StoredObjectState | undefined,
  boolean,
  ChangeOutcome,
][] = [
  ['creates', { spec: { name: 'web' } }, undefined, false, 'missing'],
  ['creates', { spec: { name: 'web' } }, stored(5), true, 'made'],
  ['creates', { spec: { name: 'web' } }, stored(5), false, 'unclear'],
  // another service was found, whose id begins with "i"
  ['creates', { spec: { name: 'i' } }, stored(5), false, 'missing'],
  ['updates', { ref: 'id1', version: 5 }, stored(5), true, 'missing'], // sending it again may resume a paused update
  ['updates', { ref: 'id1', version: 5 }, stored(6), true, 'made'],
  ['updates', { ref: 'id1', version: 5 }, stored(6), false, 'unclear'],
  ['updates', { ref: 'id1', version: 5 }, undefined, false, 'missing'], // the next attempt reports that it is gone
  ['removes', { ref: 'web' }, undefined, false, 'made'],
  ['removes', { ref: 'web' }, stored(5), false, 'pending'],
  ['removes', { ref: 'id1' }, stored(5), false, 'missing'],
];
for (const [effect, request, now, isMade, expected] of table) {
  const seen = `${now ? `version ${now.version?.index}` : 'nothing'}, ${isMade ? 'as asked' : 'not as asked'}`;
  test(`outcome: ${effect} ${JSON.stringify(request)}, found ${seen} -> ${expected}`, () => {
    assert.equal(
      inferChangeOutcome(effect, request, now, () => isMade),
      expected,
    );
  });
}

test('specifications are compared by meaning, without credentials, which no answer shows', () => {
  const spec = makeServiceSpec({ name: 'web' });
  const asked = makeServiceSpec({
    name: 'web',
    task_template: { container_spec: { pull_options: { registry_auth: 'x' } } },
  });
  assert.ok(isSameSpec('UpdateService', spec, asked));
  assert.ok(isSameSpec('UpdateNode', { name: 'n' }, { name: 'n', labels: {} }));
  assert.ok(!isSameSpec('UpdateNode', { name: 'n' }, { name: 'n', labels: { a: '1' } }));
  assert.ok(!isSameSpec('UpdateNode', { name: 'n' }, undefined));
});

test('each kind of change has a command that shows it', () => {
  assert.equal(
    getCheckCommand('updates', 'UpdateService', { ref: 'id1', spec: { name: 'web' } }),
    'swarm service inspect web',
  );
  assert.equal(getCheckCommand('removes', 'RemoveNode', { ref: 'n1' }), 'swarm node inspect n1');
  assert.equal(getCheckCommand('updates', 'UpdateCluster', {}), 'swarm info');
  assert.equal(getCheckCommand('acts', 'Leave', {}), 'swarm info');
});
