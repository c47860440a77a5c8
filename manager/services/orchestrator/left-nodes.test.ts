import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { World } from '../../testing/orchestrator.js';

const ONE = { mode: { replicated: { replicas: 1 } } };

/** The service runs on n1. Then n2 joins, and n1 goes down. */
async function world(spec: ServiceSpecInput, { hasLeft = true } = {}): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.addService('s', spec);
  while (w.tasks('s')[0]?.status.state !== 'running') {
    await w.decide();
    await w.work();
  }
  await w.addNode('n2');
  await w.setNode('n1', { status: { state: 'down', down_since: formatRfc3339(w.clock.now()), has_left: hasLeft } });
  return w;
}
const shown = (w: World): string[] =>
  w.tasks('s').map(({ node_id, desired_state, status }) => `${node_id} ${desired_state} ${status.state}`);

const volume = { container_spec: { mounts: [{ type: 'volume', source: 'data', target: '/data' } as const] } };
const services: Record<string, ServiceSpecInput> = {
  'a replicated service': ONE,
  'a global service': { mode: { global: {} } },
  'a service with a local volume': { ...ONE, task_template: volume },
  'a service that never restarts': { ...ONE, task_template: { restart_policy: { condition: 'none' } } },
};
for (const [name, spec] of Object.entries(services))
  test(`left nodes: the task of ${name} ends, and nothing waits for the node`, async () => {
    const w = await world(spec);
    const leftAt = w.clock.now();
    await w.settle();
    assert.deepEqual(shown(w).sort(), ['n1 shutdown shutdown', 'n2 running running']);
    assert.equal(w.tasks('s')[0]?.status.err, 'its node has left the swarm');
    assert.equal(w.clock.now(), leftAt);
  });

test('left nodes: the task of a removed service ends too', async () => {
  const w = await world(ONE);
  await w.removeService('s');
  await w.settle();
  assert.deepEqual(shown(w), ['n1 remove shutdown']);
});

test('left nodes: the task of a job may still be at work, so it is repeated only after a minute', async () => {
  const w = await world({ mode: { replicated_job: { total_completions: 1, max_concurrent: 1 } } });
  await w.clock.advance(limits.node_patience_ms - 1);
  await w.decide();
  assert.deepEqual(shown(w), ['n1 running running']);
  await w.settle();
  assert.deepEqual(shown(w), ['n1 shutdown shutdown', 'n2 complete complete']);
});

test('left nodes: a node that is only down may still run its task', async () => {
  const w = await world(ONE, { hasLeft: false });
  await w.settle();
  assert.deepEqual(shown(w), ['n1 shutdown running', 'n2 running running']);
});
