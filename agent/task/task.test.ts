import assert from 'node:assert/strict';
import test from 'node:test';
import { sleep } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { buildContainerConfig } from '../engine/container-config.js';
import { assignedTask } from '../testing/agent.js';
import { setUp, TO_RUNNING } from '../testing/task.js';

const shutdown = assignedTask('t1', { desired_state: 'shutdown' });

test('task: reaches running with few engine calls, then reports its end with the exit code', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run();
  await clock.advance(0);
  assert.deepEqual(statuses.states('t1'), TO_RUNNING);
  assert.deepEqual(engine.calls, ['pull', 'create', 'start', 'inspect']);
  const { id, pid } = engine.ofTask('t1');
  assert.deepEqual(statuses.last('t1')?.container_status, { container_id: id, pid, exit_code: 0 });
  engine.exit(id, 3);
  runner.refresh();
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'failed');
  assert.equal(statuses.last('t1')?.err, 'task: non-zero exit (3)');
  assert.equal(statuses.last('t1')?.container_status?.exit_code, 3);
});

test('task: exit code 0 completes its work, unless somebody has told it to stop', async () => {
  for (const isStopped of [false, true]) {
    const { clock, engine, statuses, run } = setUp();
    const runner = run({ spec: { container_spec: { image: 'app' }, restart_policy: { condition: 'on_failure' } } });
    await clock.advance(0);
    if (isStopped) runner.handleEvent({ kind: 'kill', signal: 15 });
    engine.exit(engine.ofTask('t1').id, 0);
    runner.refresh();
    await clock.advance(5_000);
    const { state, err } = statuses.last('t1') ?? {};
    assert.deepEqual([state, err], isStopped ? ['failed', 'its container was stopped from outside'] : ['complete', '']);
  }
});

test('task: reports the engine’s warnings with each later state', async () => {
  const { clock, engine, statuses, run } = setUp();
  engine.warnings.push('No memory limit.', 'No swap limit.');
  run();
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'running');
  assert.equal(statuses.last('t1')?.warning, 'No memory limit. No swap limit.');
});

test('task: with desired state ready, it is prepared, and starts only when running is desired', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run({ desired_state: 'ready' });
  await clock.advance(1000);
  assert.equal(statuses.last('t1')?.state, 'ready');
  assert.equal(engine.ofTask('t1').state, 'created');
  runner.update(assignedTask('t1'));
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'running');
});

test('task: a prepared container that someone removes, for example with `docker container prune`, is created again', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run({ desired_state: 'ready' });
  await clock.advance(0);
  const { id } = engine.ofTask('t1');
  await engine.removeContainer(id);
  runner.refresh();
  await clock.advance(0);
  assert.notEqual(engine.ofTask('t1').id, id);
  runner.update(assignedTask('t1'));
  await clock.advance(0);
  assert.deepEqual(statuses.states('t1'), TO_RUNNING);
  assert.equal(statuses.last('t1')?.container_status?.container_id, engine.ofTask('t1').id);
});

test('task: reports its ports as the engine has bound them, with the address', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run({ desired_state: 'ready' });
  await clock.advance(0);
  const port = { protocol: 'tcp', targetPort: 80, publishedPort: 8080 } as const;
  engine.ofTask('t1').ports.push({ ...port, hostIp: '127.0.0.1' }, { ...port, publishedPort: 8081, hostIp: '' });
  runner.update(assignedTask('t1'));
  await clock.advance(0);
  assert.deepEqual(
    statuses
      .last('t1')
      ?.port_status.map(({ host_ip, published_port, target_port }) => [host_ip, published_port, target_port]),
    [
      ['127.0.0.1', 8080, 80],
      ['', 8081, 80],
    ],
  );
});

test('task: pulls a missing image; if the pull fails, the task is rejected with the registry’s reason', async () => {
  const { clock, engine, statuses, run } = setUp({});
  run();
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'rejected');
  assert.equal(statuses.last('t1')?.err, 'No such image: app: manifest unknown');

  const pulled = setUp({});
  pulled.engine.registry.set('app', {});
  pulled.run();
  await pulled.clock.advance(0);
  assert.equal(pulled.statuses.last('t1')?.state, 'running');
  assert.deepEqual(engine.calls, ['pull', 'create'], 'a registry that refused is not asked twice');
});

