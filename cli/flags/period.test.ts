import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { parsePeriod } from './period.js';

const inBerlin = (now: string) => ({ clock: new SimClock(Date.parse(now)), env: { TZ: 'Europe/Berlin' } });
/** Half past ten in the evening there. */
const EVENING = inBerlin('2026-01-31T21:30:00Z');

test('period: times are local, and one without a day is the last that has passed', () => {
  const times = {
    '22:00': '2026-01-31T21:00',
    '23:00': '2026-01-30T22:00',
    ' 6:05 ': '2026-01-31T05:05',
    today: '2026-01-30T23:00',
    Yesterday: '2026-01-29T23:00',
    'yesterday 22:00': '2026-01-30T21:00',
    '2h': '2026-01-31T19:30',
    '3d ago': '2026-01-28T21:30',
    '5 Minutes ago': '2026-01-31T21:25',
    '2026-01-02T15:04:00+01': '2026-01-02T14:04',
    '2026-01-02 15:04:00.000-05': '2026-01-02T20:04',
    '2026-01-02T15:04:00Z': '2026-01-02T15:04',
  };
  for (const [since, utc] of Object.entries(times))
    assert.deepEqual(parsePeriod(EVENING, { since }), { since: `${utc}:00.000Z`, until: '' }, since);
});

test('period: days and times count by the clocks of the zone when these are changed', () => {
  const since = (now: string, text: string) => parsePeriod(inBerlin(now), { since: text }).since;
  assert.equal(since('2026-03-29T10:00:00Z', 'yesterday 22:00'), '2026-03-28T21:00:00.000Z');
  assert.equal(since('2026-03-29T10:00:00Z', '02:30'), '2026-03-29T01:00:00.000Z', 'skipped');
  assert.equal(since('2026-10-25T10:00:00Z', '02:30'), '2026-10-25T01:30:00.000Z', 'shown twice');
});

test('period: it may span midnight, or be under way', () => {
  const night = { since: '2026-01-30T22:00:00.000Z', until: '2026-01-31T05:00:00.000Z' };
  assert.deepEqual(parsePeriod(EVENING, { since: '23:00', until: '06:00' }), night);
  assert.equal(parsePeriod(EVENING, { since: '22:00', until: '23:00' }).until, '2026-01-31T22:00:00.000Z');
  assert.throws(() => parsePeriod(EVENING, { since: '1h', until: '2h' }), /--since 1h is later than --until 2h/);
});

test('period: what is no time is refused with its flag', () => {
  for (const until of ['', '24:00', '22:60', 'yesterday noon', 'soon', '999999999999999', '99999999999999999999h'])
    assert.throws(() => parsePeriod(EVENING, { until }), { code: 'INVALID_FIELD', message: /--until.*22:00/ }, until);
});
