import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { TaskSpec, TaskState } from '../../../proto/types.js';
import { listCompanionVolumes, chooseRestoreTargetNode } from '../../data/backups/nodes.js';
import { planMove } from '../../rules/placement/move-plan.js';
import { checkNetworkOwner, checkPod } from '../../rules/validate/pods.js';
import { JOB, specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { previewDrain } from '../scheduler/drain-preview.js';
import { simulateChanges } from '../scheduler/preview.js';

const [MINUTE, DAY] = [60_000, 24 * 3600_000];
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const on = (node: string) => ({ constraints: [`node.hostname==${node}`] });

const owner = (overrides: SpecOverrides = {}): SpecOverrides => ({ mounts: [], ...overrides });
function member(overrides: SpecOverrides = {}, more: Partial<TaskSpec> = {}): SpecOverrides {
  const { task_template } = specOf('', { mounts: [], ...overrides });
  const depends_on = [{ service: 'vpn', condition: 'started', required: true } as const];
  return { depends_on, ...overrides, task_template: { ...task_template, network_owner: 'vpn', ...more } };
}

/** Returns the nodes of the running pods by slot, and fails if a member is not in the namespace of a running owner. */
function podsOf(c: VolumeCluster): string[] {
  const running = (name: string) =>
    c
      .tasks(name)
      .filter((task) => isDesiredToRun(task) && task.status.state === 'running')
      .sort((a, b) => a.slot - b.slot);
  const owners = running('vpn');
  assert.deepEqual(
    running('app').map(({ owner_task, node_id, slot }) => [owner_task?.id, node_id, slot]),
    owners.map(({ id, node_id, slot }) => [id, node_id, slot]),
  );
  return owners.map(({ node_id }) => node_id);
}

function report(c: VolumeCluster, name: string, state: TaskState): Promise<void> {
  const task = c.task(name);
  return c.change({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, state } } });
}

test('pods: the owner goes where the constraints and the reservations of all fit', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('other', { mounts: [], cpus: 1, ...on('h2') });
  await c.deploy('idle', { mounts: [], ...replicas(3), ...on('h3') });
  await c.deployAll({ vpn: owner({ cpus: 1 }), app: member({ cpus: 1, constraints: ['node.hostname!=h1'] }) });
  assert.deepEqual([podsOf(c), c.tasks('vpn').length], [['h3'], 1]);
  await c.deploy('vpn', owner({ cpus: 1, image: 'app:2' }));
  await c.settle(MINUTE);
  assert.deepEqual([podsOf(c), c.task('vpn').spec.container_spec.image], [['h3'], 'app:2']);
});

test('pods: a member is replaced with its owner, whatever its restart policy, and alone after its own crash', async () => {
  const c = await VolumeCluster.start();
  const never = { restart_policy: { condition: 'none', max_attempts: 0 } } as Partial<TaskSpec>;
  await c.deployAll({ vpn: owner(), app: member(), once: member({}, never) });
  await report(c, 'vpn', 'failed');
  await c.settle(2_000);
  assert.equal(c.task('app').status.err, 'waiting for service vpn, whose network it shares, to be started');
  await c.settle(MINUTE);
  assert.deepEqual([podsOf(c).length, c.task('once').owner_task?.id], [1, c.task('vpn').id]);
  const vpn = c.task('vpn').id;
  await report(c, 'app', 'failed');
  await c.settle(MINUTE);
  assert.deepEqual([podsOf(c).length, c.task('vpn').id], [1, vpn]);
});

test('pods: no two tasks of a slot run at once, although the services ask for start-first', async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner({ ...START_FIRST, ...on('h1') }), app: member(START_FIRST) });
  await c.deploy('app', member({ ...START_FIRST, image: 'app:2' }));
  await c.settle(MINUTE);
  await c.deploy('vpn', owner({ ...START_FIRST, ...on('h1'), image: 'app:2' }));
  await c.settle(MINUTE);
  assert.deepEqual([podsOf(c), c.mostAtOnce], [['h1'], 1]);
});

test('pods: the owner follows a member to its constraints, but not into a wrong one', async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner(), app: member() });
  const before = c.task('vpn').id;
  await c.deploy('app', member(on('h9')));
  await c.settle(DAY / 24);
  assert.deepEqual([podsOf(c), c.task('vpn').id], [['h1'], before]);
  assert.match(c.task('app').status.err, /constraints not satisfied on 1 node/);
  await c.deploy('app', member(on('h3')));
  await c.settle(MINUTE);
  assert.deepEqual(podsOf(c), ['h3']);
});

for (const onLoss of ['wait', 'empty'] as const) {
  test(`pods: a member's data takes the owner to its node, or the member waits (${onLoss})`, async () => {
    const c = await VolumeCluster.start(onLoss);
    await c.deployAll({ app: on('h2'), vpn: owner(on('h1')) });
    await c.deploy('app', member({ mounts: ['data'] }));
    await c.settle(MINUTE);
    assert.match(c.task('app').status.err, /^waiting for service vpn, .* to come to its data on h2/);
    await c.deploy('vpn', owner());
    await c.settle(MINUTE);
    assert.deepEqual([podsOf(c), c.records()], [['h2'], ['data on h2 for app']]);
  });
}