test('task: pulls the current image of a tag, but no digest or id that is on the node', async () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const pullsOf = async (image: string): Promise<string[]> => {
    const { clock, engine, run, statuses } = setUp({ [image]: {} });
    run({ spec: { container_spec: { image } } });
    await clock.advance(0);
    assert.equal(statuses.last('t1')?.state, 'running', 'also when the registry has none');
    return engine.pulls.map((pull) => pull.image);
  };
  for (const image of ['app', 'reg.example:5000/team/app:latest']) assert.deepEqual(await pullsOf(image), [image]);
  for (const image of [`app:1@${digest}`, `reg.example/app@${digest}`, digest])
    assert.deepEqual(await pullsOf(image), []);
});

test('task: a service that never pulls uses the image on the node, and contacts no registry', async () => {
  const spec = { container_spec: { image: 'app', never_pull: true } };
  const here = setUp({ app: {} });
  const other = setUp({});
  other.engine.registry.set('app', {});
  for (const each of [here, other]) {
    each.run({ spec });
    await each.clock.advance(0);
    assert.deepEqual(each.engine.pulls, []);
  }
  assert.equal(here.statuses.last('t1')?.state, 'running');
  assert.match(
    other.statuses.last('t1')?.err ?? '',
    /^No such image: app: the service never pulls it\. Copy it to the nodes with "swarm image push"$/,
  );
});

const PINNED = `reg.example/app:1@sha256:${'a'.repeat(64)}`;
const unanswered = swarmError('IMAGE_NOT_FOUND', {
  image: PINNED,
  detail: 'Get "https://reg.example/v2/": dial tcp: lookup reg.example: no such host',
});
const pinned = { spec: { container_spec: { image: PINNED } } };

test('task: if no registry answers for a digest, the node’s own image with that tag runs, and the status says so', async () => {
  const { clock, engine, statuses, run } = setUp({ 'reg.example/app:1': {} });
  engine.failNext('pull', unanswered);
  run(pinned);
  await clock.advance(0);
  assert.equal(engine.ofTask('t1').config.Image, 'reg.example/app:1');
  assert.equal(
    statuses.last('t1')?.message,
    `started, with this node's own reg.example/app:1: no registry answers for ${PINNED}`,
  );
});

test('task: a proxy that cannot reach its registry does not count as a refusal', async () => {
  const gateway = 'unexpected status from HEAD request to https://reg.example/v2/app/manifests/1: 502 Bad Gateway';
  const old = 'received unexpected HTTP status: 503 Service Temporarily Unavailable';
  for (const [detail, last] of [
    [gateway, 'running'],
    [old, 'running'],
    ['denied: 502 is no tag', 'rejected'],
  ] as const) {
    const { clock, engine, statuses, run } = setUp({ 'reg.example/app:1': {} });
    engine.failNext('pull', swarmError('IMAGE_NOT_FOUND', { image: PINNED, detail }));
    run(pinned);
    await clock.advance(0);
    assert.equal(statuses.last('t1')?.state, last, detail);
  }
});

test('task: a registry that did not answer last time does not delay a task whose image is on the node', async () => {
  for (const [image, local] of [['app', 'app'] as const, [PINNED, 'reg.example/app:1'] as const]) {
    const { clock, engine, statuses, run } = setUp({ [local]: {} });
    engine.failNext('pull', unanswered);
    const wanted = { spec: { container_spec: { image } } };
    run(wanted);
    await clock.advance(0);
    engine.latency.pull = 20_000;
    run({ ...wanted, id: 't2' });
    await clock.advance(999);
    assert.equal(statuses.last('t2')?.state, 'preparing');
    await clock.advance(1);
    assert.equal(engine.ofTask('t2').config.Image, local);
    await clock.advance(20_000); // the continued pull fails without any effect
    assert.equal(statuses.last('t2')?.state, 'running');
  }
});

