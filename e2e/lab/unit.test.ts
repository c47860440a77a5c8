import assert from 'node:assert/strict';
import test from 'node:test';
import { buildStartCommand, listUnknownSettings, NOT_APPLIED, parseSettings, renderDefaultUnit } from './unit.js';

const UNIT = renderDefaultUnit('/bin/swarmd');

test('the lab applies each setting of the unit, or has a reason not to', () => {
  assert.deepEqual(listUnknownSettings(UNIT), [], 'apply these in e2e/lab/unit.ts, or add them to NOT_APPLIED');
  for (const key of Object.keys(NOT_APPLIED)) assert.ok(key in parseSettings(UNIT), `the unit no longer has ${key}`);
  assert.deepEqual(listUnknownSettings(`${UNIT}PrivateTmp=yes\n`), ['PrivateTmp']);
});

test('the reasons that depend on a value of the unit still hold', () => {
  const { KillMode, OOMPolicy } = parseSettings(UNIT);
  assert.deepEqual({ KillMode, OOMPolicy }, { KillMode: 'process', OOMPolicy: 'continue' });
});

test("the daemon gets the unit's values, then those of the scenario", () => {
  const unit = '[Service]\nExecStart=/bin/swarmd --host a\nUMask=0027\nLimitNOFILE=99\nOOMScoreAdjust=-7\n';
  const command = buildStartCommand(unit, { flags: ['--host', 'b c'], env: { LANG: 'de_DE' } });
  assert.deepEqual(command.slice(2, 6), ['/', '0027', '99', '-7']);
  assert.deepEqual(command.slice(-5), ['/bin/swarmd', '--host', 'a', '--host', 'b c']);
  assert.deepEqual(
    command.filter((word) => word.startsWith('LANG=')),
    ['LANG=de_DE'],
  );
});
