import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { SimClock, type Clock } from '../../lib/clock.js';
import { renderMetrics } from '../../lib/metrics.js';
import { ObservableValue } from '../../raft/observable.js';
import { BackupWorld } from '../data/backups/testing/backup-world.js';
import type { Store } from '../store/types.js';
import { DeployWorld, shop } from '../testing/deploys.js';
import { startCluster, until, type TestHost } from '../testing/managers.js';
import { World } from '../testing/orchestrator.js';
import { ROUTED } from '../testing/requests.js';
import { failsOn, setImage, world } from '../testing/update.js';
import { ManagerMetrics } from './manager-metrics.js';

/** Returns a function that scrapes the series whose names begin with `swarm_` and a pattern. */
const scraper = (metrics: ManagerMetrics) => async (pattern: string) => {
  const lines = (await renderMetrics(metrics.listPrinters())).match(new RegExp(`^swarm_(?:${pattern}).*`, 'gm')) ?? [];
  return lines.map((line) => line.replace(',stack=""', '').replace('swarm_', ''));
};
const aboveZero = (lines: string[]): string[] => lines.filter((line) => !line.endsWith(' 0'));

const ANSWERED = {
  stable: { requests: 90, errors: 1, timed: 80, waited: 20 },
  canary: { requests: 10, errors: 10, timed: 0, waited: 0 },
};

function managerOf({ store, clock }: { store: Store; clock: Clock }, { leads = true } = {}) {
  const [leading, leader] = [new ObservableValue(leads), new ObservableValue<string | undefined>('a')];
  const status = { id: 'a', term: 1, commit: 1, applied: 1, last: 1, membership: { members: ['a'] }, leader: 'a' };
  const metrics = new ManagerMetrics(
    {
      store,
      raft: {
        status: () => ({ ...status, role: leads ? 'leader' : 'follower' }),
        compaction: { count: 0, took: 0, bytes: 0 },
        onLeader: (listener) => leader.subscribe(listener),
        onLeadership: (listener) => leading.subscribe(listener),
      },
      dispatcher: { sessions: { open: 1, opened: 1 } },
      requests: { listPeriods: () => [{ ...ANSWERED, at: clock.now(), from: 0, until: 0 }], findTotal: () => ANSWERED },
      recentUse: {
        getHostSample: (id) => (id === 'n1' ? { use: { cpu: 0.5 }, engine_disk: null, state_disk: null } : undefined),
        sumByService: () => new Map([['web', { memory: 9 }]]),
      },
    },
    clock,
  );
  return scraper(metrics);
}

test('metrics of a manager: nodes and tasks by state, and of each service how many tasks run', async () => {
  const w = await world(3);
  await w.addNode('lost', { status: { state: 'down' } });
  await w.addService('job', { mode: { global_job: {} } });
  await w.report(must(w.tasks('web')[0], 'a task'), 'failed');
  const scrape = managerOf(w, { leads: false });
  assert.deepEqual(aboveZero(await scrape('manager_|service_tasks')), [
    'manager_quorum 1',
    'manager_services_total 2',
    'manager_nodes{state="down"} 1',
    'manager_nodes{state="ready"} 3',
    'manager_tasks_total{state="failed"} 1',
    'manager_tasks_total{state="running"} 2',
    'service_tasks_desired{service="web"} 3',
    'service_tasks_running{service="web"} 2',
  ]);
});

test('metrics of a manager: only the leader counts and tells the use, and a removed service leaves no series', async () => {
  const w = await world(2, { parallelism: 1, failure_action: 'pause' });
  const [leader, follower] = [managerOf(w), managerOf(w, { leads: false })];
  const counted = 'tasks_|service_updates|task_start_duration_seconds_count';
  await setImage(w, 'v2');
  await w.settle();
  failsOn(w, 'v3');
  await w.setService('web', {
    task_template: { container_spec: { image: 'v3' }, restart_policy: { condition: 'none' } },
  });
  await w.settle();
  assert.deepEqual(aboveZero(await leader(counted)), [
    'tasks_started_total{service="web"} 2',
    'tasks_failed_total{service="web",reason="exited"} 1',
    'service_updates_total{service="web",outcome="completed"} 1',
    'service_updates_total{service="web",outcome="paused"} 1',
    'task_start_duration_seconds_count 2',
  ]);
  const asZero = (await leader(counted)).map((line) => line.replace(/\d+$/, '0'));
  assert.deepEqual(await follower(counted), asZero);

  const use = 'node_cpu_cores|service_memory';
  assert.deepEqual(await leader(use), [
    'node_cpu_cores{node="n1",node_id="n1"} 0.5',
    'service_memory_bytes{service="web"} 9',
  ]);
  assert.deepEqual(await follower(use), []);

  await w.removeService('web');
  assert.deepEqual(await leader('.*service="web"'), []);
  await w.addService('web', {});
  assert.deepEqual(aboveZero(await leader('tasks_')), []);
});