test('task: waits for a registry that did not answer last time if the image is missing or already being downloaded', async () => {
  const absent = setUp({});
  const found = setUp({ app: {} });
  for (const { clock, engine, statuses, run } of [absent, found]) {
    engine.failNext('pull', unanswered);
    run();
    await clock.advance(0);
    engine.registry.set('app', { hasHealthcheck: true });
    engine.latency.pull = engine === absent.engine ? 20_000 : 500;
    engine.download = 20_000;
    run({ id: 't2' });
    await clock.advance(20_499);
    assert.equal(statuses.last('t2')?.state, 'preparing');
    await clock.advance(20_000);
    assert.equal(engine.ofTask('t2').health, 'starting', 'the task runs the image from the registry');
  }
});

test('task: uses no other image if a registry refuses the digest, or if the node has none with that tag', async () => {
  const refused = setUp({ 'reg.example/app:1': {} });
  refused.run(pinned);
  await refused.clock.advance(0);
  assert.equal(refused.statuses.last('t1')?.err, `No such image: ${PINNED}: manifest unknown`);
  const absent = setUp({});
  absent.engine.failNext('pull', unanswered);
  absent.run(pinned);
  await absent.clock.advance(0);
  assert.equal(absent.statuses.last('t1')?.err, unanswered.message);
});

test('task: sends credentials to the registry; the record on disk has none, so the task then waits for a manager', async () => {
  const { clock, engine, statuses, run } = setUp({});
  engine.registry.set('app', {});
  const wanted = (registry_auth: string) => ({
    spec: { container_spec: { image: 'app', pull_options: { registry_auth } } },
  });
  const runner = run(wanted(''), false);
  await clock.advance(60_000);
  assert.deepEqual([statuses.last('t1')?.state, engine.pulls], ['preparing', []]);
  runner.update(assignedTask('t1', wanted('c2VjcmV0')));
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'running');
  assert.deepEqual(engine.pulls, [{ image: 'app', registryAuth: 'c2VjcmV0' }]);
});

test('task: a login that names another registry is not sent with the pull', async () => {
  const registry_auth = Buffer.from('{"password":"hunter2","serveraddress":"a.test"}').toString('base64url');
  for (const [image, registryAuth] of Object.entries({ 'a.test/app': registry_auth, 'b.test/app': '' })) {
    const { clock, engine, run } = setUp({});
    engine.registry.set(image, {});
    run({ spec: { container_spec: { image, pull_options: { registry_auth } } } });
    await clock.advance(0);
    assert.deepEqual(engine.pulls, [{ image, registryAuth }]);
  }
});

test('task: a shutdown does not wait for a pull', async () => {
  const { clock, engine, statuses, run } = setUp({});
  engine.latency.pull = 60_000;
  const runner = run();
  await clock.advance(1000);
  runner.update(shutdown);
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'shutdown');
  await clock.advance(60_000);
  assert.deepEqual(engine.containers, []);
});

test('task: a container that cannot be started fails the task with the engine’s message and exit code', async () => {
  const { clock, statuses, run } = setUp({ app: { startError: 'exec: "/nope": no such file or directory' } });
  run();
  await clock.advance(0);
  const last = statuses.last('t1');
  assert.equal(last?.state, 'failed');
  assert.equal(last?.err, 'starting container failed: exec: "/nope": no such file or directory');
  assert.equal(last?.container_status?.exit_code, 127);
});

test('task: waits for an unreachable engine, which does not count as a failure', async () => {
  const { clock, engine, statuses, run } = setUp();
  engine.failNext('create', swarmError('ENGINE_UNREACHABLE', { addr: 'x', detail: 'y' }));
  engine.failNext('start', swarmError('ENGINE_UNREACHABLE', { addr: 'x', detail: 'y' }));
  run();
  await clock.advance(10_000);
  assert.deepEqual(statuses.states('t1'), TO_RUNNING);
  assert.equal(engine.containers.length, 1);
});

test('task: an unreachable engine is logged once, however long that lasts', async (t) => {
  const { clock, engine, statuses, run } = setUp();
  const warn = t.mock.method(silentLog, 'warn');
  const runner = run();
  await clock.advance(0);
  for (const times of [1, 2]) {
    engine.disconnect(); // the last events before this are the ends of its containers
    runner.refresh();
    await clock.advance(3_600_000);
    assert.equal(warn.mock.callCount(), times);
    engine.connect();
    await clock.advance(10_000);
  }
  assert.equal(statuses.last('t1')?.state, 'running');
});

