// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { UpdateServiceRequest } from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { makeSecret } from '../../../proto/objects.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { planPromotion } from '../requests/promotion.js';
import { getRegistryLogin } from './stack.js';

const ATOMIC = { rollback_on_failure: true };
const replicas = (count: number): ServiceSpecInput => ({ mode: { replicated: { replicas: count } } });
const JOB = { mode: { replicated_job: {} }, task_template: { restart_policy: { condition: 'none' } } } as const;
const MIGRATED: ServiceSpecInput = {
  depends_on: [{ service: 'migrate', condition: 'completed' }],
};
const port = (published_port: number): ServiceSpecInput => ({
  endpoint_spec: { ports: [{ published_port, target_port: 80 }] },
});
const login = (registry_auth: string): ServiceSpecInput => ({
  task_template: { container_spec: { pull_options: { registry_auth } } },
});
const lastMessage = (world: DeployWorld): string => world.revisions.findLast(({ message }) => message)?.message ?? '';

test('the leader stores all services of a deploy in one transaction, and ends it when they run', async () => {
  const world = await DeployWorld.start();
  await world.stacks.deploy(world.request([shop('db', 'db:1'), shop('web', 'web:1', replicas(2))]), 'ann');
  await world.finish();
  assert.deepEqual([world.history, world.serving], [['1 deployed succeeded'], ['db:1', 'web:1', 'web:1']]);
  assert.equal(world.named('db').spec_version.index, world.named('web').spec_version.index);
  const [made] = world.store.view.serviceRevisions.byService(world.named('web').id);
  assert.deepEqual([made?.author, made?.stack_revision], ['ann', 1]);
});

test('a stack with more services than one transaction takes is stored in several', async () => {
  const world = await DeployWorld.start();
  await world.deploy(Array.from({ length: 120 }, (_, i) => shop(`s${i}`, 'a:1', replicas(0))));
  assert.deepEqual([world.history, world.images.length], [['1 deployed succeeded'], 120]);
});

test('a rollback removes added services, brings back pruned ones, keeps replicas, and runs no old migration', async () => {
  const world = await DeployWorld.start();
  const first = [shop('migrate', 'migrate:1', JOB), shop('web', 'web:1', MIGRATED), shop('old', 'old:1')];
  await world.deploy(first);
  await world.setService(world.named('old').id, replicas(3));
  const second = [
    shop('migrate', 'migrate:2', JOB),
    shop('new', 'new:1'),
    shop('web', 'web:bad', { ...MIGRATED, ...replicas(2) }),
  ];
  await world.deploy(second, { ...ATOMIC, remove_services: ['old'] });
  assert.deepEqual(world.history, ['1 deployed succeeded', '2 deployed failed', '3 rolled_back to 1 succeeded']);
  assert.match(lastMessage(world), /^service web: update paused due to failure/);
  assert.deepEqual(world.images, ['migrate:1', 'old:1', 'web:1']);
  assert.deepEqual(world.serving, ['old:1', 'old:1', 'old:1', 'web:1', 'web:1']);
  const runs = world.tasks(world.named('migrate').id).map(({ spec }) => spec.container_spec.image);
  assert.deepEqual(runs, ['migrate:1', 'migrate:2']);
});

test('the stack ends wholly old or wholly new, at whichever moment the leader changes', async () => {
  for (const [tag, expected] of [
    ['bad', ['db:1', 'old:1', 'web:1']],
    ['2', ['db:2', 'web:2']],
  ] as const) {
    for (let ticks = 0, wasInTime = true; wasInTime; ticks += 4) {
      const world = await DeployWorld.start();
      await world.deploy([shop('db', 'db:1'), shop('old', 'old:1'), shop('web', 'web:1')]);
      await world.stopLeader();
      await world.begin([shop('db', 'db:2'), shop('web', `web:${tag}`)], { ...ATOMIC, remove_services: ['old'] });
      if (ticks > 0) await world.changeLeader();
      for (let i = 0; i < ticks; i++) await world.tick();
      wasInTime = world.revisions.some(isRevisionInProgress);
      await world.changeLeader();
      await world.finish();
      assert.deepEqual([world.images, world.serving], [expected, expected], `${tag} after ${ticks}`);
    }
  }
});

test('a first deploy that fails ends with no services, and its history stays for a while', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:bad')], ATOMIC);
  await world.pass(30_000);
  assert.deepEqual([world.history, world.images], [['1 deployed failed', '2 rolled_back to 0 succeeded'], []]);
  assert.match(lastMessage(world), /^service web: a task fails at every start/);
  await world.pass(40_000);
  assert.deepEqual(world.history, []);
});

