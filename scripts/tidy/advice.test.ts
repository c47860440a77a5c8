import assert from 'node:assert/strict';
import test from 'node:test';
import { checkAdvice } from './advice.js';

const isRefused = (text: string, path = 'model/a.ts'): boolean => checkAdvice([{ path, text }]).length > 0;

test('advice: a text of the cluster names no key without its label', () => {
  for (const code of [
    `'give its service "deploy.x-converts-data: false"'`,
    '`give ${volume} "x-shared: true"`',
    `'set x-shared, and use "swarm stack deploy"'`,
    `'add x-standby'`,
  ])
    assert.deepEqual([isRefused(code), isRefused(code, 'stackfiles/a.ts')], [true, false], code);
  for (const code of [
    "`set ${formatVolumeSetting('x-shared', 'true', name)}`",
    `'add x-standby, and use "swarm stack deploy"'`,
    `'the type application/x-tar'`,
  ])
    assert.ok(!isRefused(code), code);
});

test('advice: a file that may describe one key may not name others', () => {
  const path = 'model/health/standby.ts';
  assert.deepEqual([isRefused(`'Remove x-standby'`, path), isRefused(`'Remove x-shared'`, path)], [false, true]);
});
