import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { ServiceDependency } from '../../../proto/types.js';
import { pass, rest } from '../../testing/canary.js';
import { World } from '../../testing/orchestrator.js';
import { start, stopAndSettle, verdictOf } from '../../testing/stop.js';

const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const JOB = { mode: { replicated_job: {} } };
const on = (service: string, condition: ServiceDependency['condition'], required = true) => ({
  depends_on: [{ service, condition, required }],
});
const image = (name: string) => ({ task_template: { container_spec: { image: name } } });
const running = (w: World, id: string) => w.tasks(id).filter(({ status }) => status.state === 'running');
const messages = (w: World, id: string) => w.wanted(id).map(({ status }) => status.message);

async function world(services: Record<string, ServiceSpecInput>): Promise<World> {
  const w = new World();
  await w.createCluster();
  for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
  for (const [id, spec] of Object.entries(services)) await w.addService(id, spec);
  await rest(w);
  return w;
}

for (const [kind, mode] of Object.entries({ replicated: replicas(3), global: { mode: { global: {} } } })) {
  test(`stop: a ${kind} service ends its tasks and starts again, with the same specifications and history`, async () => {
    const w = await world({ web: { ...mode, ...image('v1') } });
    await w.setService('web', image('v2'));
    await w.settle();
    const kept = () => {
      const { spec, previous_spec, spec_version, update_status } = w.service('web');
      return [spec, previous_spec, spec_version, update_status, w.store.view.serviceRevisions.byService('web')];
    };
    const before = kept();
    await w.setStopped(true, 'web');
    await w.decide();
    assert.deepEqual([verdictOf(w, 'web').phase, verdictOf(w, 'web').running], ['waiting', 3]);
    await w.addNode('n4');
    await w.settle();
    assert.deepEqual([verdictOf(w, 'web').phase, running(w, 'web')], ['converged', []]);
    const counts = countServiceTasks(w.store.view, w.service('web'));
    assert.deepEqual(counts, { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 });

    const verdict = await start(w, 'web');
    assert.equal(verdict('web').phase, 'waiting');
    await w.settle();
    assert.deepEqual([verdict('web').phase, running(w, 'web').length], ['converged', kind === 'global' ? 4 : 3]);
    assert.deepEqual(kept(), before);
  });
}

test('stop: a task on a node that is down holds up nothing, but is reported', async () => {
  const w = await world({ agent: { mode: { global: {} } } });
  await w.setNode('n2', { status: { state: 'down' } });
  await stopAndSettle(w, 'agent');
  const { phase, stopped } = verdictOf(w, 'agent');
  assert.deepEqual([phase, stopped], ['converged', { unreachable: 1 }]);
});

test('start: the same slots return to their data, also if their numbers have gaps', async () => {
  const mounts = [{ type: 'volume' as const, source: 'data-{{.Task.Slot}}', target: '/data' }];
  const w = await world({ db: { ...replicas(3), task_template: { container_spec: { mounts } } } });
  await pass(w, MINUTE);
  await w.report(w.wanted('db')[1]!, 'failed');
  await w.setService('db', replicas(2));
  await w.settle();
  const homes = w.wanted('db').map(({ slot, node_id }) => [slot, node_id]);
  assert.deepEqual(
    homes.map(([slot]) => slot),
    [1, 3],
  );
  await stopAndSettle(w, 'db');
  await start(w, 'db');
  await w.settle();
  assert.deepEqual(
    w.wanted('db').map(({ slot, data_node_id }) => [slot, data_node_id]),
    homes,
  );
});

test('start: a slot that had failed for good gets another task, and one that has done its work does not', async () => {
  const w = await world({ once: { ...replicas(2), task_template: { restart_policy: { condition: 'none' } } } });
  const [done, failed] = w.wanted('once');
  await w.report(done!, 'complete');
  await w.report(failed!, 'failed');
  await w.settle();
  await stopAndSettle(w, 'once');
  await start(w, 'once');
  await w.settle();
  assert.deepEqual(
    running(w, 'once').map(({ slot }) => slot),
    [2],
  );
});

test('stop: a job is interrupted, and the start does only the work that is left', async () => {
  const w = await world({});
  w.completes = ({ slot }) => slot === 1;
  await w.addService('job', { mode: { replicated_job: { max_concurrent: 1, total_completions: 3 } } });
  await w.settle();
  await stopAndSettle(w, 'job');
  const work = () => w.tasks('job').map(({ slot, status }) => `${slot} ${status.state}`);
  assert.deepEqual(work(), ['1 complete', '2 shutdown']);
  w.completes = () => true;
  for (let times = 0; times < 2; times++) {
    const verdict = await start(w, 'job');
    await w.settle();
    assert.deepEqual(work(), ['1 complete', '2 shutdown', '2 complete', '3 complete']);
    assert.equal(verdict('job').phase, 'converged');
    await stopAndSettle(w, 'job');
  }
});

