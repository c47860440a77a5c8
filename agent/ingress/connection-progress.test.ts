import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseIdleTime } from './connection-progress.js';

const socket = (unread: number, times: string): string =>
  `ESTAB ${unread}      0      10.0.0.2:40312 10.0.0.7:8080\n\t cubic rto:204 bytes_sent:78 ${times} pacing_rate 1bps\n`;

test('connection progress: the latest data counts, in either direction and on any connection', () => {
  const silent = socket(0, 'lastsnd:41000 lastrcv:40000 lastack:12');
  assert.equal(parseIdleTime(silent), 40_000);
  assert.equal(parseIdleTime(silent + socket(0, 'lastsnd:900 lastrcv:50000 lastack:900')), 900);
  assert.equal(parseIdleTime(socket(0, 'lastsnd:50000')), 0);
  assert.equal(parseIdleTime(''), Infinity);
});

test('connection progress: a download is not idle while the proxy passes it on to a slow client', () => {
  assert.equal(parseIdleTime(socket(2_000_000, 'lastsnd:50000 lastrcv:45000')), 0);
});
