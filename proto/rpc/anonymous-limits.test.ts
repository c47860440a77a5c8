import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { createLog } from '../../lib/log.js';
import { EvictingPool, RateLimitedLog } from './anonymous-limits.js';

test('pool: when it is full, the oldest of the address with most is closed; those that close make room', () => {
  const pool = new EvictingPool<PassThrough>(4);
  const come = (host: string): PassThrough => {
    const socket = new PassThrough();
    pool.add(socket, host);
    return socket;
  };
  const honest = come('10.0.0.1');
  const many = [come('10.0.0.9'), come('10.0.0.9'), come('10.0.0.9')];
  const late = come('10.0.0.2');
  assert.deepEqual(
    [honest, ...many, late].map(({ destroyed }) => destroyed),
    [false, true, false, false, false],
  );
  assert.equal(pool.size, 4);
  pool.delete(late);
  pool.delete(late);
  assert.equal(pool.size, 3);
  come('10.0.0.3');
  assert.equal(honest.destroyed, false);
});

test('log: strangers get a few lines per minute, and the rest is counted', async () => {
  const clock = new SimClock();
  const lines: string[] = [];
  const log = new RateLimitedLog(clock, createLog('info', { write: (line) => lines.push(line) }));
  for (let i = 0; i < 1_000; i++) log.info({ i }, 'refused');
  assert.equal(lines.length, limits.stranger_log_lines_max);
  await clock.advance(60_000);
  log.info({}, 'refused');
  assert.equal(lines.length, limits.stranger_log_lines_max + 2);
  assert.match(lines.at(-2) ?? '', new RegExp(`"count":${1_000 - limits.stranger_log_lines_max}\\b`));
});
