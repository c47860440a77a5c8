import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { makeService, makeTask } from '../../proto/objects.js';
import { ConvergenceChecker } from './checker.js';
import { createObservedState } from './observed.js';

test('a wait for a path fails, but only after the leader has had time to ask the nodes', async () => {
  const clock = new SimClock();
  const service = makeService({ id: 's', spec: { name: 'db', mode: { replicated: { replicas: 1 } } } });
  const status = { state: 'pending', err: 'no /data', reason_code: 'awaits_path' } as const;
  const task = makeTask({ id: 't', service_id: 's', slot: 1, desired_state: 'running', status });
  const seen = { ...createObservedState(), synced: true, initialTaskStates: new Map([['t', status.state]]) };
  seen.services.set('s', service);
  seen.tasks.set('s', new Map([['t', task]]));
  const judge = new ConvergenceChecker(clock, { serviceIds: ['s'] });
  const { verdicts, againMs } = judge.evaluate(seen);
  assert.deepEqual([verdicts[0]?.phase, againMs], ['waiting', limits.host_path_patience_ms]);
  await clock.advance(limits.host_path_patience_ms);
  const [verdict] = judge.evaluate(seen).verdicts;
  assert.equal(verdict?.phase, 'failed');
  assert.match(verdict.message, /^no \/data\. The task keeps waiting/);
});
