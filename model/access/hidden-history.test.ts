import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { STACK_LABEL } from '../labels.js';
import { createHistoryHider } from './hidden-history.js';

const spec = (stack: string, env: string[], name = 'db') =>
  makeServiceSpec({ name, labels: { [STACK_LABEL]: stack }, task_template: { container_spec: { env } } });

function hiderWith(present: ReturnType<typeof spec>) {
  const hide = createHistoryHider((name) => (name === present.name ? present : undefined));
  return (...args: Parameters<typeof spec>) => hide(spec(...args)).task_template.container_spec.env;
}

test('hidden history: a value is compared only within its place, service and stack', () => {
  const env = hiderWith(spec('shop', ['A=now', 'B=old']));
  assert.deepEqual(env('shop', ['A=old', 'B=now']), ['A=(hidden 1)', 'B=(hidden 1)']);
  assert.deepEqual(env('shop', ['A=other', 'B=old']), ['A=(hidden 2)', 'B=(hidden)']);
  for (const guess of ['now', 'wrong']) {
    const tried = hiderWith(spec('shop', [`A=${guess}`]));
    assert.deepEqual([tried('bank', ['A=now']), tried('shop', ['A=now'], 'web')], [['A=(hidden 1)'], ['A=(hidden 1)']]);
  }
});

test('hidden history: a variable that occurs twice is no change', () => {
  const env = ['A=1', 'A=2'];
  assert.deepEqual(hiderWith(spec('shop', env))('shop', env), ['A=(hidden)', 'A=(hidden)']);
});