test('task: a create call whose answer was lost is not repeated', async () => {
  const { clock, engine, statuses, run } = setUp();
  const create = engine.createContainer.bind(engine);
  engine.createContainer = async (config) => {
    engine.createContainer = create;
    await create(config);
    throw swarmError('ENGINE_UNREACHABLE', { addr: 'x', detail: 'socket hang up' });
  };
  run();
  await clock.advance(10_000);
  assert.equal(statuses.last('t1')?.state, 'running');
  assert.equal(engine.containers.length, 1);
});

test('task: a container that the engine cannot remove is retried with backoff until it succeeds', async () => {
  const { clock, engine, run } = setUp();
  const runner = run();
  await clock.advance(0);
  const remove = engine.removeContainer.bind(engine);
  let tries = 0;
  engine.removeContainer = () => {
    tries++;
    const detail = 'unable to remove filesystem: device or resource busy';
    return Promise.reject(swarmError('ENGINE_REFUSED', { action: 'removing container failed', detail }));
  };
  void runner.remove();
  await clock.advance(60_000);
  assert.ok(tries > 50 && tries < 130, `${tries} tries in a minute, with pauses of up to a second`);
  engine.removeContainer = remove;
  await clock.advance(1_000);
  assert.deepEqual(engine.containers, []);
});

test('task: with a health check, it runs once it is healthy, and is stopped and fails once it is unhealthy', async () => {
  const { clock, engine, statuses, run } = setUp({ app: { hasHealthcheck: true } });
  const runner = run();
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'starting');
  const { id } = engine.ofTask('t1');
  engine.setHealth(id, 'healthy');
  runner.refresh();
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'running');
  engine.setHealth(id, 'unhealthy');
  runner.refresh();
  await clock.advance(0);
  assert.equal(engine.ofTask('t1').state, 'exited');
  assert.equal(statuses.last('t1')?.err, 'task: non-zero exit (143): dockerexec: unhealthy container');
  assert.equal(statuses.last('t1')?.reason_code, 'unhealthy');
});

test('task: if it must stop while its health is being inspected, it ends as stopped, not as failed', async () => {
  const { clock, engine, statuses, run } = setUp({ app: { hasHealthcheck: true } });
  const runner = run();
  await clock.advance(0);
  engine.setHealth(engine.ofTask('t1').id, 'unhealthy');
  engine.latency.inspect = 100;
  runner.refresh();
  await clock.advance(50);
  runner.update(shutdown);
  await clock.advance(1000);
  assert.deepEqual([statuses.last('t1')?.state, statuses.last('t1')?.err], ['shutdown', '']);
});

test('task: a shutdown allows the grace period, then kills; the container stays until the task is removed', async () => {
  const { clock, engine, statuses, run } = setUp({ app: { ignoresStop: true } });
  const spec = { container_spec: { image: 'app', stop_grace_period: 3e9 } };
  const runner = run({ spec });
  await clock.advance(0);
  runner.update(assignedTask('t1', { desired_state: 'shutdown', spec }));
  await clock.advance(2999);
  assert.equal(statuses.last('t1')?.state, 'running');
  await clock.advance(1);
  assert.equal(statuses.last('t1')?.state, 'shutdown');
  assert.equal(engine.ofTask('t1').exitCode, 137);
  let removed = false;
  void runner.remove().then(() => (removed = true));
  await clock.advance(0);
  assert.deepEqual([removed, engine.containers.length], [true, 0]);
});

test('task: a longer grace period in the stop order replaces that of the container', async () => {
  const { clock, engine, statuses, run } = setUp({ app: { ignoresStop: true } });
  const spec = { container_spec: { image: 'app', stop_grace_period: 3e9 } };
  const runner = run({ spec });
  await clock.advance(0);
  runner.update(assignedTask('t1', { desired_state: 'shutdown', spec, stop_grace_period: 8e9 }));
  await clock.advance(7999);
  assert.equal(statuses.last('t1')?.state, 'running');
  await clock.advance(1);
  assert.equal(engine.ofTask('t1').exitCode, 137);
});

