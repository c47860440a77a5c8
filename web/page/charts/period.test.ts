import assert from 'node:assert/strict';
import test from 'node:test';
import { shiftPeriod, resolvePeriod, toRangeParams, zoomPeriod, computeTicks } from './period.js';

process.env['TZ'] = 'Europe/Berlin';

const NOW = Date.UTC(2026, 0, 31, 12);
const HOUR = 3_600_000;
const lastHour = { from: NOW - HOUR, to: NOW };

test('period: a range must be valid and begin in the past', () => {
  assert.deepEqual(resolvePeriod({ since: '1h', until: '' }, NOW), lastHour);
  assert.deepEqual(resolvePeriod({ since: '1h', until: '2030-01-01' }, NOW), lastHour);
  for (const [since = '', until = ''] of [[], ['soon'], ['1h', '2h'], ['2030-01-01'], ['2025-02-31'], ['99999d']])
    assert.equal(resolvePeriod({ since, until }, NOW), undefined, since);
});

test('period: it follows the time when it reaches the present, and has a least and a greatest length', () => {
  const earlier = shiftPeriod(lastHour, -0.5);
  assert.deepEqual(toRangeParams(earlier, NOW), { since: '2026-01-31T10:30:00Z', until: '2026-01-31T11:30:00Z' });
  assert.deepEqual(toRangeParams(shiftPeriod(earlier, 0.75), NOW), { since: '1h', until: '' });
  assert.deepEqual(toRangeParams(zoomPeriod(lastHour, 0.5, 1), NOW), { since: '30m', until: '' });
  assert.deepEqual(toRangeParams(zoomPeriod(lastHour, 1e6, 1), NOW), { since: '90d', until: '' });
  assert.deepEqual(toRangeParams({ from: NOW - HOUR, to: NOW - HOUR }, NOW), {
    since: '2026-01-31T10:59:55Z',
    until: '2026-01-31T11:00:05Z',
  });
});

test('period: ticks are round local times, also when the clocks change', () => {
  const texts = (from: number, hours: number, most: number): string[] =>
    computeTicks({ from, to: from + hours * HOUR }, most).map(({ text }) => text);
  assert.deepEqual(texts(NOW, 1, 5), ['13:00', '13:15', '13:30', '13:45', '14:00']);
  assert.deepEqual(texts(Date.UTC(2026, 2, 28, 12), 24, 5), ['18:00', 'Mar 29', '06:00', '12:00']);
  assert.deepEqual(texts(Date.UTC(2026, 2, 29, 0), 2, 3), ['01:00', '03:00', '04:00']);
});
