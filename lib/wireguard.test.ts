import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { buildSetKeyCommand } from './wireguard.js';

test('wireguard: the tool finds the key in a pipe, and its exit code is that of the command', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'wg-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const tool = '#!/bin/sh\necho "$1 $2 $3 $4 $5"; test -p "$6" && cat "$6"; exit 3\n';
  writeFileSync(join(folder, 'wg'), tool, { mode: 0o755 });
  const [program = '', ...args] = buildSetKeyCommand('wg-test', ['listen-port', '4790']);
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  const { status, stdout } = spawnSync(program, args, { env, input: 'the key\n', encoding: 'utf8' });
  assert.deepEqual([status, stdout], [3, 'set wg-test listen-port 4790 private-key\nthe key\n']);
});
