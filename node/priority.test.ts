import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { getPriority } from 'node:os';
import { test } from 'node:test';
import { setOwnPriority } from './priority.js';

const THREADS = '/proc/self/task';

test('priority: every thread gets it', { skip: !existsSync(THREADS) }, async () => {
  const threads = (await readdir(THREADS)).map(Number);
  const lower = Math.min(getPriority() + 1, 19); // which needs no right
  setOwnPriority(lower);
  assert.ok(threads.length > 4);
  assert.deepEqual(new Set(threads.map((thread) => getPriority(thread))), new Set([lower]));
});
