import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

test("prepare: the user's setting allow-scripts does not reach the install of the clone, which would refuse it", (t) => {
  const clone = mkdtempSync(join(tmpdir(), 'swarm-prepare-'));
  t.after(() => rmSync(clone, { recursive: true }));
  cpSync(join(import.meta.dirname, '../../scripts/prepare.sh'), join(clone, 'scripts/prepare.sh'));
  mkdirSync(join(clone, 'bin'));
  writeFileSync(join(clone, 'bin/npm'), '#!/bin/sh\necho "$1 with ${npm_config_allow_scripts-nothing}"; exit 1\n', {
    mode: 0o755,
  });
  const env = { PATH: `${clone}/bin:${process.env['PATH']}`, npm_config_allow_scripts: 'esbuild' };
  const { stderr } = spawnSync('bash', [join(clone, 'scripts/prepare.sh')], { env, encoding: 'utf8' });
  assert.equal(stderr, 'ci with nothing\n');
});
