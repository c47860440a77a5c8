import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import test from 'node:test';
import { HOUR, SimClock, sleep } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { SeededRandom } from '../../lib/random.js';
import { BackgroundJobs } from './background-jobs.js';

function setUp() {
  const clock = new SimClock();
  const fatal: unknown[] = [];
  const jobs = new BackgroundJobs({ clock, random: new SeededRandom(1), onFatal: (error) => fatal.push(error) });
  return { clock, fatal, jobs, slow: (signal: AbortSignal) => sleep(clock, HOUR, signal) };
}

test('side jobs: a cancel ends one job, a stop ends all, and none begins after it', async () => {
  const { clock, fatal, jobs, slow } = setUp();
  const ended: string[] = [];
  for (const key of ['a', 'b']) jobs.start(key, slow, () => ended.push(key));
  await jobs.cancel('a');
  assert.deepEqual([ended, jobs.has('a'), jobs.has('b')], [['a'], false, true]);
  await jobs.stop();
  jobs.start('c', slow);
  assert.deepEqual([ended, jobs.size, clock.next(), fatal], [['a', 'b'], 0, undefined, []]);
});

test('side jobs: an error of a job is fatal', async () => {
  const { clock, fatal, jobs } = setUp();
  const error = new Error('a mistake');
  jobs.start('a', () => Promise.reject(error));
  await clock.advance(0);
  assert.deepEqual(fatal, [error]);
});

test('side jobs: work ends at its time limit or at the stop, and leaves no listener', async () => {
  const { clock, jobs, slow } = setUp();
  const late = assert.rejects(jobs.runWithTimeout(1_000, slow), { name: 'AbortError' });
  const stopped = assert.rejects(jobs.runWithTimeout(2_000, slow), { code: 'CANCELLED' });
  await clock.advance(1_000);
  await late;
  assert.equal(getEventListeners(jobs.signal, 'abort').length, 1);
  await jobs.stop();
  await stopped;
  assert.equal(clock.next(), undefined);
});

test('side jobs: a retry repeats until it succeeds, or until the stop', async () => {
  const { clock, jobs } = setUp();
  const fail = (): Promise<void> => Promise.reject(swarmError('RAFT_STOPPED', {}));
  let tries = 0;
  const all = Promise.all([jobs.retry(() => (++tries < 3 ? fail() : Promise.resolve())), jobs.retry(fail)]);
  await clock.advance(10_000);
  assert.equal(tries, 3);
  await jobs.stop();
  await all;
});
