import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { planLocks, formatRunName, type ResticLock } from './locks.js';

const NOW = Date.UTC(2026, 0, 1);
const [DEAD, LIVING, REMOTE] = [formatRunName('n1', 'dead'), formatRunName('n1', 'living'), formatRunName('n2', 'a')];

const lock = (hostname: string, minutes: number, exclusive = true): ResticLock => ({
  hostname,
  exclusive,
  username: 'root',
  time: formatRfc3339(NOW - minutes * 60_000),
});

function plan(locks: ResticLock[], exclusive = true): string {
  const planned = planLocks(locks, { nodeId: 'n1', running: new Set([LIVING]), now: NOW, exclusive });
  return `${planned.action} ${planned.action === 'remove' ? planned.runs.join() : planned.lock.hostname}`;
}

test('a run of this node is dead as soon as its container is gone, and never before', () => {
  assert.equal(plan([lock(DEAD, 0), lock(DEAD, 1)]), `remove ${DEAD}`);
  assert.equal(plan([lock(DEAD, 0), lock(LIVING, 20)]), `wait ${LIVING}`);
});

test('a run of another node is dead when it has not renewed its lock', () => {
  assert.equal(plan([lock(REMOTE, 6)]), `wait ${REMOTE}`);
  assert.equal(plan([lock(REMOTE, 9)]), `remove ${REMOTE}`);
});

test('a shared lock is only in the way of a command that needs the repository alone', () => {
  const locks = [lock(DEAD, 0), lock('laptop', 1, false), lock(REMOTE, 1, false)];
  assert.equal(plan(locks, false), `remove ${DEAD}`);
  assert.equal(plan(locks, true), 'refuse laptop');
});

test('the lock of a user stays at any age, even if restic would remove it together with ours', () => {
  assert.equal(plan([lock('laptop', 600)]), 'refuse laptop');
  assert.equal(plan([lock(DEAD, 0), lock('laptop', 600, false)], false), 'refuse laptop');
});

test('the name of a run fits into a host name', () => {
  assert.ok(formatRunName('n'.repeat(25), 'r'.repeat(10)).length <= 63);
});
