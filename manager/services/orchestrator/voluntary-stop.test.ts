import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { SeededRandom } from '../../../lib/random.js';
import { formatDrainProgress } from '../../../model/convergence/drain.js';
import { findDrainObstacle } from '../../../model/convergence/drain-obstacles.js';
import { ConvergenceChecker } from '../../../model/convergence/checker.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { computeRollback } from '../../rules/specs/service-changes.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { apiWith } from '../../testing/api.js';
import { localCall } from '../../testing/timeline.js';
import { VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { buildObservedState } from '../deploys/stack.js';
import { reconcileServiceById } from './reconcile.js';

const ALL_AT_ONCE = { update_config: { parallelism: 0 }, rollback_config: { parallelism: 0 } };
const NAMES = ['db1', 'db2', 'db3'];

const replicas = (image: string, more: SpecOverrides = {}): SpecOverrides => ({
  image,
  mounts: ['data-{{.Task.Slot}}'],
  mode: { replicated: { replicas: 3 } },
  ...more,
});
const member = (name: string, image: string, more: SpecOverrides = {}): SpecOverrides => ({
  image,
  mounts: [name],
  quorum: { group: 'db' },
  ...more,
});
const group = (image: string, more: SpecOverrides = {}) =>
  Object.fromEntries(NAMES.map((name) => [name, member(name, image, more)]));

async function setUp(services: Record<string, SpecOverrides>) {
  const cluster = await VolumeCluster.start();
  const { view } = cluster;
  const pass = async (ms: Millis = MINUTE): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 1_000) await cluster.settle(1_000);
  };
  const serving = (): Task[] =>
    [...view.tasks.values()].filter(
      (task) => isDesiredToRun(task) && isRunningAndReady(task) && !isOnLostNode(task, view),
    );
  await cluster.deployAll(services);
  assert.equal(serving().length, 3, 'a first deploy does not wait');
  await pass(limits.member_unchecked_ms);
  const seen = { fewest: 3 };
  cluster.store.watch(() => (seen.fewest = Math.min(seen.fewest, serving().length)));
  return {
    cluster,
    seen,
    pass,
    serving,
    images: () =>
      serving()
        .map(({ spec }) => spec.container_spec.image.slice(-1))
        .sort()
        .join(''),
    waits: () => serving().flatMap(({ awaited_member: wait }) => (wait ? `${wait.name} ${wait.state}` : [])),
    setReady: (task: Task, isReady: boolean): Promise<void> => {
      const present = view.tasks.get(task.id)!;
      const object = { ...present, status: { ...present.status, not_ready: !isReady } };
      return cluster.change({ action: 'update', kind: 'task', object });
    },
    force: (ref: string) => {
      const version = view.services.byName(ref)!.version.index;
      const api = apiWith({ store: cluster.store, clock: cluster.clock, random: new SeededRandom(1) });
      return api.updateService(
        {
          ref,
          version,
          ignore_quorum: true,
          spec: null,
          rollback: false,
          registry_auth_from: 'spec',
          note_reapplied: false,
        },
        localCall(),
      );
    },
    judge: (...names: string[]) => {
      const serviceIds = names.map((name) => view.services.byName(name)!.id);
      return new ConvergenceChecker(cluster.clock, { serviceIds }).evaluate(buildObservedState(view, serviceIds))
        .verdicts;
    },
  };
}

test('quorum: replicas with a volume each are updated and rolled back one at a time', async () => {
  const { cluster, seen, pass, images } = await setUp({ db: replicas('app:1', ALL_AT_ONCE) });
  await cluster.deploy('db', replicas('app:2', ALL_AT_ONCE));
  await pass(limits.member_unchecked_ms - 2_000);
  assert.equal(images(), '112', 'the new member must run for a while');
  await pass();
  assert.equal(images(), '222');
  const stored = cluster.view.services.byName('db')!;
  const object = { ...stored, ...computeRollback({ view: cluster.view, now: cluster.clock.now() }, stored) };
  await cluster.change({ action: 'update', kind: 'service', object });
  await pass();
  assert.deepEqual([images(), seen.fewest], ['111', 2]);
});

