// Tier: main
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { isTried, SUPPORTED } from '../../lab/supported.js';

test('supported: the table in docs/guides/install.md contains the versions of this run', async (t) => {
  const lab = await Lab.up({ name: `supported-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  for (const each of SUPPORTED) {
    const said = await lab.must('h1', each.command);
    const version = /\d+(\.\d+)+/.exec(said)?.[0] ?? said;
    // A contributor's machine may have other versions than those that the project has tried.
    if (process.env['CI'] !== 'true' && !isTried(each, version))
      return t.skip(`${each.program} ${version} is not in it`);
    assert.ok(isTried(each, version), `${each.program} ${version}`);
  }
});
