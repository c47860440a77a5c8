import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { renderMetrics, createMetricPrinters } from '../../../lib/metrics.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import { BACKUP_METRICS } from '../../metrics/backups.js';
import { SERVICE_STOPPED } from '../../rules/tasks/plan.js';
import { setStopped } from '../../services/requests/stop-start.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

const isSecondPass = (request: object): boolean => JSON.stringify(request).includes('"atRest":true');

test('backup: with "stop", only the second pass runs without the task, and only it counts', async () => {
  const world = await BackupWorld.withDatabase();
  const steps: string[] = [];
  world.nodes.before = (name, request) => {
    steps.push(`${name} while db ${world.cluster.volume().hold ? 'is held' : 'runs'}`);
    if (isSecondPass(request)) world.nodes.data.set('h1:data', 'rows at rest');
  };
  assert.equal(await world.backUp(), 'succeeded: stored the backup aaaaaaa2 in vault');
  assert.deepEqual(steps, [
    'backup-store while db runs',
    'backup-list while db runs',
    'backup-store while db is held',
    'backup-confirm while db runs',
    'backup-check while db runs',
  ]);
  assert.deepEqual([world.nodes.good(), world.runsOn], [['rows at rest'], 'h1']);
  assert.equal(world.cluster.volume().backup_status.repository, '/backups/c/data');
  assert.equal(world.nodes.requests('backup-confirm')[0]?.keep.daily, 7);
});

test('backup: a target that is down stops no task, and its failures never apply the retention', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '0 3 * * *' });
  await world.backUp();
  world.nodes.fail('backup-store');
  await world.pass(DAY);
  assert.deepEqual([world.holds, world.nodes.requests('backup-confirm').length], [1, 1]);
  const [problem] = listVolumeBackupProblems(world.cluster.volume(), world.cluster.clock.now());
  assert.equal(problem?.text, 'the last backup has failed: cannot reach vault: the target is down');
  assert.match(
    await renderMetrics(createMetricPrinters(BACKUP_METRICS, world.cluster.view)),
    /^swarm_backup_failed{volume="data",target="vault"} 1$/m,
  );
});

test('backup: a second pass that hangs ends at max_pause, and is not tried again before the next scheduled run', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '@daily', max_pause: 30e9 });
  world.nodes.before = (_, request) => (isSecondPass(request) ? HOUR : undefined);
  await world.pass(10 * MINUTE + 10_000);
  assert.equal(world.runsOn, '');
  await world.pass(22_000);
  assert.equal(world.runsOn, 'h1');
  assert.match(world.result(), /^failed: .* exceeded the maximum pause of 30 s/);
  await world.pass(23 * HOUR);
  assert.deepEqual([world.holds, world.nodes.good()], [1, []]);
});

test('backup: a task that could not start again is not stopped, also if that begins during the first pass', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backups.backUp('data');
  await world.pass(500);
  const node = world.cluster.view.nodes.get('h1')!;
  const object = { ...node, spec: { ...node.spec, availability: 'pause' as const } };
  await world.cluster.write({ action: 'update', kind: 'node', object });
  await world.pass(10_000);
  assert.match(world.result(), /^failed: .* its tasks could not start again on h1: .*pause/);
  await assert.rejects(world.backUp(), /could not start again/);
  await assert.rejects(world.restore({ replace: true }), /could not start again/);
  assert.equal(world.holds, 0);
});

test('backup: a new leader frees the task, and begins again', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backups.backUp('data');
  await world.pass(2500);
  assert.equal(world.runsOn, '');
  await world.changeLeader();
  assert.equal(world.runsOn, 'h1');
  await world.pass(10_000);
  assert.deepEqual(world.nodes.good(), ['rows']);
});

test('backup: one that takes longer than its timeout fails', async () => {
  const world = await BackupWorld.withDatabase({ timeout: 5e9 });
  world.nodes.before = () => HOUR;
  assert.equal(await world.backUp(), 'failed: the backup did not finish within 5s');
});

test('backup: one of a copy that has been replaced meanwhile is not confirmed', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  await world.backUp();
  await world.backups.backUp('data');
  await world.pass(500);
  await world.cluster.putVolume({ node_id: 'h2', generation: 2 });
  await world.pass(10_000);
  assert.match(world.result(), /^failed: another copy/);
  assert.equal(world.nodes.good().length, 1);
});