test('a failed migration takes the stack back before a new task has started, and may be tried again', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('migrate', 'migrate:1', JOB), shop('web', 'web:1', MIGRATED)]);
  const second = [shop('migrate', 'migrate:bad', JOB), shop('web', 'web:2', MIGRATED)];
  await world.deploy(second, ATOMIC);
  assert.match(lastMessage(world), /^service migrate: a task failed and will not restart/);
  assert.deepEqual([world.images, world.tasks(world.named('web').id).length], [['migrate:1', 'web:1'], 1]);
  world.fails = () => false;
  await world.deploy(second, ATOMIC);
  assert.deepEqual([world.history.at(-1), world.serving], ['4 deployed succeeded', ['web:2']]);
});

test('the tasks of an earlier attempt do not fail the next one', async () => {
  const world = await DeployWorld.start();
  const web = (tag: string) => shop('web', `web:${tag}`, { task_template: JOB.task_template });
  await world.deploy([web('1')]);
  await world.deploy([web('bad')], ATOMIC);
  world.fails = () => false;
  await world.begin([web('bad')], ATOMIC);
  await world.clock.advance(1_000); // the orchestrator is busy
  await world.finish();
  assert.equal(world.history.at(-1), '4 deployed succeeded');
});

test('a rollback that fails is not rolled back', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  world.fails = () => true;
  await world.deploy([shop('web', 'web:2')], ATOMIC);
  await world.pass(60_000);
  assert.deepEqual(world.history, ['1 deployed succeeded', '2 deployed failed', '3 rolled_back to 1 failed']);
  assert.deepEqual(world.images, ['web:1']);
});

test('a rollback that lacks a secret says so, and changes nothing', async () => {
  const world = await DeployWorld.start();
  await world.write({ action: 'create', kind: 'secret', object: makeSecret({ id: 's1', spec: { name: 'key' } }) });
  const secrets = [{ secret_id: 's1', secret_name: 'key', file: { name: 'key' } }];
  await world.deploy([shop('old', 'old:1', { task_template: { container_spec: { secrets } } }), shop('web', 'web:1')]);
  await world.begin([shop('web', 'web:bad')], { ...ATOMIC, remove_services: ['old'] });
  await world.tick();
  await world.write({ action: 'remove', kind: 'secret', object: world.store.view.secrets.get('s1')! });
  await world.finish();
  assert.deepEqual([world.history.at(-1), world.images], ['3 rolled_back to 1 failed', ['web:bad']]);
  assert.match(lastMessage(world), /^service old: .*secret not found: key/);
});

test('a service that rolls itself back fails the deploy, and takes the stack with it if that was asked', async () => {
  for (const rollback_on_failure of [false, true]) {
    const world = await DeployWorld.start();
    const careful = { update_config: { failure_action: 'rollback' } } as const;
    await world.deploy([shop('db', 'db:1'), shop('web', 'web:1', careful)]);
    await world.deploy([shop('db', 'db:2'), shop('web', 'web:bad', careful)], { rollback_on_failure });
    assert.match(world.revisions[1]?.message ?? '', /^service web: it was rolled back/);
    assert.deepEqual(world.serving, [rollback_on_failure ? 'db:1' : 'db:2', 'web:1']);
  }
});

test('a service that rolls back to a version which requires a pruned service takes the stack with it', async () => {
  for (const required of [true, false]) {
    const world = await DeployWorld.start();
    const needing = (service: string): ServiceSpecInput => ({
      update_config: { failure_action: 'rollback' },
      depends_on: [{ service, condition: 'started', required }],
    });
    await world.deploy([shop('db', 'db:1', login('key')), shop('web', 'web:1', needing('db'))]);
    await world.deploy([shop('pg', 'db:2'), shop('web', 'web:bad', needing('pg'))], { remove_services: ['db'] });
    assert.deepEqual(world.history.slice(1), [
      '2 deployed failed',
      ...(required ? ['3 rolled_back to 1 succeeded'] : []),
    ]);
    assert.deepEqual(world.serving, [required ? 'db:1' : 'db:2', 'web:1']);
    if (required) assert.equal(getRegistryLogin(world.named('db').spec), 'key');
  }
});

