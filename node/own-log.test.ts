import assert from 'node:assert/strict';
import { mkdtempSync, openSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { createLog } from '../lib/log.js';
import { createRotatingLog } from './own-log.js';

const MOST = 2_000;

test('log: its file never exceeds the limit, and the previous lines are kept in one other file', (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'log-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = join(dir, 'swarmd.log');
  const log = createLog('info', createRotatingLog(path, openSync(path, 'a'), MOST));
  let largest = 0;
  for (let i = 0; i < 200; i++) {
    log.info({ i }, 'a stranger knocked');
    largest = Math.max(largest, statSync(path).size);
  }
  assert.ok(largest <= MOST && largest > MOST / 2, String(largest));
  assert.deepEqual(readdirSync(dir).sort(), ['swarmd.log', 'swarmd.log.1']);
  const lines = [`${path}.1`, path].flatMap((file) => readFileSync(file, 'utf8').trim().split('\n'));
  const told = lines.map((line) => (JSON.parse(line) as { i: number }).i);
  assert.deepEqual(
    told,
    Array.from({ length: told.length }, (_, k) => 200 - told.length + k),
  );
});

test('log: a file that does not belong to the daemon is only appended to', (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'log-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = join(dir, 'journal');
  const log = createLog('info', createRotatingLog(join(dir, 'swarmd.log'), openSync(path, 'a'), MOST));
  for (let i = 0; i < 200; i++) log.info({ i }, 'a stranger knocked');
  assert.ok(statSync(path).size > 5 * MOST);
  assert.deepEqual(readdirSync(dir), ['journal']);
});
