import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import type { EngineClient } from '../../engine/client.js';
import { MemoryGate } from '../memory-gate.js';
import type { NodeCallContext } from '../server/calls.js';
import { createBuildHandlers } from './calls.js';

test("the cache is trimmed after a node's last build, also if only an earlier one has built", async () => {
  const [clock, requests] = [new SimClock(), [] as string[]];
  const get = (path: string): Promise<unknown> => Promise.resolve(requests.push(path) && []);
  const memoryGate = new MemoryGate(clock, () => 2 ** 32);
  const handlers = createBuildHandlers({ get } as EngineClient, { memoryGate, clock, log: silentLog });
  const context = { signal: new AbortController().signal } as NodeCallContext;
  // The second begin of "shop" is that of a new leader.
  for (const stack of ['shop', 'blog', 'shop']) await handlers['build-begin']({ stack, usesBuildKit: false }, context);
  await handlers['build-end']({ stack: 'shop', usesBuildKit: false, hasBuilt: true }, context);
  assert.equal(requests.length, 0);
  await handlers['build-end']({ stack: 'blog', usesBuildKit: false, hasBuilt: false }, context);
  assert.ok(requests.includes('/images/json'));
});