test('a rollback keeps a required service that an earlier failed deploy has added', async () => {
  const world = await DeployWorld.start();
  const web = (image: string) => shop('web', image, { depends_on: [{ service: 'db', required: true }] });
  await world.deploy([shop('db', 'db:1'), web('web:1')]);
  await world.deploy([web('web:1')], { remove_services: ['db'] });
  await world.deploy([shop('db', 'db:1'), shop('cache', 'cache:1'), web('web:bad')]);
  await world.deploy([shop('db', 'db:1'), shop('cache', 'cache:1'), web('web2:bad')], ATOMIC);
  assert.equal(world.history.at(-1), '5 rolled_back to 2 succeeded');
  assert.deepEqual(world.serving, ['db:1', 'web:1']);
});

test('a deploy during a rollback takes over, and the rollback of a service that it leaves alone is no failure', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:1')]);
  await world.begin([shop('db', 'db:2'), shop('web', 'web:bad')], ATOMIC);
  await world.until(() => world.history[2] === '3 rolled_back to 1 converging');
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:3')], ATOMIC);
  assert.deepEqual(world.history.slice(2), ['3 rolled_back to 1 superseded', '4 deployed succeeded']);
  assert.deepEqual(world.serving, ['db:1', 'web:3']);
});

test('a version that crashes 20 s after each start fails, with many replicas and with delays', async () => {
  for (const update_config of [{ parallelism: 1 }, { parallelism: 1, delay: 45e9 }]) {
    const world = await DeployWorld.start();
    await world.deploy([shop('web', 'web:1', { ...replicas(8), update_config })]);
    await world.deploy([shop('web', 'web:late', { ...replicas(8), update_config })]);
    assert.equal(world.history[1], '2 deployed failed');
    assert.match(lastMessage(world), /^service web: a task fails again and again, last 2\ds after its start/);
  }
});

test('a new service is watched for as long as its monitor says', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:late', { update_config: { monitor: 30e9 } })]);
  assert.deepEqual(world.history, ['1 deployed failed']);
});

test('a job with a schedule neither fails a deploy nor makes it wait', async () => {
  const world = await DeployWorld.start();
  const jobs = [
    shop('fails', 'a:bad', { ...JOB, schedule: '* * * * *' }),
    shop('hangs', 'b:1', { ...JOB, schedule: '* * * * *' }),
  ];
  world.completes = () => false;
  await world.deploy([...jobs, shop('web', 'web:1')]);
  await world.until(() => world.serving.includes('b:1'));
  await world.deploy([...jobs, shop('web', 'web:2')], ATOMIC);
  assert.deepEqual(world.history, ['1 deployed succeeded', '2 deployed succeeded']);
});

test('the timeout holds across a change of leader', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await world.begin([shop('web', 'web:huge')], { ...ATOMIC, timeout: 60e9 });
  await world.pass(55_000);
  await world.changeLeader();
  assert.equal(world.history[1], '2 deployed converging');
  await world.pass(6_000);
  assert.equal(lastMessage(world), 'service web: it is not done after 1m0s (--timeout): no suitable node');
  await world.finish();
  assert.deepEqual(world.serving, ['web:1']);
});

test('without a timeout, only a deploy that would be rolled back must make progress', async () => {
  const world = await DeployWorld.start();
  await world.begin([shop('web', 'web:huge')]);
  await world.pass(2 * limits.deploy_progress_ms);
  assert.deepEqual(world.history, ['1 deployed converging']);
  await world.begin([shop('web', 'web:huge')], ATOMIC);
  await world.pass(limits.deploy_progress_ms + 10_000);
  assert.match(world.revisions[1]?.message ?? '', /^service web: it has made no progress for 10m0s: no suitable node/);
});

test('a delay between tasks is no lack of progress', async () => {
  const world = await DeployWorld.start();
  const slow = { ...replicas(2), update_config: { parallelism: 1, delay: 1200e9 } };
  await world.deploy([shop('web', 'web:1', slow)]);
  await world.begin([shop('web', 'web:2', slow)], ATOMIC);
  await world.until(() => !world.revisions.some(isRevisionInProgress), 10_000);
  assert.deepEqual(world.serving, ['web:2', 'web:2']);
});

test('canaries that wait for a promotion stop the clock, and their abort takes the stack back', async () => {
  for (const isPromoted of [true, false]) {
    const world = await DeployWorld.start();
    const web = (tag: string) => shop('web', `web:${tag}`, { ...replicas(2), canary: { tasks: 1 } });
    await world.deploy([shop('db', 'db:1'), web('1')]);
    await world.begin([shop('db', 'db:2'), web('2')], { ...ATOMIC, timeout: 60e9 });
    await world.pass(30_000);
    await world.pass(3_600_000);
    assert.equal(world.history[1], '2 deployed converging');
    const { id, version } = world.named('web');
    const moment = { view: world.store.view, now: world.clock.now() };
    if (isPromoted) await world.write(planPromotion(moment, { ref: id, version: version.index }));
    else await world.rollBack(id);
    await world.finish();
    assert.deepEqual(world.serving, isPromoted ? ['db:2', 'web:2', 'web:2'] : ['db:1', 'web:1', 'web:1']);
  }
});

