/** Each decision is made from the store alone, as by a leader that has just been elected. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { servesAsMember } from '../../../model/disruption/availability.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Task } from '../../../proto/types.js';
import { World } from '../../testing/orchestrator.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const MEMBERS = 4;

function makeSpec(w: World, image: string, more: ServiceSpecInput['task_template'] = {}): ServiceSpecInput {
  const order = w.random.int(2) === 0 ? 'stop_first' : 'start_first';
  const config = { parallelism: w.random.int(3), order, failure_action: 'continue' } as const;
  const task_template = { container_spec: { image }, ...more };
  return { mode: { replicated: { replicas: 2 } }, task_template, update_config: config, quorum: { group: 'db' } };
}

/** With `hasPod`, the service b shares the network of a service that is no member. */
async function run(seed: number, hasPod: boolean): Promise<void> {
  const w = new World(seed);
  const { view } = w.store;
  w.fitsNode = ({ owner_task }, nodeId) => (owner_task?.node_id ?? nodeId) === nodeId;
  await w.createCluster();
  for (const id of NODES) await w.addNode(id);
  const names = hasPod ? ['a', 'owner', 'b'] : ['a', 'b'];
  const specFor = (name: string, image: string): ServiceSpecInput => ({
    ...makeSpec(w, image, hasPod && name === 'b' ? { network_owner: 'owner' } : {}),
    ...(name === 'owner' && { quorum: null }),
  });
  for (const name of names) await w.addService(name, specFor(name, 'v0'));
  await w.settle();
  const serves = (task: Task): boolean =>
    servesAsMember(task, view) && (!task.owner_task || serves(view.tasks.get(task.owner_task.id)!));
  const countServing = (): number =>
    new Set(['a', 'b'].flatMap((id) => w.tasks(id).filter(serves)).map((task) => task.service_id + task.slot)).size;
  let before = MEMBERS;
  w.store.watch(({ events }) => {
    const now = countServing();
    const hasCrashed = events.some(
      ({ kind, object }) => kind === 'task' && object.status.state === 'failed' && object.desired_state === 'running',
    );
    assert.ok(now >= before || now === MEMBERS - 1 || hasCrashed, `seed ${seed}: from ${before} to ${now} members`);
    before = now;
  });
  for (let step = 1; step <= 80; step++) {
    const dice = w.random.int(30);
    const running = [...view.tasks.values()].filter(serves);
    const victim = running[w.random.int(Math.max(1, running.length))];
    if (dice < 2) for (const name of names) await w.setService(name, specFor(name, `v${step}`));
    else if (dice === 2 && victim) await w.report(victim, 'failed');
    else if (dice === 3) {
      const availability = w.random.int(3) > 0 ? 'drain' : 'active';
      await w.setNode(NODES[1 + w.random.int(NODES.length - 1)]!, { spec: { availability } });
    }
    await w.decide();
    await w.work(0.8);
    await w.clock.advance(w.random.int(4_000));
  }
  for (const name of names) await w.setService(name, specFor(name, 'last'));
  await w.settle();
  const left = names.flatMap((id) => w.wanted(id)).map((task) => [task.spec.container_spec.image, task.awaited_member]);
  assert.deepEqual(left, Array<unknown>(2 * names.length).fill(['last', null]), `seed ${seed}`);
}

for (const hasPod of [false, true])
  test(`quorum: updates and drains stop one member at most, and end${hasPod ? ', also in pods' : ''}`, async () => {
    for (let seed = 1; seed <= 4; seed++) await run(seed, hasPod);
  });
