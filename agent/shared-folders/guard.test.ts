/** Mounts for real. So the cases are a program, which gets a mount namespace of its own. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

const skip = spawnSync('unshare', ['--mount', 'true']).status !== 0 && 'needs a mount namespace';

test('shared folders: the cases pass in a mount namespace', { skip }, (t) => {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'swarm-test-')));
  t.after(() => fs.rmdirSync(folder));
  const cases = join(import.meta.dirname, '../testing/shared-folder-cases.js');
  const { status, stdout, stderr } = spawnSync('unshare', ['--mount', process.execPath, cases, folder], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'] },
  });
  assert.equal(status, 0, stdout + stderr);
});
