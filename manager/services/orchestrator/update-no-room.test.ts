/** Start-first updates on nodes without room for both tasks of a slot. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { World } from '../../testing/orchestrator.js';
import { live, decideAll, images, runningOf, state } from '../../testing/update.js';

/** Creates a start-first service on three nodes. Each has room for one task, by the scheduler's rules. */
async function full(more: ServiceSpecInput): Promise<World> {
  const w = new World();
  w.fitsNode = (task, node) => fitsOnNode(w.store.view, task, node);
  const description = { resources: { memory_bytes: 100 } };
  for (let i = 1; i <= 3; i++) await w.addNode(`n${i}`, { description });
  const update_config = { order: 'start_first', parallelism: 1 } as const;
  await w.addService('web', { mode: { replicated: { replicas: 3 } }, update_config, ...more });
  await w.settle();
  assert.equal(w.wanted('web').filter((task) => task.status.state === 'running').length, 3);
  return w;
}

test('start first: an old task that occupies its successor’s place is stopped first, one at a time', async () => {
  const template = (image: string, memory_bytes: number, max_replicas: number) => ({
    task_template: {
      container_spec: { image },
      placement: { max_replicas },
      resources: { reservations: { memory_bytes } },
    },
  });
  const port = { target_port: 80, published_port: 80, publish_mode: 'host' } as const;
  const cases: ((image: string) => ServiceSpecInput)[] = [
    (image) => template(image, 0, 1),
    (image) => template(image, 60, 0),
    (image) => ({ ...template(image, 0, 0), endpoint_spec: { ports: [port] } }),
  ];
  for (const [of, parallelism] of cases.flatMap((of) => [[of, 1] as const, [of, 0] as const])) {
    const w = await full(of('v1'));
    let least = 3;
    const told = new Set<string>();
    w.afterDecision = () => {
      least = Math.min(least, runningOf(w, 'v1') + runningOf(w, 'v2'));
      for (const { id, status } of w.tasks('web'))
        if (status.err === 'stopped first: its successor needs its place') told.add(id);
    };
    await w.setService('web', { ...of('v2'), update_config: { order: 'start_first', parallelism } });
    await w.settle();
    assert.deepEqual([images(w), state(w), least], [['v2', 'v2', 'v2'], 'completed', 2]);
    assert.equal(told.size, 3);
  }
});

test('start first: without room for both tasks, an unavailable image still stops no task', async () => {
  const template = (image: string) => ({
    task_template: { container_spec: { image }, placement: { max_replicas: 1 } },
  });
  const w = await full(template('v1'));
  w.rejects = (task) => task.spec.container_spec.image === 'typo';
  w.afterDecision = () => assert.equal(runningOf(w, 'v1'), 3);
  await w.setService('web', template('typo'));
  await live(w, 'typo', 80);
  assert.equal(state(w), 'paused');
  w.afterDecision = () => undefined;
  await w.setService('web', template('v2'));
  await w.settle();
  assert.equal(runningOf(w, 'v2'), 3);
});

test('start first: a version that fits nowhere stops no old task', async () => {
  const w = await full({ task_template: { container_spec: { image: 'v1' } } });
  const resources = { reservations: { memory_bytes: 1_000 } };
  await w.setService('web', { task_template: { container_spec: { image: 'v2' }, resources } });
  for (let i = 0; i < 20; i++) {
    await decideAll(w);
    await w.work();
    await w.clock.advance(5_000);
  }
  assert.equal(runningOf(w, 'v1'), 3);
});