test('backup: only the first run creates the repository, until the user allows it again', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  world.nodes.repositories.clear();
  assert.equal(
    await world.backUp(),
    'failed: there is no repository at c/data. Check the address, and that its disk is mounted',
  );
  await world.answer(world.targets.check({ ref: 'vault', node: '', init: true }, NEVER));
  assert.match(await world.backUp(), /^succeeded/);
  assert.equal(world.cluster.volume().backup_status.failure, '');
});

test('backup: commands run in the task, unless exec is off', async () => {
  const world = await BackupWorld.withDatabase({ method: 'dump', dump: ['pg_dump'], after: ['done'] });
  await world.backUp();
  const { source, before, after } = world.nodes.requests('backup-store')[0]!;
  assert.deepEqual(
    [source, before, after, world.holds],
    [
      { kind: 'dump', containerId: 'container', command: ['pg_dump'] },
      undefined,
      { containerId: 'container', command: ['done'] },
      0,
    ],
  );
  const cluster = world.cluster.view.cluster()!;
  const object = { ...cluster, spec: { ...cluster.spec, exec_off: true } };
  await world.cluster.write({ action: 'update', kind: 'cluster', object });
  await assert.rejects(world.backUp(), /runs commands in a container, but it is turned off for this swarm/);
});

test('backup: a request waits up to a minute for a task that is starting, but not for one that crashes', async () => {
  const restart = async (crashes: number) => {
    const world = await BackupWorld.withDatabase({ method: 'dump', dump: ['pg_dump'] });
    const setState = (state: 'starting' | 'running') => {
      const task = world.cluster.view.tasks.get('t1')!;
      const object = { ...task, crashes, status: { ...task.status, state } };
      return world.cluster.write({ action: 'update', kind: 'task', object });
    };
    await setState('starting');
    return { world, setState };
  };
  const { world, setState } = await restart(0);
  assert.equal(world.backups.previewBackup('data').target, 'vault');
  await world.backUp();
  assert.deepEqual(world.nodes.requests('backup-store'), []);
  await setState('running');
  await world.pass(10_000);
  assert.match(world.result(), /^succeeded/);

  await setState('starting');
  await world.backUp();
  await world.pass(MINUTE);
  assert.match(world.result(), /^failed.*none runs with it on h1/);
  await assert.rejects((await restart(1)).world.backUp(), /none runs with it on h1/);
});

test('backup: data that may not be the true one is refused, with the reason', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  const since = formatRfc3339(world.cluster.clock.now());
  world.nodes.data.set('h2:data', 'other rows');
  for (const why of [{ cause: 'forked' }, { cause: 'found', successor: { node: 'h9' } }] as const) {
    await world.cluster.putVolume({ copies: [{ node_id: 'h2', state: 'split', since, ...why }] });
    await assert.rejects(world.backUp(), /it was split after its last backup, and h2 may have the better data/);
  }
  await world.cluster.putVolume({ copies: [], has_driver: true });
  await assert.rejects(world.backUp(), /created with a driver or options/);
  world.nodes.data.clear();
  await world.cluster.putVolume({ has_driver: false, node_id: '', has_data: false });
  await assert.rejects(world.backUp(), /no task has started on it yet/);
});

test('backup: the repository is checked once a week; damage shows, and leaves the backup good', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  world.nodes.damage = 'pack 12ab is broken';
  await world.pass(6 * DAY);
  assert.doesNotMatch(await world.backUp(), /Warning/);
  await world.pass(DAY);
  assert.match(await world.backUp(), /^succeeded: .*Warning: the repository is damaged: pack 12ab is broken$/);
  const problems = listVolumeBackupProblems(world.cluster.volume(), world.cluster.clock.now());
  assert.deepEqual([problems.map(({ kind }) => kind), world.nodes.good().length], [['damaged'], 3]);

  await world.pass(7 * DAY);
  await world.backUp();
  const wholes = world.nodes.requests('backup-check').map(({ whole }) => whole);
  assert.deepEqual(wholes, [false, false, true], 'only a check of all data may clear damage');
});

test('schedule: nothing has a timer without one, or while no service uses the volume', async () => {
  const plain = await BackupWorld.withDatabase();
  await plain.pass(MINUTE);
  assert.ok(plain.cluster.clock.next()! > plain.cluster.clock.now() + 23 * HOUR, 'only the daily survey');

  const world = await BackupWorld.withDatabase({ schedule: '@hourly' });
  await world.cluster.removeService('db');
  await world.pass(3 * HOUR);
  assert.deepEqual(world.nodes.calls, []);
});

