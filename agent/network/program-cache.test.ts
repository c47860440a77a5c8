import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { RunnableProgramCache } from './program-cache.js';

test('program files: a program would run while it is the file that last succeeded', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-programs-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'nft');
  const files = new RunnableProgramCache([join(folder, 'none'), folder]);
  assert.equal(files.wouldRun('nft'), false);
  writeFileSync(path, '', { mode: 0o755 });
  assert.equal(files.wouldRun('nft'), undefined, 'it has never run');
  files.beginRun('nft')();
  assert.equal(files.wouldRun('nft'), true);
  files.beginRun('nft');
  assert.equal(files.wouldRun('nft'), undefined, 'its last run has failed');
  files.beginRun('nft')();
  chmodSync(path, 0o644);
  assert.equal(files.wouldRun('nft'), undefined, 'it has changed');
  rmSync(path);
  assert.equal(files.wouldRun('nft'), false);
});