for (const mode of [{ replicated_job: { total_completions: 3, max_concurrent: 2 } }, { global_job: {} }]) {
  test(`metrics of a manager: a run of a ${Object.keys(mode).join()} counts once, and not for each attempt`, async () => {
    const w = new World();
    for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
    const scrape = managerOf(w);
    const running = (image: string) => ({
      task_template: {
        container_spec: { image },
        restart_policy: { condition: 'on_failure', max_attempts: 1 } as const,
      },
    });
    let attempts = 0;
    w.fails = (task) => task.spec.container_spec.image === 'bad' || attempts++ === 0;
    await w.addService('job', { mode, ...running('good') });
    await w.settle();
    const success = `job_last_success_timestamp_seconds{service="job"} ${w.clock.now() / 1000}`;
    await w.clock.advance(60_000);
    await w.setService('job', running('bad'));
    await w.settle();
    const last = [success, 'job_last_failed{service="job"} 1'];
    assert.deepEqual(await scrape('job_runs|job_last_(success|failed)'), [
      'job_runs_total{service="job",outcome="succeeded"} 1',
      'job_runs_total{service="job",outcome="failed"} 1',
      ...last,
    ]);

    const restarted = managerOf(w);
    for (const task of w.tasks('job')) await w.report(task, task.status.state);
    assert.deepEqual(aboveZero(await restarted('job_runs|job_last_(success|failed)')), last);
  });
}

test('metrics of a manager: deploys by outcome', async () => {
  const w = await DeployWorld.start();
  const scrape = managerOf(w);
  await w.deploy([shop('web', 'web:1')]);
  await w.deploy([shop('web', 'web:bad')]);
  assert.deepEqual(aboveZero(await scrape('stack_deploys|stack_deploy_duration_seconds_count')), [
    'stack_deploys_total{stack="shop",outcome="succeeded"} 1',
    'stack_deploys_total{stack="shop",outcome="failed"} 1',
    'stack_deploy_duration_seconds_count 1',
  ]);
  await w.stopLeader();
});

test('metrics of a manager: backups by outcome', async () => {
  const w = await BackupWorld.withDatabase();
  const scrape = managerOf(w.cluster);
  await w.backUp();
  w.nodes.fail('backup-store');
  await w.backUp();
  assert.deepEqual(await scrape('backups_total|backup_duration_seconds_count'), [
    'backups_total{volume="data",target="vault",outcome="succeeded"} 1',
    'backups_total{volume="data",target="vault",outcome="failed"} 1',
    'backup_duration_seconds_count 1',
  ]);
});

test('metrics of real managers: writes are timed, and a change of leader is counted', async (t) => {
  const [a, b] = await startCluster(t, ['a', 'b']);
  assert.ok(a && b);
  const scraperOf = ({ manager }: TestHost) => scraper(new ManagerMetrics(manager.metricsSource, new SimClock()));
  const ofA = scraperOf(a);
  await b.start();
  await b.manager.waitUntilVoter();
  assert.equal(aboveZero(await ofA('raft_proposal_duration_seconds_count')).length, 1);
  const ofB = scraperOf(b);
  await a.stop();
  await a.start();
  await until('b has seen the change', async () => aboveZero(await ofB('raft_leader_changes')).length === 1);
});

test('metrics of a manager: only the leader tells the requests, of services with routes and of their canaries', async () => {
  const w = await world(1);
  await w.createCluster();
  await w.addNetwork('ingress');
  await w.addService('site', { ...ROUTED, canary: { tasks: 1 } });
  assert.deepEqual(await managerOf(w)('service_request'), [
    'service_requests_total{service="site",canary="false"} 90',
    'service_requests_total{service="site",canary="true"} 10',
    'service_request_errors_total{service="site",canary="false"} 1',
    'service_request_errors_total{service="site",canary="true"} 10',
    'service_request_latency_seconds{service="site",canary="false"} 0.25',
  ]);
  assert.deepEqual(await managerOf(w, { leads: false })('service_request'), []);
});