test('quorum: with x-quorum: false, the parallelism counts', async () => {
  const more = { ...ALL_AT_ONCE, quorum: { disabled: true } };
  const { cluster, seen } = await setUp({ db: replicas('app:1', more) });
  await cluster.deploy('db', replicas('app:2', more));
  assert.equal(seen.fewest, 0);
});

test('quorum: services of one group that change in one commit stop one at a time', async () => {
  const { cluster, seen, pass, images, waits } = await setUp(group('app:1'));
  await cluster.deployAll(group('app:2'));
  assert.deepEqual([images(), waits().length], ['112', 2]);
  await pass();
  assert.deepEqual([images(), seen.fewest, waits()], ['222', 2, []]);
});

test('quorum: of two stops that are decided from the same state, the store refuses the second', async () => {
  const { cluster, serving, setReady } = await setUp(group('app:1'));
  const third = cluster.task('db3');
  await setReady(third, false);
  await cluster.deployAll({ db1: member('db1', 'app:2'), db2: member('db2', 'app:2') });
  const present = cluster.view.tasks.get(third.id)!;
  const object = { ...present, status: { ...present.status, not_ready: false } };
  // The clock stands still, so the orchestrator does not act.
  await cluster.store.update(() => [{ action: 'update', kind: 'task', object }]);
  const context = { view: cluster.view, now: cluster.clock.now(), newId: () => 'unused' };
  const [first, second] = ['db2', 'db1'].map((name) => reconcileServiceById(context, cluster.task(name).service_id));
  assert.deepEqual([first?.stoppingTaskIds.size, second?.stoppingTaskIds.size], [1, 1]);
  await cluster.store.update(() => first!.changes);
  await assert.rejects(
    cluster.store.update(() => second!.changes),
    { code: 'OUT_OF_DATE' },
  );
  assert.equal(serving().length, 2);
});

test('quorum: an update says for which member it waits, and goes on when that is ready', async () => {
  const { cluster, pass, images, waits, setReady, judge } = await setUp(group('app:1'));
  const third = cluster.task('db3');
  await setReady(third, false);
  await cluster.deploy('db1', member('db1', 'app:2'));
  await pass();
  assert.deepEqual([images(), waits()], ['11', ['db3.1 not_ready']]);
  assert.match(
    judge('db1')[0]?.awaited ?? '',
    /^waiting for quorum member db3\.1, which is not ready\. .*"swarm service update --ignore-quorum db1"$/,
  );
  await setReady(third, true);
  assert.deepEqual([images(), waits()], ['112', []]);
});

test('quorum: the advised flags force an update beside a lost replica', async () => {
  const { cluster, seen, pass, images, judge, force } = await setUp({ db: replicas('app:1') });
  await cluster.setDown(cluster.task('db').node_id);
  await cluster.deploy('db', replicas('app:2'));
  await pass();
  assert.equal(images(), '11');
  assert.match(
    judge('db')[0]?.awaited ?? '',
    /which is down\. .*--ignore-quorum db"\. .* set "x-quorum: false" or the label swarm\.quorum=false$/,
  );
  await force('db');
  await pass();
  assert.deepEqual([images(), seen.fewest], ['22', 1]);
  await cluster.deploy('db', replicas('app:3'));
  await pass();
  assert.equal(images(), '22', 'the consent was for one update');
});

test('quorum: only an update in progress can be forced', async () => {
  const { force } = await setUp({ db: replicas('app:1') });
  await assert.rejects(force('db'), /db has none/);
});

test('quorum: a fix reaches a broken member at the end of a chain of dependencies', async () => {
  const chain = (image: string) =>
    ({
      db1: member('db1', image),
      db2: { ...member('db2', image), depends_on: [{ service: 'db1', condition: 'healthy', required: true }] },
      db3: { ...member('db3', image), depends_on: [{ service: 'db2', condition: 'healthy', required: true }] },
    }) satisfies Record<string, SpecOverrides>;
  const { cluster, pass, images, setReady } = await setUp(chain('app:1'));
  await setReady(cluster.task('db3'), false);
  await cluster.deployAll(chain('app:2'));
  await pass();
  assert.equal(images(), '222');
});

