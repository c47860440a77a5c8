import assert from 'node:assert/strict';
import test from 'node:test';
import { computeNextScheduledTime, describeNextRun } from './schedule.js';

const next = (schedule: string, after: string) =>
  new Date(computeNextScheduledTime(schedule, Date.parse(after))).toISOString();

test('schedule: the next time, also around changes of the clock', () => {
  const table = [
    ['0 3 * * *', '2026-12-22T02:59:59.999Z', '2026-12-22T03:00:00.000Z'],
    ['0 3 * * *', '2026-12-22T03:00:00Z', '2026-12-23T03:00:00.000Z'],
    ['  */15   8-17 * * mon-FRI ', '2026-12-18T17:45:00Z', '2026-12-21T08:00:00.000Z'],
    ['@daily', '2026-12-22T03:00:00Z', '2026-12-23T00:00:00.000Z'],
    ['CRON_TZ=Europe/Vienna 0 3 * * *', '2026-12-22T00:00:00Z', '2026-12-22T02:00:00.000Z'],
    ['tz=europe/vienna 0 3 * * *', '2026-07-22T00:00:00Z', '2026-07-22T01:00:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2 * * *', '2026-03-28T12:00:00Z', '2026-03-29T01:00:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2 * * *', '2026-10-24T12:00:00Z', '2026-10-25T00:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2 * * *', '2026-10-25T00:30:00Z', '2026-10-26T01:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna */30 * * * *', '2026-10-25T00:30:00Z', '2026-10-25T01:00:00.000Z'],
    ['CRON_TZ=Europe/Vienna */30 * * * *', '2026-10-25T01:15:00Z', '2026-10-25T01:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2 * * *', '2026-10-25T01:15:00Z', '2026-10-26T01:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2,14 * * *', '2026-03-28T13:30:00Z', '2026-03-29T01:00:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 2,14 * * *', '2026-10-25T00:30:00Z', '2026-10-25T13:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 */2 * * *', '2026-10-25T00:30:00Z', '2026-10-25T03:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 30 */1 * * *', '2026-10-25T00:30:00Z', '2026-10-25T01:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna 0 * 1 * *', '2026-10-02T00:00:00Z', '2026-10-31T23:00:00.000Z'],
    ['CRON_TZ=America/St_Johns 0 3 * * *', '2026-12-22T00:00:00Z', '2026-12-22T06:30:00.000Z'],
    ['CRON_TZ=Europe/Vienna @hourly', '2026-10-25T01:30:00Z', '2026-10-25T02:00:00.000Z'],
    ['0 0 29 2 *', '2026-12-22T00:00:00Z', '2028-02-29T00:00:00.000Z'],
    ['0 3 ? * MON', '2026-12-22T00:00:00Z', '2026-12-28T03:00:00.000Z'],
    ['0 3 1 * ?', '2026-12-22T00:00:00Z', '2027-01-01T03:00:00.000Z'],
    ['0 3 13 * 5', '2026-12-22T00:00:00Z', '2026-12-25T03:00:00.000Z'],
    ['0 3 */2 * 1', '2026-12-22T00:00:00Z', '2027-01-11T03:00:00.000Z'],
    ['0 3 * * 5-7', '2026-12-26T04:00:00Z', '2026-12-27T03:00:00.000Z'],
    ['0 3 L * *', '2026-12-22T00:00:00Z', '2026-12-31T03:00:00.000Z'],
    ['0 3 * * 1#2', '2026-12-22T00:00:00Z', '2027-01-11T03:00:00.000Z'],
  ] as const;
  for (const [schedule, after, wanted] of table) assert.equal(next(schedule, after), wanted, schedule);
});

test('schedule: a job that is paused never runs', () => {
  const settled = '2026-12-22T03:00:00.000Z';
  assert.equal(computeNextScheduledTime('@never', Date.parse(settled)), Infinity);
  assert.equal(describeNextRun({ schedule: '@never', settled }), 'is paused: its schedule is "@never"');
  assert.equal(describeNextRun({ schedule: '@daily', settled }), 'runs next at 2026-12-23T00:00:00.000Z');
});

test('schedule: an interval that lies only in the hour which the clocks skip has no next time', () => {
  const schedule = 'CRON_TZ=Europe/Vienna */30 2 * 3 0L';
  assert.equal(
    describeNextRun({ schedule, settled: '2026-12-22T03:00:00Z' }),
    'never runs: the clocks skip all its times',
  );
});

test('schedule: invalid text is refused with the reason', () => {
  const table: [string, RegExp][] = [
    ['', /write five fields as in a crontab/],
    ['3 o’clock', /write five fields/],
    ['0 0 3 * * *', /write five fields/],
    ['2026-12-24T00:00:00', /write five fields/],
    ['@reboot', /write five fields/],
    ['@every 5m', /write five fields/],
    ['61 * * * *', /"61" is not a minute \(0-59\)/],
    ['0 3 0 * *', /"0" is not a day of the month \(1-31\)/],
    ['0 3 * 13 *', /"13" is not a month/],
    ['0 3 * janfeb *', /"janfeb" is not a month/],
    ['0 3 * * monday', /"monday" is not a day of the week \(0-7 or sun-sat\)/],
    ['0 3 * * 8', /"8" is not a day of the week/],
    ['"0 3 * * *"', /""0" is not a minute/],
    ['CRON_TZ=Vienna 0 3 * * *', /"Vienna" is not a time zone such as/],
    ['0 0 31 2 *', /such a time never comes/],
  ];
  for (const [schedule, reason] of table) {
    assert.throws(() => next(schedule, '2026-12-22T00:00:00Z'), { code: 'INVALID_FIELD', message: reason }, schedule);
  }
});