test('a stopped service does not make a deploy wait or fail', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:1')]);
  await world.write({ action: 'update', kind: 'service', object: { ...world.named('db'), stopped: true } });
  await world.deploy([shop('db', 'db:2'), shop('web', 'web:2')], ATOMIC);
  assert.deepEqual([world.history[1], world.serving], ['2 deployed succeeded', ['web:2']]);
});

test('a change or a removal by hand ends a deploy without a rollback, and the history ends with the stack', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await world.begin([shop('web', 'web:huge')], ATOMIC);
  await world.pass(5_000);
  await world.setService(world.named('web').id, shop('web', 'web:fix'));
  await world.finish();
  assert.deepEqual(
    [world.history[1], lastMessage(world)],
    ['2 deployed superseded', 'service web was changed in another way'],
  );
  await world.begin([shop('web', 'web:huge')], ATOMIC);
  await world.pass(5_000);
  await world.removeService(world.named('web').id);
  await world.pass(1_000);
  assert.deepEqual([world.history, world.images], [[], []]);
});

test('a service takes over a port only when the update that gives it up cannot be rolled back', async () => {
  const world = await DeployWorld.start();
  const careful = { update_config: { failure_action: 'rollback' } } as const;
  await world.deploy([shop('a', 'a:1', { ...careful, ...port(80) })]);
  await world.deploy([shop('a', 'a:bad', careful), shop('b', 'b:1', port(80))]);
  assert.deepEqual([world.history[1], world.serving], ['2 deployed failed', ['a:1']]);
  await world.deploy([shop('a', 'a:2', careful), shop('b', 'b:1', port(80))]);
  assert.deepEqual([world.history[2], world.serving], ['3 deployed succeeded', ['a:2', 'b:1']]);
  await world.deploy([shop('b', 'b:bad'), shop('a', 'a:2', { ...careful, ...port(80) })], ATOMIC);
  assert.equal(world.history.at(-1), '5 rolled_back to 3 succeeded');
  assert.equal(world.named('b').spec.endpoint_spec?.ports[0]?.published_port, 80);
});

test('a service is removed after the tasks of its dependents have stopped, or after a limited time', async () => {
  const world = await DeployWorld.start();
  const needsDb: ServiceSpecInput = { depends_on: [{ service: 'db' }] };
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:1', needsDb), shop('other', 'other:1')]);
  world.stops = () => false;
  await world.begin([shop('other', 'other:1')], { remove_services: ['web', 'db'] });
  await world.pass(limits.stop_wait_ms);
  assert.deepEqual(world.images, ['db:1', 'other:1']);
  await world.pass(15_000);
  assert.deepEqual([world.images, world.history[1]], [['other:1'], '2 deployed succeeded']);
});

test('a rename needs the removal of the former service', async () => {
  const world = await DeployWorld.start();
  const data: ServiceSpecInput = {
    task_template: { container_spec: { mounts: [{ type: 'bind', source: '/srv/git', target: '/data' }] } },
  };
  await world.deploy([shop('git', 'gitea:1', data)]);
  const renamed = [shop('gitea', 'gitea:2', data)];
  await assert.rejects(world.begin(renamed), { code: 'VOLUME_HAS_SERVER', message: /deploy with --prune/ });
  await world.begin(renamed, { remove_services: ['git'] });
  await world.finish();
  assert.deepEqual(world.images, ['gitea:2']);
});

test('a pruned service returns with its login, which no answer shows and no ended revision keeps', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('old', 'old:1', login('OLD-LOGIN')), shop('web', 'web:1')]);
  const begun = await world.begin([shop('web', 'web:bad', login('NEW-LOGIN'))], {
    ...ATOMIC,
    remove_services: ['old'],
  });
  const shown = [begun, world.stacks.listRevisions({ stack: 'shop', with_services: true })];
  assert.doesNotMatch(JSON.stringify(shown), /LOGIN/);
  await world.finish();
  assert.deepEqual(
    [getRegistryLogin(world.named('old').spec), getRegistryLogin(world.named('web').spec)],
    ['OLD-LOGIN', 'NEW-LOGIN'],
  );
  assert.doesNotMatch(JSON.stringify(world.revisions), /LOGIN/);
});

