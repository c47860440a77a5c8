import assert from 'node:assert/strict';
import test from 'node:test';
import { TASK_LABEL } from '../../engine/labels.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { Task } from '../../proto/types.js';
import { assignedTask, makeAssignments, StatusLog, testPreparer } from '../testing/agent.js';
import { createTestWorker } from '../testing/builders.js';
import { FakeEngine } from '../testing/fake-engine.js';

const GRACE_MS = 10_000;
const vpn = assignedTask('vpn', { service_id: 's1', service_name: 'vpn' });
const app = assignedTask('app', {
  service_id: 's2',
  service_name: 'app',
  owner_task: { id: 'vpn', node_id: 'n1' },
  spec: { container_spec: { image: 'stubborn' }, network_owner: 'vpn' },
});

/** A node whose engine outlives its workers. `begin` starts one with the record of the one before. */
function node() {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {}, stubborn: { ignoresStop: true } } });
  const recorded = new Map<string, Task>();
  const statuses = new StatusLog();
  const begin = async () => {
    const state = { put: (task: Task) => void recorded.set(task.id, task), remove: () => undefined };
    const parts = { engine, clock, state, random: new SeededRandom(1), log: silentLog, ...testPreparer(engine) };
    const worker = createTestWorker({ ...parts, onStatus: statuses.add }, [...recorded.values()]);
    await engine.watchEvents(
      {},
      (event) => worker.handleEngineEvent(event),
      () => undefined,
    );
    worker.handleEngineUp(await engine.listContainers({ 'com.docker.swarm.node.id': 'n1' }));
    const assign = async (...tasks: Task[]): Promise<void> => {
      worker.assign(makeAssignments('full', 1, { update_tasks: tasks }));
      await clock.advance(0);
    };
    return { worker, assign };
  };
  const containerOf = (id: string) => engine.containers.find(({ labels }) => labels[TASK_LABEL] === id);
  const states = (): string => ['vpn', 'app'].map((id) => containerOf(id)?.state ?? 'absent').join(' ');
  return { clock, engine, statuses, begin, containerOf, states };
}

test("pod: a member gets a container only while its owner runs, and only in that one's namespace", async () => {
  const { begin, containerOf, states } = node();
  const { assign } = await begin();
  await assign(app);
  assert.equal(states(), 'absent absent');
  await assign(app, { ...vpn, desired_state: 'ready' });
  assert.equal(states(), 'created absent');
  await assign(app, vpn);
  assert.equal(states(), 'running running');
  assert.equal(containerOf('app')?.config.HostConfig?.NetworkMode, `container:${containerOf('vpn')?.id}`);
});

test('pod: the owner stops after its members, also when it is removed', async () => {
  for (const next of [[app, { ...vpn, desired_state: 'shutdown' as const }], [app]]) {
    const { clock, begin, statuses, states } = node();
    const { assign } = await begin();
    await assign(vpn, app);
    await assign(...next);
    await clock.advance(GRACE_MS - 1);
    assert.equal(states(), 'running running');
    await clock.advance(1);
    assert.match(states(), /^(exited|absent) exited$/);
    assert.equal(statuses.last('app')?.state, 'shutdown');
  }
});

test('pod: a member ends with a crashed owner, and has not failed, also without a manager and across a restart', async () => {
  const { clock, engine, begin, statuses, containerOf, states } = node();
  const { worker, assign } = await begin();
  await assign(vpn, app);
  engine.exit(containerOf('vpn')!.id, 1);
  await clock.advance(GRACE_MS / 2);
  void worker.halt();
  await clock.advance(GRACE_MS);
  await begin();
  await clock.advance(GRACE_MS);
  assert.equal(states(), 'exited exited');
  const { state, err } = statuses.last('app')!;
  assert.deepEqual([state, err], ['shutdown', 'the task of vpn, whose network it shares, has ended']);
});

test('pod: the crash of a member is its own, and leaves the owner alone', async () => {
  const { clock, engine, begin, statuses, containerOf, states } = node();
  await (await begin()).assign(vpn, app);
  engine.exit(containerOf('app')!.id, 1);
  await clock.advance(GRACE_MS);
  assert.deepEqual([states(), statuses.last('app')?.state], ['running exited', 'failed']);
});
