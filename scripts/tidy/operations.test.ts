import assert from 'node:assert/strict';
import test from 'node:test';
import { checkOperations } from './operations.js';

const isRefused = (text: string, path = 'manager/a.ts'): boolean => checkOperations([{ path, text }]).length > 0;

test('operations: only the listed files and the procedure of a run may read one', () => {
  for (const code of [
    'volume.operation',
    'const { operation: own } = volume',
    'all.some(({ operation }) => operation)',
  ])
    assert.deepEqual([isRefused(code), isRefused(code, 'model/volume/activity.ts')], [true, false], code);
  for (const code of ['run.operation.id', 'const { operation } = this.#run']) assert.ok(!isRefused(code), code);
});
