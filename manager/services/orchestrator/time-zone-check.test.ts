import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { silentLog } from '../../../lib/log.js';
import { zoneFileWith } from '../../../lib/testing/zone-file.js';
import { World } from '../../testing/orchestrator.js';
import { createTimeZoneChecker } from './time-zone-check.js';

const HOUR = 3_600_000;
const VIENNA = 'CET-1CEST,M3.5.0,M10.5.0/3';

/** A world at the beginning of 2023, and a way to change its host's rules for Vienna. */
async function world(t: TestContext): Promise<{ w: World; install: (rule: string) => void }> {
  const folder = mkdtempSync(join(tmpdir(), 'zones-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'Europe'));
  const w = new World();
  w.clock.adjust(Date.UTC(2023, 0) - w.clock.now());
  w.zoneWarning = createTimeZoneChecker({ clock: w.clock, log: silentLog }, folder);
  return { w, install: (rule) => writeFileSync(join(folder, 'Europe/Vienna'), zoneFileWith(rule)) };
}

test("zones: the warning says from when the host's rules differ from those of Node.js", async (t) => {
  const table: [string | undefined, RegExp][] = [
    [VIENNA, /^$/],
    [undefined, /^$/],
    [
      'CET-1',
      /will from 2023-03-26T01:00:00\.000Z be UTC\+02:00 for the leader's Node\.js, but UTC\+01:00 for its host/,
    ],
    ['CET-1CEST,M3.5.0,M10.5.0/4', /will from 2023-10-29T01:00:00\.000Z be UTC\+01:00 .* but UTC\+02:00/],
    ['NST3:30', /^time zone europe\/vienna is now UTC\+01:00 .* but UTC-03:30/],
  ];
  for (const [rule, wanted] of table) {
    const { w, install } = await world(t);
    if (rule !== undefined) install(rule);
    assert.match(w.zoneWarning('europe/vienna'), wanted);
  }
});

test("zones: jobs and automatic updates have the warning while the host's rules differ", async (t) => {
  const { w, install } = await world(t);
  const schedule = 'CRON_TZ=Europe/Vienna 0 3 1 6 *';
  install('CET-1');
  await w.addService('job', { mode: { replicated_job: {} }, schedule });
  await w.addService('web', { mode: { replicated: { replicas: 0 } }, auto_update: schedule });
  await w.addService('utc', { mode: { replicated_job: {} }, schedule: '0 3 1 6 *' });
  const warned = (): string[] => ['job', 'web', 'utc'].filter((id) => w.service(id).zone_warning !== '');
  await w.decide();
  assert.deepEqual(warned(), ['job', 'web'], 'before anything that a command waits for');
  await w.setService('job', { schedule: '@never' });
  await w.decide();
  assert.deepEqual(warned(), ['web']);

  for (const id of ['job', 'utc']) await w.removeService(id);
  install(VIENNA);
  const { wakeAt = 0 } = await w.decide();
  assert.equal(wakeAt - w.clock.now(), HOUR);
  await w.clock.advance(HOUR);
  await w.decide();
  assert.equal(w.service('web').zone_warning, '');
});
