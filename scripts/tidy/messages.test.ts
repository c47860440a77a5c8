import assert from 'node:assert/strict';
import test from 'node:test';
import { checkMessages } from './messages.js';

const isRefused = (text: string, path = 'manager/a.ts'): boolean => checkMessages([{ path, text }]).length > 0;

test('messages: product code may not decide by their text', () => {
  for (const code of [
    "status?.message.startsWith('waiting')",
    'BEGINNINGS.some((begin) => message.startsWith(begin))',
    "getErrorMessage(error).endsWith('gone')",
    'task.status.err === STOPPED',
    'operation.progress?.step === STAGED',
    "message.split('. Warning: ')",
    "'created' !== message",
    '/^managers may not /.test(error.message)',
    '[A, ...B].includes(status.err)',
    "switch (status.message) { case 'a': }",
  ]) {
    assert.ok(isRefused(code), code);
    for (const path of ['manager/cluster/migrations/steps/statuses.ts', 'manager/a.test.ts', 'e2e/a.ts'])
      assert.ok(!isRefused(code, path), path);
  }
});

test("messages: code may ask whether there is one, whether it has changed, and what another program's says", () => {
  for (const code of [
    "status.err === ''",
    'task.status.err !== old.status.err',
    'verdict.message.includes(slot.err)',
    "taskReason(status) === 'no_node'",
    "error.message === 'page not found'",
  ])
    assert.ok(!isRefused(code), code);
});
