import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { UNIT_HEADER } from '../host/unit-resources.js';
import { silentLog } from '../lib/log.js';
import type { RunProgram } from '../lib/systemd.js';
import { updateOwnUnit } from './own-unit.js';

/* e2e/scenarios/upgrades/upgrade.e2e.ts has a real systemd. */

const OLD_UNIT = `${UNIT_HEADER}\n[Service]\nExecStart=/bin/swarmd\nOOMScoreAdjust=-100\n`;

/** Returns the unit's text afterwards, and the calls that have changed something. */
async function update(t: TestContext, { text = OLD_UNIT, dropIn = '', sliceLow = '0', mainPid = 7 }) {
  const folder = await mkdtemp(join(tmpdir(), 'own-unit-'));
  t.after(() => rm(folder, { recursive: true }));
  const path = join(folder, 'swarmd.service');
  await writeFile(path, text);
  const changes: string[] = [];
  const run: RunProgram = (_, args) => {
    const unit = `MainPID=${mainPid}\nFragmentPath=${path}\nSlice=system.slice\nMemoryLow=1024`;
    const output = args[0] === 'cat' ? text + dropIn : `${unit}\n\nMemoryLow=${sliceLow}\n`;
    if (args[0] !== 'cat' && args[0] !== 'show') changes.push(args.join(' '));
    return Promise.resolve({ code: 0, output });
  };
  await updateOwnUnit({ cgroups: '0::/system.slice/swarmd.service\n', pid: 7, run, log: silentLog });
  return { text: await readFile(path, 'utf8'), changes };
}

test('own unit: it gets the settings that it lacks, and its slice the same memory protection', async (t) => {
  assert.deepEqual(await update(t, {}), {
    text: OLD_UNIT.replace('ExecStart', 'CPUWeight=1000\nMemoryLow=256M\nOOMPolicy=continue\nExecStart'),
    changes: ['daemon-reload', 'set-property --runtime system.slice MemoryLow=1024'],
  });
});

test('own unit: what a user has set stays in force, also in older terms', async (t) => {
  const dropIn = '[Service]\nCPUShares = 512\nMemoryLimit=1G\nOOMPolicy=kill\n';
  assert.deepEqual(await update(t, { dropIn, sliceLow: '4096' }), { text: OLD_UNIT, changes: [] });
});

test('own unit: that of a user or of another process is left alone', async (t) => {
  const text = '[Service]\nExecStart=/bin/swarmd\n';
  assert.deepEqual(await update(t, { text }), { text, changes: [] });
  assert.deepEqual(await update(t, { mainPid: 8 }), { text: OLD_UNIT, changes: [] });
});