test('quorum: a version that fails takes down one member, and fails the deploy of the others', async () => {
  const { cluster, seen, pass, judge } = await setUp(group('app:1'));
  cluster.ends = () => 'failed';
  await cluster.deployAll(group('app:2'));
  await pass();
  assert.equal(seen.fewest, 2);
  assert.deepEqual(
    judge(...NAMES).map(({ phase }) => phase),
    ['failed', 'failed', 'failed'],
  );
});

test('quorum: a fix reaches all broken replicas, although none gets ready alone', async () => {
  const { cluster, serving, setReady } = await setUp({ db: replicas('app:1') });
  const [healthy, ...broken] = serving();
  for (const task of broken) await setReady(task, false);
  await cluster.deploy('db', replicas('app:2'));
  const isKept = ({ id }: Task): boolean => isDesiredToRun(cluster.view.tasks.get(id)!);
  assert.deepEqual([healthy!, ...broken].map(isKept), [true, false, false]);
});

test('quorum: a broken member does not wait for a dependency that waits for it', async () => {
  const depends_on = [{ service: 'db1', condition: 'healthy', required: true } as const];
  const services = (image: string) => ({ ...group(image), db3: member('db3', image, { depends_on }) });
  const { cluster, seen, pass, images, setReady } = await setUp(services('app:1'));
  await setReady(cluster.task('db3'), false);
  await cluster.deployAll(services('app:2'));
  await pass();
  assert.deepEqual([images(), seen.fewest], ['222', 2]);
});

test('quorum: a stopped member holds the others, and neither its stop nor a removal waits', async () => {
  const { cluster, images, waits } = await setUp(group('app:1'));
  await cluster.change({
    action: 'update',
    kind: 'service',
    object: { ...cluster.view.services.byName('db3')!, stopped: true },
  });
  await cluster.deploy('db1', member('db1', 'app:2'));
  assert.deepEqual([images(), waits()], ['11', ['db3.1 stopped']]);
  await cluster.remove('db2');
  assert.equal(images(), '1');
  await cluster.remove('db3');
  assert.equal(images(), '2');
});

for (const order of ['stop_first', 'start_first'] as const)
  test(`quorum: a ${order} drain waits for a member until its deadline`, async () => {
    const { cluster, pass, waits, setReady } = await setUp(group('app:1', { mounts: [], update_config: { order } }));
    const { id, node_id } = cluster.task('db1');
    const stored = (): Task => cluster.view.tasks.get(id)!;
    await setReady(cluster.task('db3'), false);
    await cluster.setSpec(node_id, { availability: 'drain' });
    await pass();
    const [node, tasks] = [cluster.view.nodes.get(node_id)!, cluster.tasks('db1')];
    assert.match(
      formatDrainProgress(node, tasks, String).join('\n'),
      /db1\.1: it waits for quorum member db3\.1, .*--deadline 0s/,
    );
    assert.equal(findDrainObstacle(stored(), tasks, [])?.text, 'it waits for quorum member db3.1, which is not ready');
    await cluster.setSpec(node_id, { availability: 'drain', drain_deadline: formatRfc3339(cluster.clock.now()) });
    assert.deepEqual([stored().status.state, waits()], ['shutdown', []]);
  });

test('quorum: a rebalance waits for a member, and its end clears the wait', async () => {
  const { cluster, pass, waits, setReady } = await setUp(
    group('app:1', { mounts: [], update_config: { order: 'stop_first' } }),
  );
  const { id } = cluster.task('db1');
  const ask = (relocation: Task['relocation']): Promise<void> =>
    cluster.change({ action: 'update', kind: 'task', object: { ...cluster.view.tasks.get(id)!, relocation } });
  await setReady(cluster.task('db3'), false);
  await ask({ node_id: '', reason: 'rebalance', requested_at: formatRfc3339(cluster.clock.now()) });
  await pass();
  assert.deepEqual(waits(), ['db3.1 not_ready']);
  await ask(null);
  assert.deepEqual([cluster.task('db1').id, waits()], [id, []]);
});
