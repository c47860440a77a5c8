import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { StatusWriter } from '../../cluster/dispatcher/status-writer.js';
import { AlertWorld } from '../../testing/alerts.js';

test('OOM kills that a task survives give one alert, which ends when they do', async () => {
  const world = await AlertWorld.start();
  await world.addService('web', { mode: { replicated: { replicas: 1 } } });
  await world.pass(MINUTE);
  const { id, node_id, status } = world.wanted('web')[0]!;
  const writer = new StatusWriter(world.store, silentLog);
  for (let oom_kills = 1; oom_kills <= 5; oom_kills++) {
    await writer.writeTaskStatus(node_id, id, { ...status, oom_kills });
    await world.pass(3 * MINUTE);
    assert.deepEqual(world.messages, ['firing: processes of web run out of memory']);
  }
  await world.pass(10 * MINUTE);
  assert.deepEqual(world.messages.slice(1), ['resolved: Over: processes of web run out of memory']);
});
