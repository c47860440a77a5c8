import assert from 'node:assert/strict';
import test from 'node:test';
import { isDesiredToRun } from '../../../model/task/state.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { listTmpfsWarnings } from '../requests/tmpfs-warnings.js';

const [MINUTE, HOUR] = [60_000, 3600_000];
const on = (node: string) => ({ constraints: [`node.hostname==${node}`] });

/** A service with these tmpfs volumes, and the local volumes in `mounts`. */
function withTmpfs(overrides: SpecOverrides = {}, names = ['socket']): SpecOverrides {
  const { task_template } = specOf('', { mounts: [], ...overrides });
  const volume_options = { driver_config: { options: { type: 'tmpfs', device: 'tmpfs' } } };
  const added = names.map((source) => ({ type: 'volume' as const, source, target: `/${source}`, volume_options }));
  const container_spec = {
    ...task_template.container_spec,
    mounts: [...task_template.container_spec.mounts, ...added],
  };
  return {
    ...overrides,
    task_template: makeServiceSpec({ task_template: { ...task_template, container_spec } }).task_template,
  };
}

/** Returns the nodes of the services' running tasks. */
const listNodes = (cluster: VolumeCluster, names = ['app', 'web']): string =>
  names
    .flatMap((name) => cluster.tasks(name))
    .filter((task) => isDesiredToRun(task) && task.status.state === 'running')
    .map(({ node_id }) => node_id)
    .join(' ');
const countTasks = (cluster: VolumeCluster): number => [...cluster.view.tasks.values()].length;

test('tmpfs: a chain of users starts where the constraints and reservations of all fit, without a move', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deploy('other', { mounts: [], cpus: 1, ...on('h2') });
  await cluster.deployAll({
    app: withTmpfs({ cpus: 1 }),
    web: withTmpfs({}, ['socket', 'logs']),
    shipper: withTmpfs({ cpus: 1, constraints: ['node.hostname!=h1'] }, ['logs']),
  });
  await cluster.settle(MINUTE);
  assert.deepEqual([listNodes(cluster, ['app', 'web', 'shipper']), countTasks(cluster)], ['h3 h3 h3', 4]);
});

test('tmpfs: the users stay together through an update, a drain and the loss of their node', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deployAll({ app: withTmpfs(START_FIRST), web: withTmpfs() });
  await cluster.deploy('app', withTmpfs({ ...START_FIRST, image: 'app:2' }));
  await cluster.settle(MINUTE);
  assert.deepEqual([listNodes(cluster), countTasks(cluster)], ['h1 h1', 3]);
  await cluster.setSpec('h1', { availability: 'drain' });
  await cluster.settle(MINUTE);
  assert.deepEqual([listNodes(cluster), countTasks(cluster)], ['h2 h2', 5]);
  await cluster.setDown('h2');
  assert.equal(listNodes(cluster), 'h3 h3');
});

test('tmpfs: a running task follows new constraints of another user, and one that is added later', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deploy('app', withTmpfs());
  await cluster.settle(MINUTE);
  await cluster.deploy('web', withTmpfs(on('h2')));
  await cluster.settle(MINUTE);
  assert.equal(listNodes(cluster), 'h2 h2');
  await cluster.deploy('web', withTmpfs(on('h3')));
  await cluster.settle(MINUTE);
  assert.equal(listNodes(cluster), 'h3 h3');
});

for (const onLoss of ['wait', 'empty'] as const) {
  test(`tmpfs: no task leaves its data for the group, and the plan warns (${onLoss})`, async () => {
    const cluster = await VolumeCluster.start(onLoss);
    await cluster.deploy('app', withTmpfs({ mounts: ['data'] }));
    const warn = (web: SpecOverrides): string[] =>
      listTmpfsWarnings(cluster.view, { specs: [specOf('web', web)], remove_services: [] }).map(({ text }) => text);
    assert.deepEqual([warn(withTmpfs()), warn(withTmpfs(on('h9')))], [[], []]);
    assert.match(
      warn(withTmpfs(on('h2'))).join(),
      /^app, web share the tmpfs volume socket, but no node suits them all/,
    );
    await cluster.deploy('web', withTmpfs(on('h2')));
    await cluster.settle(HOUR);
    assert.deepEqual([listNodes(cluster), countTasks(cluster)], ['h1 h2', 2]);
  });
}

test('tmpfs: a task that has left a lost node returns to the user that has waited there', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deployAll({ app: withTmpfs({ mounts: ['data'] }), web: withTmpfs() });
  await cluster.setDown('h1');
  assert.equal(listNodes(cluster, ['web']), 'h2');
  await cluster.setUp('h1');
  await cluster.settle(MINUTE);
  assert.equal(listNodes(cluster), 'h1 h1');
});

test('tmpfs: a move that fails is not repeated', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deploy('app', withTmpfs(START_FIRST));
  cluster.ends = ({ service_name }) => (service_name === 'app' ? 'failed' : undefined);
  await cluster.deploy('web', withTmpfs(on('h2')));
  await cluster.settle(MINUTE);
  const index = cluster.view.index;
  await cluster.settle(HOUR);
  assert.deepEqual([listNodes(cluster), cluster.tasks('app').length, cluster.view.index], ['h1 h2', 2, index]);
});

test('tmpfs: two Redis servers run apart, and are not moved onto one directory', async () => {
  const cluster = await VolumeCluster.start();
  const server = withTmpfs({ image: 'redis:7' }, ['data']);
  await cluster.deploy('app', server);
  await cluster.deploy('web', server);
  await cluster.settle(HOUR);
  assert.deepEqual([listNodes(cluster), countTasks(cluster)], ['h1 h2', 2]);
});

test('tmpfs: replicas still spread', async () => {
  const cluster = await VolumeCluster.start();
  await cluster.deployAll({ app: withTmpfs(), web: withTmpfs({ mode: { replicated: { replicas: 3 } } }) });
  await cluster.settle(MINUTE);
  assert.equal(new Set(listNodes(cluster, ['web']).split(' ')).size, 3);
});

test('tmpfs: tasks without the mark stay apart, and the next update brings them together', async () => {
  const cluster = await VolumeCluster.start();
  const placeApart = async (name: string, node_id: string): Promise<void> => {
    const object = { ...cluster.task(name), node_id, shares_tmpfs: false };
    await cluster.change({ action: 'update', kind: 'task', object });
  };
  await cluster.deploy('web', withTmpfs(on('h2')));
  await cluster.deploy('app', withTmpfs());
  await placeApart('web', 'h2');
  await placeApart('app', 'h1');
  await cluster.settle(HOUR);
  assert.deepEqual([listNodes(cluster), countTasks(cluster)], ['h1 h2', 2]);
  await cluster.deploy('web', withTmpfs({ ...on('h2'), image: 'app:2' }));
  await cluster.settle(MINUTE);
  assert.equal(listNodes(cluster), 'h2 h2');
});
