// Tier: promises
// Promise: Bring your Compose project and your Docker tools
// Failure: the leader is killed before a job is due
import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from '../cluster.js';

test('job: one with a schedule runs on time, even if the leader is lost in the meantime', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const schedule = ['--mode', 'replicated-job', '--schedule', '* * * * *'];
  const create = ['service', 'create', '--name', 'backup', ...schedule, 'busybox', 'date'];
  assert.match((await cluster.trySwarm(...create)).stderr, /^backup runs next at \d{4}-.*:00\.000Z$/m);
  await cluster.lab.kill('h1', 'swarmd');
  await cluster.until('it has run', () => cluster.tasks('backup').some(({ status }) => status.state === 'complete'));
  const tasks = cluster.tasks('backup');
  const minutes = new Set(tasks.map((task) => task.created_at.slice(0, 'YYYY-MM-DDThh:mm'.length)));
  assert.equal(tasks.length, minutes.size, 'once each minute');
});