test('schedule: the first backup comes soon, each scheduled time gives one, and so do all missed times', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '@hourly' });
  await world.pass(11 * MINUTE);
  assert.equal(world.nodes.good().length, 1);
  await world.pass(HOUR + 50 * MINUTE);
  assert.equal(world.nodes.good().length, 3);
  await world.changeLeader(5 * HOUR + 30 * MINUTE);
  await world.pass(MINUTE);
  assert.equal(world.nodes.good().length, 4);
});

test('schedule: a run waits for a node that is down, and shows as overdue', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '0 3 * * *' });
  const problems = () =>
    listVolumeBackupProblems(world.cluster.volume(), world.cluster.clock.now()).map(({ kind }) => kind);
  await world.cluster.setNode('h1', 'down');
  await world.pass(3.5 * HOUR);
  assert.deepEqual(problems(), []);
  await world.pass(HOUR);
  assert.deepEqual(problems(), ['overdue']);
  await world.cluster.setNode('h1', 'ready');
  await world.pass(MINUTE);
  assert.deepEqual([problems(), world.nodes.good()], [[], ['rows']]);
});

test('schedule: a failed run is tried three more times, with growing pauses', async () => {
  const world = await BackupWorld.withDatabase({ schedule: '@daily' });
  world.nodes.fail('backup-store');
  await world.pass(2 * DAY - MINUTE);
  const times = world.cluster.volume().history.map(({ requested_at }) => requested_at.slice(11, 16));
  assert.deepEqual(times, ['00:10', '00:11', '00:16', '00:46', '00:00', '00:01', '00:06', '00:36']);
});

test('schedule: each node of a global service has its own repository, and one task stops at a time', async () => {
  const world = await BackupWorld.open();
  const { cluster, nodes } = world;
  const volumes = [{ source: 'data', backup: { target: 'vault', method: 'stop' as const, schedule: '@hourly' } }];
  await cluster.putService('cache', { mode: { global: {} }, volumes });
  for (const node of ['h1', 'h2']) {
    nodes.data.set(`${node}:data`, `of ${node}`);
    await cluster.addTask('cache', node, { running_since: 'the start' });
  }
  await world.pass(HOUR + 30_000);
  const withHold = () => [...cluster.view.volumes.values()].filter(({ hold }) => hold).map(({ id }) => id);
  assert.deepEqual(withHold(), ['data@h1']);
  await cluster.endTask('t1');
  await world.pass(30_000);
  assert.deepEqual(withHold(), ['data@h2']);
  await cluster.endTask('t2');
  await world.pass(30_000);
  assert.deepEqual([nodes.good('c/data@h1'), nodes.good('c/data@h2')], [['of h1'], ['of h2']]);
});

test('backup: commands wait until their stopped service runs again, and files are stored without it', async () => {
  const stopped = async (policy: Parameters<typeof BackupWorld.withDatabase>[0]): Promise<BackupWorld> => {
    const world = await BackupWorld.withDatabase({ schedule: '@daily', ...policy });
    const { cluster } = world;
    await world.pass(MINUTE);
    await setStopped(cluster, { refs: ['db'], stopped: true });
    const task = cluster.view.tasks.get('t1')!;
    const status = { ...task.status, ...SERVICE_STOPPED, state: 'shutdown' } as const;
    await cluster.write({ action: 'update', kind: 'task', object: { ...task, desired_state: 'shutdown', status } });
    await world.pass(DAY);
    return world;
  };
  assert.match((await stopped({})).result(), /^succeeded/);

  const world = await stopped({ method: 'dump', dump: ['pg_dump'] });
  await assert.rejects(world.backUp(), /runs commands in a task, but db is stopped/);
  await setStopped(world.cluster, { refs: ['db'], stopped: false });
  await world.pass(MINUTE);
  assert.equal(world.result(), '');
  const status = { state: 'running', container_status: { container_id: 'next' } } as const;
  await world.cluster.addTask('db', 'h1', { status, running_since: 'the start' });
  await world.pass(MINUTE);
  assert.match(world.result(), /^succeeded/);
});

test('backup: a dump that needs a task of a service with no replicas names the way to get one', async () => {
  const world = await BackupWorld.withDatabase({ method: 'dump', dump: ['pg_dump'] });
  const { cluster } = world;
  const service = cluster.view.services.get('db')!;
  const spec = { ...service.spec, mode: { ...service.spec.mode, replicated: { replicas: 0 } } };
  await cluster.write({ action: 'update', kind: 'service', object: { ...service, spec } });
  await cluster.write({ action: 'remove', kind: 'task', object: cluster.view.tasks.get('t1')! });
  await assert.rejects(world.backUp(), /but db is scaled to 0\. Use "swarm service scale db=1" to start it/);
});