test('task: if someone else removes the container, the status has the exit code from the event', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run();
  await clock.advance(0);
  engine.destroy(engine.ofTask('t1').id);
  runner.refresh(137);
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.err, 'task: non-zero exit (137)');
});

test('task: when halted, it neither reports nor changes the container', async () => {
  const { clock, engine, statuses, run } = setUp();
  const runner = run();
  await clock.advance(0);
  void runner.halt();
  runner.update(shutdown);
  await clock.advance(1000);
  assert.equal(statuses.last('t1')?.state, 'running');
  assert.equal(engine.ofTask('t1').state, 'running');
});

test('task: `containerId` waits until there is a container, or until there can be none', async () => {
  const { clock, engine, run } = setUp({});
  engine.latency.create = 100;
  const runner = run();
  let answer: unknown = 'waiting';
  void runner.waitForContainerId(new AbortController().signal).then((id) => (answer = id));
  await clock.advance(50);
  assert.equal(answer, 'waiting');
  await clock.advance(100);
  assert.equal(answer, undefined);
});

test('task: a task that is cancelled while it waits for others to start does not start afterwards', async () => {
  const { clock, engine, statuses, run } = setUp();
  engine.latency.start = 1_000;
  const runners = ['a', 'b', 'c', 'd', 'e'].map((id) => run({ id })); // one more than may start at the same time
  await clock.advance(500);
  runners[4]?.update(assignedTask('e', { desired_state: 'shutdown' }));
  await clock.advance(5_000);
  assert.deepEqual([statuses.last('d')?.state, statuses.last('e')?.state], ['running', 'shutdown']);
  assert.equal(engine.calls.filter((call) => call === 'start').length, 4);
});

test('task: adopts the container of an earlier call whose answer was lost', async () => {
  const { clock, engine, statuses, run } = setUp();
  const { name, Labels } = buildContainerConfig(assignedTask('t1'), {
    nodeId: 'n1',
    files: [],
    selinux: false,
    apiVersion: '1.41',
    cpus: 2,
  });
  await engine.createContainer({ Image: 'app', name, Labels });
  run();
  await clock.advance(0);
  assert.deepEqual(statuses.states('t1'), TO_RUNNING);
  assert.equal(engine.containers.length, 1);
});

test('task: waits while the engine is still creating the container for an earlier call', async () => {
  const detail = 'Conflict. The container name "/web.1.t1" is already in use by container "c1".';
  const conflict = swarmError('ENGINE_REFUSED', { action: 'creating container failed', detail });
  const { clock, engine, statuses, run } = setUp();
  for (let i = 0; i < 3; i++) engine.failNext('create', conflict); // the name is reserved, but no container has it yet
  run();
  await clock.advance(5_000);
  assert.deepEqual(statuses.states('t1'), TO_RUNNING);

  const stuck = setUp();
  stuck.engine.createContainer = () => Promise.reject(conflict);
  stuck.run();
  await stuck.clock.advance(limits.engine_act_ms + 2_000);
  const { state, err } = stuck.statuses.last('t1') ?? {};
  assert.equal(state, 'rejected');
  assert.match(err ?? '', /has not finished an earlier request for this container/);
});

test('task: a look at its volumes that fails reports none, and one that hangs does not hide its end', async (t) => {
  const { clock, engine, preparer, statuses, run } = setUp();
  const nas = [{ name: 'nas', source: 'nas', hasDriver: true, creator: '' }];
  const refusal = swarmError('ENGINE_REFUSED', { action: 'GET', detail: 'busy' });
  let answer = (): Promise<typeof nas> => Promise.reject(refusal);
  t.mock.method(preparer, 'inspectVolumes', () => answer());
  const [first, second] = [run(), run({ id: 't2' })];
  await clock.advance(0);
  assert.deepEqual([statuses.last('t1')?.state, statuses.last('t1')?.driver_volumes], ['running', []]);

  answer = () => sleep(clock, 100).then(() => nas);
  first.refresh();
  await clock.advance(100);
  assert.deepEqual(statuses.last('t1')?.driver_volumes, ['nas']);

  answer = () => new Promise(() => undefined);
  engine.exit(engine.ofTask('t2').id, 3);
  second.refresh();
  await clock.advance(0);
  assert.equal(statuses.last('t2')?.state, 'failed');
});
