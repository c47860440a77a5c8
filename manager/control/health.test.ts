import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { runToCompletion } from '../../lib/slices.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import { NO_SAMPLES } from '../../model/health/problem.js';
import { buildHealthReport as healthSteps } from '../../model/health/report.js';
import { computeAlertTimes } from '../../model/health/times.js';
import { makeBackupTarget, makeNode, makeVolume } from '../../proto/objects.js';
import { makeStackBackup } from '../../proto/stack-backup-objects.js';
import { createCluster } from '../access/ca/cluster.js';
import { issueForSelf } from '../access/ca/sign.js';
import { AlertWorld } from '../testing/alerts.js';
import { shop } from '../testing/deploys.js';
import { World } from '../testing/orchestrator.js';

const MINUTE = 60_000;
const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };

const healthOf = (world: AlertWorld) => world.api().getHealth({}, call);
const wrongIn = async (world: AlertWorld): Promise<string[]> =>
  (await healthOf(world)).troubles.flatMap(({ problems }) => problems.map(({ rule, text }) => `${rule}: ${text}`));
const silence = (world: AlertWorld, target: string, minutes: number) =>
  world.api().setSilence({ target, duration: minutes * 60e9, comment: '' }, call);

test('health: a good deploy and a drain are under way, and no problem at any moment', async () => {
  const world = await AlertWorld.start();
  const seen = new Set<string>();
  const watch = async (): Promise<void> => {
    for (let ticks = 0; ticks < 40; ticks++) {
      await world.tick(1_000);
      const { troubles, under_way } = await healthOf(world);
      assert.deepEqual(troubles, []);
      for (const line of under_way) seen.add(line);
    }
  };
  for (const image of ['app:1', 'app:2']) {
    await world.stacks.deploy(world.request([shop('app', image)]), 'ana');
    await watch();
  }
  const busy = world.wanted(world.named('app').id)[0]!.node_id;
  await world.setNode(busy, { spec: { name: busy, availability: 'drain' } });
  await watch();
  const lines = [...seen].join('\n');
  for (const line of [
    /^stack shop is being deployed by ana \(revision 2/m,
    /^app is being updated/m,
    /being drained: 1 task/,
  ])
    assert.match(lines, line);
  const { counts } = await healthOf(world);
  assert.deepEqual([counts?.nodes_up, counts?.services, counts?.tasks_up], [3, 1, 1]);
});

test('health: jobs are counted apart, so that the counts add up to the list of services', async () => {
  const world = await AlertWorld.start();
  const mode = { replicated_job: { max_concurrent: 1, total_completions: 1 } };
  const job = (name: string) => ({ ...shop(name, 'app:1'), mode });
  await world.deploy([shop('app', 'app:1'), job('migrate'), job('report')]);
  const { counts } = await healthOf(world);
  assert.deepEqual([counts?.services, counts?.tasks, counts?.jobs], [1, 1, 2]);
});

test('health: a failure shows at once, and only status quotes the output of a task', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1')]);
  await world.fail(world.wanted(world.named('app').id)[0]!, { err: 'unhealthy: token=abc', reason_code: 'unhealthy' });
  const [problem] = (await healthOf(world)).troubles[0]!.problems;
  assert.equal(problem?.text, 'app runs 0 of 1 task: its health check fails');
  assert.equal(problem.detail, 'unhealthy: token=abc');
  await world.clock.advance(MINUTE);
  assert.doesNotMatch(world.notices[0]!.text, /abc/);
});

test('health: a crash loop is a problem also while its task runs, until one outlives the others', async () => {
  const world = await AlertWorld.start();
  await world.addService('app', { ...shop('app', 'app:late'), labels: {} });
  await world.until(() => world.tasks('app').length === 4 && world.serving.length === 1, 1_000);
  assert.deepEqual(await wrongIn(world), [
    'crash_loop: app runs 1 of 1 task, and fails again and again: a task has failed',
  ]);
  await world.clock.advance(MINUTE);
  assert.deepEqual(await wrongIn(world), []);
});

test('health: a job has failed until a run succeeds, and a service that has done its work is well', async () => {
  const world = await AlertWorld.start();
  const once = { restart_policy: { condition: 'none' } } as const;
  await world.addService('init', shop('init', 'app:1', { task_template: once }));
  await world.addService('job', shop('job', 'app:bad', { mode: { replicated_job: {} }, task_template: once }));
  await world.settle();
  await world.report(world.tasks('init')[0]!, 'complete');
  await world.settle();
  assert.deepEqual(await wrongIn(world), ['job_failed: job job has failed: a task has failed']);
  await world.setService('job', { task_template: { ...once, container_spec: { image: 'app:1' } } });
  await world.settle();
  assert.deepEqual(await wrongIn(world), []);
});

