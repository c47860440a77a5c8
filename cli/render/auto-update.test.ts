import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService } from '../../proto/objects.js';
import { listAutoUpdateProblems } from './auto-update.js';

test('auto-update: lists show problems that last, while the service follows its tag', () => {
  const lines = (auto_update: string, change: object): string[] => {
    const auto_update_status = { schedule: '@daily', settled: 'midnight', problem: 'log in', ...change };
    return listAutoUpdateProblems([makeService({ spec: { name: 'web', auto_update }, auto_update_status })]);
  };
  assert.deepEqual(lines('@daily', {}), ['web: no automatic update at midnight: log in']);
  assert.deepEqual(lines('@daily', { problem: '' }), []);
  assert.deepEqual(lines('@daily', { retry_at: 'in a minute' }), []);
  assert.deepEqual(lines('', {}), []);
});
