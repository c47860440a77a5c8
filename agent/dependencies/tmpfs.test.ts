import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

const skip = spawnSync('unshare', ['--mount', 'true']).status !== 0 && 'needs a mount namespace';

/** Runs in a mount namespace of its own. */
const PROGRAM = `
  import { execFileSync } from 'node:child_process';
  import { readdirSync, readFileSync } from 'node:fs';
  import { TaskFolder } from '${new URL('folder.js', import.meta.url).href}';
  const run = process.argv[1];
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'noexec', 'tmpfs', run]);
  const file = (mode, text) => ({ path: 'configs/0', target: '/file', uid: 0, gid: 0, mode, data: Buffer.from(text) });
  const open = () => new TaskFolder({ path: run + '/tasks' });
  const [secret] = await open().write('old', [file(0o444, 'password')]);
  for (const id of ['first', 'second']) {
    const [script] = await open().write(id, [file(0o755, '#!/bin/sh\\nprintf ' + id)]);
    console.log(String(execFileSync(script.source)));
  }
  console.log(readFileSync(secret.source, 'utf8'));
  await open().remove();
  console.log(readdirSync(run));`;

test('tmpfs: below noexec, a script runs, earlier files stay, and nothing is left in the end', { skip }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-test-'));
  t.after(() => rmdirSync(folder));
  const command = ['--mount', process.execPath, '--input-type=module', '-e', PROGRAM, folder];
  assert.equal(execFileSync('unshare', command, { encoding: 'utf8' }), 'first\nsecond\npassword\n[]\n');
});