test('the last good revision outlives any number of failed ones', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  for (let i = 0; i <= limits.revisions_kept; i++) await world.deploy([shop('web', `web${i}:bad`)]);
  await world.tick();
  assert.deepEqual(world.history.slice(0, 2), ['1 deployed succeeded', '3 deployed failed']);
  await world.deploy([shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual([world.history.at(-1), world.serving], ['14 rolled_back to 1 succeeded', ['web:1']]);
});

test('a deploy of a stopped stack is no state to return to, until it has run', async () => {
  const world = await DeployWorld.start();
  const setStopped = (stopped: boolean) =>
    world.write({ action: 'update', kind: 'service', object: { ...world.named('web'), stopped } });
  await world.deploy([shop('web', 'web:1')]);
  await setStopped(true);
  await world.deploy([shop('web', 'web:2')]);
  await world.deploy([shop('web', 'web:3')]);
  await setStopped(false);
  await world.pass(20_000);
  await world.deploy([shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual(world.history.slice(1), [
    '2 deployed untried',
    '3 deployed untried',
    '4 found succeeded',
    '5 deployed failed',
    '6 rolled_back to 4 succeeded',
  ]);
});

test('a return to a state from before the history does not skip a migration that had failed there', async () => {
  const world = await DeployWorld.start();
  const release = (tag: string) => [shop('migrate', `${tag}:bad`, JOB), shop('web', `${tag}:ok`, MIGRATED)];
  for (const spec of release('old')) await world.services.create({ spec });
  await world.pass(20_000);
  await world.deploy(release('new'), ATOMIC);
  assert.deepEqual([world.images, world.serving], [['old:bad', 'old:ok'], []]);
});

test('a version does not start if a service that it was deployed with has rolled back', async () => {
  const world = await DeployWorld.start();
  const api = (image: string) => shop('api', image, { update_config: { failure_action: 'rollback' } });
  const web = (image: string) => shop('web', image, { depends_on: [{ service: 'api', condition: 'healthy' }] });
  await world.deploy([api('api:1'), web('web:1')]);
  await world.deploy([api('api:bad'), web('web:2')]);
  await world.pass(60_000);
  assert.deepEqual(world.serving, ['api:1', 'web:1']);
  await world.deploy([api('api:1'), web('web:3')]);
  assert.deepEqual(world.serving, ['api:1', 'web:3']);
});

test('a pruned service that a rollback creates again still waits for a migration that was undone', async () => {
  for (const [second, expected] of [
    ['migrate:bad', []],
    ['migrate:2', ['worker:2']], // it has run, so it does not wait
  ] as const) {
    const world = await DeployWorld.start();
    const migrate = (image: string) => shop('migrate', image, JOB);
    const worker = shop('worker', 'worker:2', MIGRATED);
    // With this one, no deploy succeeds. So the rollback returns to the state that was made by hand.
    const stuck = shop('stuck', 'stuck:huge');
    await world.begin([migrate('migrate:1'), stuck]);
    await world.pass(5_000);
    await world.begin([migrate(second), worker, stuck]);
    await world.pass(30_000);
    const { id, version } = world.named('migrate');
    const undo = { ref: id, version: version.index, rollback: true, to_revision: 1 };
    await world.services.update(undo as UpdateServiceRequest);
    await world.pass(30_000);
    await world.deploy([migrate('other:bad')], { ...ATOMIC, remove_services: ['worker'] });
    assert.deepEqual([world.images, world.serving], [['migrate:1', 'stuck:huge', 'worker:2'], expected]);
    await world.deploy([migrate('migrate:3'), worker]);
    await world.pass(30_000);
    assert.deepEqual(world.serving, ['worker:2']);
  }
});

test('tasks that fail again and again count although each is deleted at once', async (t) => {
  const world = await DeployWorld.start();
  t.after(() => world.stopLeader());
  await world.begin([shop('web', 'app:late', { update_config: { monitor: 30e9 } })]);
  for (let seconds = 0; seconds < 200 && world.revisions.at(-1)?.state !== 'failed'; seconds++) {
    await world.tick(0);
    await world.decide();
    const failed = [...world.store.view.tasks.values()].filter(({ status }) => status.state === 'failed');
    for (const object of failed) await world.write({ action: 'remove', kind: 'task', object });
    await world.clock.advance(1_000);
  }
  assert.match(lastMessage(world), /^service web: a task fails again and again/);
});