test('health: a task that stays on a node that is down is not said to be gone while the host answers', async () => {
  const world = await AlertWorld.start();
  await world.addService('db', shop('db', 'db:1'));
  await world.settle();
  const { node_id } = world.tasks('db')[0]!;
  world.fitsNode = () => false;
  for (const [host_reachable, text] of [
    [true, `db may still serve with 1 of 1 task on ${node_id}, but its health is unknown`],
    [false, `db runs 0 of 1 task: node ${node_id} is down`],
  ] as const) {
    await world.setNode(node_id, {
      status: { state: 'down', down_since: formatRfc3339(world.clock.now()), host_reachable },
    });
    await world.settle();
    assert.equal((await wrongIn(world)).at(-1), `no_task: ${text}`);
  }
});

test('health: a node whose address another node has taken is to be removed, after its containers', async () => {
  const world = await AlertWorld.start();
  const addr = '10.0.0.7';
  await world.setNode('n1', {
    status: { state: 'down', host_reachable: true, addr, down_since: formatRfc3339(world.clock.now()) },
  });
  const faults = [{ code: 'former_swarm', text: '1 container', detail: '', advice: 'Run "docker rm a"' }];
  await world.setNode('n2', {
    status: { state: 'ready', addr },
    description: { hostname: 'n2', data_path_addr: addr, faults },
  });
  await world.settle();
  assert.deepEqual(
    (await healthOf(world)).troubles.map(({ advice }) => advice),
    [
      'Its address now belongs to node n2 (n2). Unless a host has only changed its address, remove the old containers that still run there, then use "swarm node rm n1"',
      'Run "docker rm a"',
    ],
  );
});

test('health: tasks without a place or their data, full nodes, managers and backups', async () => {
  const world = await AlertWorld.start();
  await world.addService('big', shop('big', 'app:1'));
  await world.addService('db', shop('db', 'db:huge'));
  await world.settle();
  world.fitsNode = () => false;
  await world.setService('big', { mode: { replicated: { replicas: 2 } } });
  await world.settle();
  const task = world.tasks('db')[0]!;
  const waiting = { ...task, status: { ...task.status, reason_code: 'awaits_volume' } };
  await world.write({ action: 'update', kind: 'task', object: waiting });
  const [state_disk, engine_disk] = [10, 95].map((used) => ({ used, total: 100, fillers: [] }));
  world.use.set('n1', { state_disk: state_disk!, engine_disk: engine_disk!, use: { memory: 91 }, memory_total: 100 });
  await world.setNode('n2', { manager_status: { reachability: 'unreachable' } });
  await world.setNode('n3', {
    manager_status: { reachability: 'unreachable' },
    status: { state: 'ready', reason_code: 'restarting' },
  });
  const spec = { name: 's3', managers_schedule: '0 3 * * *' };
  const target = makeBackupTarget({
    id: 't',
    spec,
    managers_status: { last_good_at: formatRfc3339(world.clock.now() - 3e8) },
  });
  await world.write({ action: 'create', kind: 'backup_target', object: target });
  assert.deepEqual((await wrongIn(world)).sort(), [
    'awaits_data: db runs 0 of 1 task: a task waits for its data',
    'backup_overdue: the backup of the managers to s3 is overdue',
    'disk_full: the disk of node n1 is nearly full: 95% are used',
    'manager_unreachable: manager n2 is unreachable',
    'memory_full: the memory of node n1 is nearly full: 91% are used',
    'task_pending: big has no place for 1 task: no suitable node',
  ]);
});

test('health: a suspect backup is a problem, and its advice has the commands', async () => {
  const world = await AlertWorld.start();
  const now = formatRfc3339(world.clock.now());
  const backup_status = { last_good_at: now, last_snapshot: '4f2a91c0ff', last_bytes: 9, suspect: { began_at: now } };
  const policy = { backup: { target: 'vault' } };
  const object = makeVolume({ id: 'db@n1', name: 'db', node_id: 'n1', in_use: true, policy, backup_status });
  await world.write({ action: 'create', kind: 'volume', object });
  assert.deepEqual(await wrongIn(world), ['backup_suspect: the last backup of volume db@n1 is suspect']);
  assert.match(JSON.stringify(await healthOf(world)), /backup --accept db.*restore --snapshot 4f2a91c0 db/);
});

