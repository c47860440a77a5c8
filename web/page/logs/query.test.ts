import assert from 'node:assert/strict';
import test from 'node:test';
import { parseLogInput, normalizeRange, findRangeError, toEditableTime, type LogInput } from './query.js';

process.env['TZ'] = 'Europe/Berlin';

const NOW = Date.UTC(2026, 0, 2, 12);
const NOTHING: LogInput = { text: '', isPattern: false, ignoresCase: true, of: 'output', since: '', until: '', at: '' };
const asked = (written: Partial<LogInput>) =>
  parseLogInput({ kind: 'service', name: 'web' }, { ...NOTHING, ...written }, NOW);

test('log queries: a text stands for itself, unless it is a pattern', () => {
  assert.equal(asked({ text: 'a.b (c) \\d' }).query.pattern, 'a\\.b \\(c\\) \\\\d');
  assert.equal(asked({ text: 'a.b (c)', isPattern: true }).query.pattern, 'a.b (c)');
});

test('log queries: a wrong range is named and not used, and a moment counts only within the range', () => {
  assert.equal(asked({ since: '2h' }).query.since, '2026-01-02T10:00:00.000000000Z');
  const { query, problem } = asked({ since: '2h', until: 'soon' });
  assert.deepEqual([query.since, query.until], ['', '']);
  assert.match(problem ?? '', /^"soon" is not a valid time/);
  assert.match(findRangeError({ since: '1h', until: '2h' }, NOW) ?? '', /must begin before it ends/);
  assert.match(findRangeError({ since: '99999999999999', until: '' }, NOW) ?? '', /is not a valid time/);
  assert.equal(asked({ at: '2026-01-02T12:30:00.5+01:00', since: '1h' }).at, '2026-01-02T11:30:00.500000000Z');
  assert.equal(asked({ at: '2026-01-02T10:30:00Z', since: '1h' }).at, null);
  assert.equal(asked({ at: 'soon' }).at, null);
});

test('log queries: a link means the same moments in any zone, and its times are edited as local ones', () => {
  const range = normalizeRange({ since: '2026-01-01 22:00', until: '1h' }, NOW);
  assert.deepEqual(range, { since: '2026-01-01T21:00:00Z', until: '2026-01-02T11:00:00Z' });
  assert.deepEqual(normalizeRange({ since: '90m', until: '' }, NOW), { since: '90m', until: '' });
  assert.deepEqual([toEditableTime(range.since, NOW), toEditableTime('90m', NOW)], ['2026-01-01 22:00:00', '90m']);
});
