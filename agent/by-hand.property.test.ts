import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { isTerminal } from '../model/task/state.js';
import type { Task, TaskStatus } from '../proto/types.js';
import { TASK_LABEL } from '../engine/labels.js';
import { createTestWorker } from './testing/builders.js';
import { FakeEngine } from './testing/fake-engine.js';
import { assignedTask, makeAssignments, testPreparer } from './testing/agent.js';
import type { TaskWorker } from './worker.js';

/**
 * Runs one slot on one node. Its manager replaces each task that has ended, while a user changes the containers at
 * random.
 */
async function slotUnderHands(seed: number) {
  const random = new SeededRandom(seed);
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: { ignoresStop: seed % 3 === 0 } } });
  const recorded = new Map<string, Task>();
  const story: string[] = [];
  /** Containers that were started after the manager had learned of their end. Nothing can prevent that. */
  const surplus = new Set<string>();
  let current = 't0';
  let worker: TaskWorker;
  let sequence = 1;

  const onStatus = (taskId: string, { state }: TaskStatus): void => {
    story.push(`${clock.monotonic()} ${taskId} ${state}`);
    if (taskId !== current || !isTerminal(state)) return;
    current = `t${sequence++}`;
    const update_tasks = [assignedTask(current)];
    clock.after(random.int(2) * 300, () => worker.assign(makeAssignments('increment', sequence, { update_tasks })));
  };
  const begin = async (): Promise<void> => {
    const state = {
      put: (task: Task) => void recorded.set(task.id, task),
      remove: (id: string) => void recorded.delete(id),
    };
    const parts = { engine, ...testPreparer(engine), clock, random: new SeededRandom(seed), log: silentLog, state };
    const next = createTestWorker({ ...parts, onStatus }, [...recorded.values()]);
    worker = next;
    await engine.watchEvents(
      {},
      (event) => next === worker && next.handleEngineEvent(event),
      () => undefined,
    );
    next.handleEngineUp(await engine.listContainers({ 'com.docker.swarm.node.id': 'n1' }));
  };
  const running = (): string[] => engine.containers.filter(({ state }) => state === 'running').map(({ id }) => id);
  const check = (): void => {
    const writers = running().filter((id) => !surplus.has(id));
    assert.ok(writers.length <= 1, `seed ${seed}: ${writers.join()} run at a time\n${story.join('\n')}`);
  };
  await engine.watchEvents({}, check, () => undefined);
  await begin();
  worker!.assign(makeAssignments('full', 1, { update_tasks: [assignedTask(current)] }));
  await clock.advance(0);

  const start = async (id: string, taskId: string): Promise<void> => {
    const state = recorded.get(taskId)?.status.state;
    if (state && isTerminal(state)) surplus.add(id);
    await engine.startContainer(id);
  };
  for (let i = 0; i < 40; i++) {
    const all = engine.containers;
    const one = all[random.int(all.length)];
    const taskId = one?.labels[TASK_LABEL] ?? '';
    const hand = random.int(7);
    story.push(`${clock.monotonic()} hand ${hand} on ${taskId}, ${one?.state}`);
    if (one?.state === 'running') {
      if (hand === 0) void engine.restart(one.id, { pause: random.int(900) });
      else if (hand === 1) void engine.stopContainer(one.id);
      else if (hand === 2) engine.exit(one.id, 137);
      else if (hand === 3) engine.setRestarts(one.id);
    } else if (one?.state === 'exited' && hand < 4) await start(one.id, taskId);
    if (hand === 6) {
      void worker!.halt();
      await clock.advance(random.int(3000));
      await begin();
    }
    await clock.advance(random.int(4000));
  }
  await clock.advance(60_000);
  const left = engine.containers.filter(({ state }) => state === 'running');
  return { seed, story, current, left: left.map(({ labels }) => labels[TASK_LABEL]) };
}

test('worker: whatever a user does to the containers of a slot, one runs at a time, and the right one remains', async () => {
  for (let seed = 1; seed <= 100; seed++) {
    const { story, current, left } = await slotUnderHands(seed);
    assert.deepEqual(left, [current], `seed ${seed}\n${story.join('\n')}`);
  }
});
