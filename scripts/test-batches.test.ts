import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { inBatches } from './test-batches.js';

test('test-batches: each file runs once, and one that changes its process runs alone', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'swarm-batches-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'dist/model'), { recursive: true });
  const numbers = Array.from({ length: 55 }, (_, n) => String(n));
  const files = numbers.map((n) => {
    const path = join(root, `dist/model/${n}.test.js`);
    writeFileSync(path, `console.log('${n}'); ${n === '3' ? 'process.chdir("/")' : ''}`);
    return path;
  });
  const runs = inBatches(files, root).map((path) =>
    String(execFileSync(process.execPath, [path]))
      .trim()
      .split('\n'),
  );
  assert.deepEqual(runs.flat().sort(), numbers.sort());
  assert.deepEqual(runs.slice(2), [['3']]);
});