test('health: a certificate is overdue in the last tenth of its life', async () => {
  const world = await AlertWorld.start();
  await world.stopLeader();
  const [now, { random }] = [world.clock.now(), world];
  const cluster = await createCluster({ spec: {}, now, random });
  const { certificatePem } = await issueForSelf({ cluster, nodeId: 'n1', now, random });
  await world.setNode(
    'n1',
    makeNode({ ...world.store.view.nodes.get('n1'), certificate: { certificate: Buffer.from(certificatePem) } }),
  );
  await world.clock.advance(80 * 24 * 60 * MINUTE);
  assert.deepEqual(await wrongIn(world), []);
  await world.clock.advance(2 * 24 * 60 * MINUTE);
  assert.deepEqual(await wrongIn(world), [
    'certificate_overdue: node n1 has not renewed its certificate, which expires in 8 days',
  ]);
});

test('silences: what ends within one is never told, and what outlasts it is told then', async () => {
  const world = await AlertWorld.start();
  world.fitsNode = (_, node) => node === 'n1';
  await world.deploy([shop('app', 'app:1')]);
  await silence(world, 'n1', 10);
  await world.lose('n1');
  await world.pass(2 * MINUTE);
  assert.equal((await healthOf(world)).troubles[0]?.is_muted, true);
  await world.bringBack('n1');
  await world.pass(4 * MINUTE);
  assert.equal(world.store.view.incidents.size, 0);
  await world.lose('n1');
  await world.clock.advance(3 * MINUTE);
  assert.deepEqual(world.messages, []);
  await world.clock.advance(2 * MINUTE);
  assert.deepEqual([world.messages, world.store.view.silences.size], [['firing: node n1 is down'], 0]);
});

test('silences: that of a stack covers its services, but not their node', async () => {
  const world = await AlertWorld.start();
  await world.addService('app', shop('app', 'app:bad'));
  await silence(world, 'shop', 60);
  await world.lose('n1');
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
  await world.api().endSilence({ target: 'shop' }, call);
  await world.pass(MINUTE);
  assert.equal(world.notices.at(-1)?.labels['service'], 'app');
});

test('silences: names and durations are checked, and a second one replaces the first', async () => {
  const world = await AlertWorld.start();
  await world.addService('shop', shop('shop', 'app:1'));
  await assert.rejects(silence(world, 'shop', 1), /write service\/shop or stack\/shop/);
  await assert.rejects(silence(world, 'shopp', 1), /shopp not found: did you mean "shop"/);
  await assert.rejects(silence(world, '', 0), /--for/);
  await assert.rejects(world.api().endSilence({ target: '' }, call), /silence of cluster not found/);
  for (const minutes of [5, 1]) await silence(world, 'stack/shop', minutes);
  const { silences } = await world.api().listSilences({}, call);
  const until = formatRfc3339(world.clock.now() + MINUTE);
  assert.deepEqual(
    silences.map((one) => [one.id, one.until, one.author]),
    [['stack/shop', until, 'ana']],
  );
});

test('health: a service that is removed between two steps is no problem', async () => {
  for (let steps = 0, isOver = false; !isOver; steps++) {
    const world = new World();
    await world.addNode('n1');
    for (const id of ['db', 'web']) await world.addService(id, { mode: { replicated: { replicas: 1 } } });
    await world.settle();
    const { view } = world.store;
    const work = healthSteps({
      view,
      now: world.clock.now(),
      times: computeAlertTimes(undefined),
      samples: NO_SAMPLES,
    });
    let step = work.next();
    for (let i = 0; i < steps && !step.done; i++) step = work.next();
    isOver = step.done === true;
    await world.removeService('web');
    await world.settle();
    const { troubles, counts } = step.done ? step.value : runToCompletion(work);
    assert.deepEqual([troubles, counts?.tasks], [[], counts?.tasks_up], `after ${steps} steps`);
  }
});

test('health: two managers get a note, and an operation of a stack is under way before those of its volumes', async () => {
  const world = await AlertWorld.start();
  const hasNote = async (): Promise<boolean> => (await healthOf(world)).notes.some((note) => note.includes('quorum'));
  const noted: boolean[] = [];
  for (const id of ['n1', 'n2', 'n3']) {
    await world.setNode(id, { manager_status: { reachability: 'reachable' } });
    noted.push(await hasNote());
  }
  assert.deepEqual(noted, [false, true, false]);
  const object = makeStackBackup({ id: 'shop', operation: { kind: 'restore', phase: 'preparing' } });
  await world.write({ action: 'create', kind: 'stack_backup', object });
  assert.deepEqual((await healthOf(world)).under_way, ['a restore of stack shop runs']);
});
