import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { ConcurrencyLimiter } from './concurrency-limiter.js';

test('limiter: limits concurrent calls, and prefers urgent ones', async () => {
  const limiter = new ConcurrencyLimiter(1, new SimClock());
  const order: string[] = [];
  const call = (name: string) => () => {
    order.push(name);
    return Promise.resolve();
  };
  await Promise.all([
    limiter.run(call('first'), { urgent: false }),
    limiter.run(call('queued'), { urgent: false }),
    limiter.run(call('urgent'), { urgent: true }),
  ]);
  assert.deepEqual(order, ['first', 'urgent', 'queued']);
});

test('limiter: urgent calls run in their order of arrival', async () => {
  const limiter = new ConcurrencyLimiter(1, new SimClock());
  const order: number[] = [];
  await Promise.all([0, 1, 2, 3].map((n) => limiter.run(() => Promise.resolve(order.push(n)), { urgent: true })));
  assert.deepEqual(order, [0, 1, 2, 3]);
});
