// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { CASES } from './cases.js';

for (const { name, size, setUp } of CASES)
  test(`the check of a benchmark passes only after its work: ${name}`, async () => {
    const { prepare, run, check } = await setUp(Math.min(size, 100));
    await prepare?.();
    assert.throws(check);
    await run();
    check();
  });
