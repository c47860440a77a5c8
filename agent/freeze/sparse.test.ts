import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { findSparseFiles } from './sparse.js';

test('freeze: a file with holes is sparse, and a database of nearly empty pages is not', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-test-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const pages = Buffer.alloc(2 ** 22, 'header'.padEnd(2 ** 14, '\0'));
  for (const name of ['db', 'holes']) writeFileSync(join(folder, name), pages);
  truncateSync(join(folder, 'holes'), 4 * pages.length);
  assert.deepEqual(await findSparseFiles(folder, ['./db', './holes', './gone'], t.signal), new Set(['./holes']));
});
