import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { makeNode } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { withReconnectRetry } from './reconnect-retry.js';
import type { CallNode } from './node-calls.js';

const AWAY = swarmError('NODE_AWAY', { node: 'h1', why: 'it has no session' });

/** Each attempt takes 15 s, like a tunnel that does not open. */
async function outcome({ patience = 90_000, backAt = 40_000, isDown = false, error = AWAY, options = {} }) {
  const clock = new SimClock(0);
  const { view } = await storeWith(clock, [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', status: { state: isDown ? 'down' : 'ready' } }) },
  ]);
  const callNode = (async () => {
    await sleep(clock, 15_000);
    if (clock.now() < backAt) throw error;
    return {};
  }) as CallNode;
  const call = withReconnectRetry(callNode, { view, clock, reconnectTimeout: () => patience });
  const ended = call('n1', 'volume-survey', { names: [] }, { signal: new AbortController().signal, ...options }).then(
    () => 'answered',
    () => `failed after ${clock.now() / 1000} s`,
  );
  await clock.advance(200_000);
  return ended;
}

test('awaiting nodes: a node has a limited time to find another manager', async () => {
  assert.equal(await outcome({}), 'answered');
  assert.equal(await outcome({ backAt: Infinity }), 'failed after 95 s');
  assert.equal(await outcome({ patience: 3_000 }), 'failed after 15 s');
});

test('awaiting nodes: no retry for a node that is down, a call that has begun, or an upload', async () => {
  const error = swarmError('NODE_CALL_BROKEN', { node: 'h1', detail: 'the answer ended early' });
  for (const given of [{ isDown: true }, { error }, { options: { upload: [] } }])
    assert.equal(await outcome(given), 'failed after 15 s');
});