test('stop: a job with a schedule has no runs, and makes up for neither a missed nor an interrupted one', async () => {
  const w = await world({ job: { ...JOB, schedule: '*/10 * * * *' } });
  w.completes = () => false;
  await pass(w, 10 * MINUTE);
  assert.equal(running(w, 'job').length, 1);
  await stopAndSettle(w, 'job');
  assert.equal(verdictOf(w, 'job', { deployed: [w.service('job').spec] }).phase, 'converged');
  await pass(w, 30 * MINUTE);
  const verdict = await start(w, 'job');
  await rest(w);
  assert.deepEqual(
    w.tasks('job').map(({ status }) => status.state),
    ['shutdown'],
  );
  assert.match(verdict('job').scheduleNote ?? '', /runs next at/);
  await pass(w, 10 * MINUTE);
  assert.equal(running(w, 'job').length, 1);
});

/** Only the migration names the database. */
const SHOP = {
  db: replicas(1),
  migrate: { ...JOB, ...on('db', 'healthy') },
  web: { ...replicas(2), ...on('migrate', 'completed') },
  proxy: { mode: { global: {} }, ...on('web', 'healthy') },
};
const ALL = Object.keys(SHOP);

test('stack: dependents stop first and start last, also through a migration, which does not run again', async () => {
  const w = await world(SHOP);
  const isUp = (id: string): boolean => running(w, id).length > 0;
  const isAdmitted = (id: string): boolean => w.wanted(id).some(({ status }) => status.state !== 'new');
  w.afterDecision = () => {
    assert.ok(isAdmitted('web') || !isUp('proxy'), 'web stays for the proxy');
    assert.ok(isAdmitted('db') || !isUp('web'), 'db stays for web');
  };
  await stopAndSettle(w, ...ALL);
  assert.deepEqual(ALL.filter(isUp), []);
  await w.setService('web', replicas(3));
  w.afterDecision = () => {
    assert.ok(isUp('db') || !isAdmitted('web'), 'web waits for db');
    assert.ok(isUp('web') || !isAdmitted('proxy'), 'the proxy waits for web');
  };
  await start(w, ...ALL);
  await w.settle();
  assert.deepEqual(
    ALL.map((id) => running(w, id).length),
    [1, 0, 3, 3],
  );
  assert.equal(w.tasks('migrate').length, 1);
});

test('start: a service waits for a dependency that is stopped, and says so, unless it is not required', async () => {
  const w = await world({ db: replicas(1), web: on('db', 'healthy'), blog: on('db', 'healthy', false) });
  await stopAndSettle(w, 'db', 'web', 'blog');
  const verdict = await start(w, 'web', 'blog');
  await w.settle();
  assert.deepEqual(messages(w, 'web'), ['waiting for service db to be healthy again (it is stopped)']);
  assert.equal(verdict('web').message, 'it waits for service db, which is stopped. Use "swarm service start db"');
  assert.equal(running(w, 'blog').length, 1);
  await start(w, 'db');
  await w.settle();
  assert.equal(running(w, 'web').length, 1);
});

test('start: a wait for a stopped service behind a migration is reported too', async () => {
  const w = await world(SHOP);
  await stopAndSettle(w, ...ALL);
  const verdict = await start(w, 'migrate', 'web');
  await w.settle();
  assert.match(verdict('web').message, /^it waits for service db, which is stopped/);
});

test('stop: dependents keep running, and their new version does not ship without its stopped migration', async () => {
  const w = await world(SHOP);
  await stopAndSettle(w, 'db', 'migrate');
  await w.setService('migrate', image('m2'));
  await w.setService('web', image('v2'));
  await w.settle();
  const images = () => running(w, 'web').map(({ spec }) => spec.container_spec.image);
  assert.deepEqual(images(), ['', '']);
  const { message } = w.service('web').update_status!;
  assert.equal(message, 'update waits for service migrate to be completed (it is stopped)');
  assert.deepEqual([verdictOf(w, 'migrate').phase, verdictOf(w, 'web').phase], ['converged', 'failed']);
  await start(w, 'db', 'migrate');
  await w.settle();
  assert.deepEqual(images(), ['v2', 'v2']);
});

test('stack: after a deploy while it was stopped, the old version does not run beside the migration', async () => {
  const w = await world(SHOP);
  await stopAndSettle(w, ...ALL);
  await w.setService('migrate', image('m2'));
  await w.setService('web', image('v2'));
  w.completes = () => false;
  await start(w, ...ALL);
  await w.settle();
  assert.deepEqual(
    ALL.map((id) => running(w, id).length),
    [1, 1, 0, 0],
  );
  w.completes = () => true;
  await w.settle();
  assert.deepEqual(
    ALL.map((id) => running(w, id).length),
    [1, 0, 2, 3],
  );
  assertEvery(w.wanted('web'), ({ spec }) => spec.container_spec.image === 'v2');
});

test('start: if the update waits for a migration that has failed, the stable version returns', async () => {
  const w = await world({ ...SHOP, web: { ...SHOP.web, ...image('v1') } });
  w.fails = ({ service_id }) => service_id === 'migrate';
  await w.setService('migrate', { task_template: { restart_policy: { condition: 'none' } } });
  await w.setService('web', image('v2'));
  await w.settle();
  await stopAndSettle(w, ...ALL);
  const verdict = await start(w, ...ALL);
  await w.settle();
  assert.deepEqual(
    running(w, 'web').map(({ spec }) => spec.container_spec.image),
    ['v1', 'v1'],
  );
  assert.deepEqual([verdict('web').phase, running(w, 'proxy').length], ['converged', 3]);
  assert.equal(w.tasks('migrate').length, 2, 'a run that has failed is not repeated');
});
