import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { writePaths } from './copy-files.js';

const skip = process.getuid?.() !== 0 && 'needs root';

test('freeze: files are copied on a file system without access lists', { skip }, async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'swarm-test-'));
  execFileSync('mount', ['-t', 'ramfs', 'ramfs', root]);
  t.after(() => {
    execFileSync('umount', [root]);
    rmdirSync(root);
  });
  const folders = { source: join(root, 'source'), target: join(root, 'target') };
  for (const folder of Object.values(folders)) mkdirSync(folder);
  for (const name of ['small', 'large']) writeFileSync(join(folders.source, name), name);
  const plan = { removed: [], cloned: [], compared: [], patched: ['./large'], archived: ['.', './small'] };
  await writePaths(plan, folders, { isLive: false, signal: t.signal });
  for (const name of ['small', 'large']) assert.equal(readFileSync(join(folders.target, name), 'utf8'), name);
});