test('pods: a drain moves both, as its preview says', async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner(), app: member({ constraints: ['node.hostname!=h2'] }) });
  const { tasks } = runToCompletion(previewDrain(c.view, c.view.nodes.get('h1')!, c.clock.now()));
  assert.deepEqual(tasks.map(({ name, to_node }) => `${name} ${to_node}`).sort(), ['app.1 h3', 'vpn.1 h3']);
  await c.setSpec('h1', { availability: 'drain' });
  await c.settle(MINUTE);
  assert.deepEqual(podsOf(c), ['h3']);
});

test('pods: on a lost node, all tasks stay if one has its data there, and else all move', async () => {
  for (const mounts of [[], ['data']]) {
    const c = await VolumeCluster.start();
    await c.deployAll({ vpn: owner(), app: member({ mounts }) });
    const before = [c.task('vpn').id, c.task('app').id];
    await c.setDown('h1');
    await c.settle(DAY);
    await c.setUp('h1');
    if (mounts.length === 0) assert.deepEqual(podsOf(c), ['h2']);
    else assert.deepEqual([c.task('vpn').id, c.task('app').id], before);
  }
});

test("pods: the move of a member's volume takes the owner along, and a backup stops only the member", async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner(), app: member({ mounts: ['data'] }) });
  const before = c.task('vpn').id;
  for (const [kind, to] of [
    ['backup', undefined],
    ['move', 'h3'],
  ] as const) {
    await c.begin(kind);
    await c.hold();
    await c.settle(20_000);
    assert.deepEqual([c.shown('app'), c.task('vpn').id], ['pending: volume_held', before]);
    await c.end(to);
    await c.settle(MINUTE);
    assert.deepEqual(podsOf(c), [to ?? 'h1']);
  }
});

test('pods: moves and restores keep the volumes of all services together, on a node that suits all', async () => {
  const c = await VolumeCluster.start();
  const vpn = owner({ mounts: ['state'], constraints: ['node.hostname!=h2'] });
  await c.deployAll({ vpn, app: member({ mounts: ['data'] }) });
  const { nodeId, volumes } = planMove(c.view, c.volume('data'), '');
  assert.deepEqual([nodeId, volumes.map(({ name }) => name)], ['h3', ['data', 'state']]);
  assert.throws(() => planMove(c.view, c.volume('data'), 'h2'), /the service vpn cannot run there/);
  await c.setDown('h1');
  assert.deepEqual(listCompanionVolumes(c.view, c.volume('state')), [c.volume('data')]);
  assert.equal(chooseRestoreTargetNode(c.view, c.volume('data')).id, 'h3');
});

test('pods: replicas pair by slot, also after scaling down, and one without an owner says so', async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner(replicas(3)), app: member(replicas(4)) });
  await c.settle(MINUTE);
  assert.deepEqual(podsOf(c), ['h1', 'h2', 'h3']);
  assert.equal(c.task('app').status.err, 'waiting for service vpn, whose network it shares, to have a replica 4');
  const [first] = c.tasks('app');
  await c.store.update(() => [
    { action: 'update', kind: 'task', object: { ...first!, status: { ...first!.status, state: 'failed' } } },
  ]);
  await c.deployAll({ vpn: owner(replicas(2)), app: member(replicas(2)) });
  await c.settle(MINUTE);
  assert.deepEqual(podsOf(c), ['h1', 'h2']);
});

test('pods: global services pair by node, and a job joins any task of the owner', async () => {
  const c = await VolumeCluster.start();
  const global = { mode: { global: {} } };
  await c.deployAll({ vpn: owner(global), app: member(global), job: member(JOB) });
  await c.settle(MINUTE);
  assert.deepEqual(podsOf(c), ['h1', 'h2', 'h3']);
  const job = c.task('job');
  assert.equal(c.view.tasks.get(job.owner_task?.id ?? '')?.node_id, job.node_id);
});

test('pods: the preview finds a pod that fits no node', async () => {
  const c = await VolumeCluster.start();
  const reasons = (byService: Record<string, SpecOverrides>): string => {
    const specs = Object.entries(byService).map(([name, overrides]) => specOf(name, overrides));
    const { services } = runToCompletion(simulateChanges(c.view, { specs, remove_services: [] }, c.clock.now()));
    return services.map(({ unplaced_reason }) => unplaced_reason).join('');
  };
  assert.equal(reasons({ vpn: owner(), app: member(on('h2')) }), '');
  assert.match(reasons({ vpn: owner(on('h1')), app: member(on('h2')) }), /no place beside app, with which it shares/);
  await c.deploy('vpn', owner(on('h1')));
  assert.match(reasons({ app: member(on('h2')) }), /no task of vpn to share a network with on 2 nodes/);
  await c.deploy('vpn', owner());
  assert.equal(reasons({ app: member(on('h2')) }), '');
});

test('pods: managers refuse what belongs to the namespace, and canaries on either side', async () => {
  const ports = { endpoint_spec: { ports: [{ target_port: 80 }] } };
  assert.throws(() => checkNetworkOwner(specOf('app', member(ports))), /has no published ports of its own: change vpn/);
  assert.throws(() => checkNetworkOwner(specOf('vpn', member())), /cannot share its own network/);
  const c = await VolumeCluster.start();
  await c.deployAll({ vpn: owner(), app: member() });
  const { id } = c.view.services.byName('vpn')!;
  const spec = specOf('vpn', owner({ canary: { tasks: 1 } }));
  assert.throws(() => checkPod(c.view, { id, spec }), /vpn and app share a network, so vpn cannot have x-canary/);
});
