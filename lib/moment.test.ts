import assert from 'node:assert/strict';
import test from 'node:test';
import { parsePointInTime } from './moment.js';

test('moment: a day must exist in its month', () => {
  for (const text of ['2026-02-31', '2026-02-29T10:00:00Z', '2026-04-31T00:00:00+02:00', '2026-2-30', '2026-13-01'])
    assert.equal(parsePointInTime(text, 0), undefined, text);
  assert.equal(parsePointInTime('2028-02-29T10:00:00Z', 0), Date.UTC(2028, 1, 29, 10));
  assert.equal(parsePointInTime('2026-03-01T00:30:00+02:00', 0), Date.UTC(2026, 1, 28, 22, 30));
  assert.equal(parsePointInTime('2026-02', 0), Date.UTC(2026, 1));
});

test('parsePointInTime takes seconds since 1970, but no number that looks like a time of day, a year or a date', () => {
  assert.deepEqual(
    ['0', '1', '1767225600.25'].map((text) => parsePointInTime(text, 0)),
    [0, 1000, 1767225600250],
  );
  for (const text of ['23.00', '0.54', '2200', '2027', '20261230'])
    assert.equal(parsePointInTime(text, 0), undefined, text);
});
