/** Updates that fail: which tasks they may stop, what they report, and which version they return to. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FAILURE_FREE_MS } from '../../../model/service/monitor.js';
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { makeService } from '../../../proto/objects.js';
import { buildStatusAfterFailedPull } from '../../rules/tasks/track-record.js';
import { World } from '../../testing/orchestrator.js';
import { live, decideAll, failsOn, images, prepare, runningOf, setImage, state, world } from '../../testing/update.js';

test('a version that ends soon after its start stops no second batch', async () => {
  for (const order of ['stop_first', 'start_first'] as const) {
    const w = await world(4, { parallelism: 1, order });
    await setImage(w, 'v2');
    await live(w, 'v2');
    assert.equal(state(w), 'paused');
    assert.equal(runningOf(w, 'v1'), order === 'stop_first' ? 3 : 4, order);
  }
});

test('once a task has passed its trial, the others follow at the update’s own pace', async () => {
  const w = await world(4, { parallelism: 1 });
  const before = w.clock.now();
  await setImage(w, 'v2');
  await w.settle();
  assert.equal(
    w.clock.now() - before,
    10_000 + 3 * limits.prepared_batch_margin_ms,
    'one trial, and the last ones are watched',
  );
});

test('a paused update that is continued begins with the failed slots, and judges the version again', async () => {
  const w = await world(2, { parallelism: 1 });
  await setImage(w, 'v2');
  await live(w, 'v2');
  for (const change of [{}, { labels: { a: 'b' } }]) {
    assert.equal(state(w), 'paused');
    await w.setService('web', change);
    assert.equal(state(w), 'updating');
    await live(w, 'v2');
    assert.equal(runningOf(w, 'v1'), 1, 'the task that works is left alone');
  }
  assert.match(w.service('web').update_status?.message ?? '', /^update paused due to failure/);
  await w.setService('web', {});
  await w.settle();
  assert.equal(runningOf(w, 'v2'), 2, 'repaired meanwhile');
  assert.equal(state(w), 'completed');
});

test('a paused update of a service without anything left to replace judges the version again', async () => {
  const w = await world(1);
  await setImage(w, 'v2');
  await live(w, 'v2');
  await w.setService('web', {});
  await live(w, 'v2', 8);
  assert.equal(state(w), 'paused');
});

test('an update is judged and rolled back even if the service is scaled or gets a label in the middle of it', async () => {
  const changes = [
    { mode: { replicated: { replicas: 1 } } },
    { mode: { replicated: { replicas: 3 } } },
    { labels: { team: 'shop' } },
  ];
  for (const change of changes) {
    const w = await world(2, { parallelism: 0, failure_action: 'rollback' });
    await w.clock.advance(20_000);
    failsOn(w, 'v2');
    await setImage(w, 'v2');
    await prepare(w);
    await w.setService('web', change);
    await live(w, '', 40);
    assert.equal(state(w), 'rollback_completed');
    const { spec } = w.service('web');
    assert.deepEqual(spec, { ...spec, ...change });
    assert.equal(runningOf(w, 'v1'), spec.mode.replicated?.replicas);
  }
});

test('a rollback is reported even if the service is scaled or gets a label in the middle of it', async () => {
  for (const change of [{ mode: { replicated: { replicas: 3 } } }, { labels: { team: 'shop' } }]) {
    const w = await world(2, { parallelism: 1, failure_action: 'rollback' });
    await w.clock.advance(20_000);
    failsOn(w, 'v2');
    await setImage(w, 'v2');
    while (state(w) !== 'rollback_started') {
      await decideAll(w);
      await w.work();
      await w.clock.advance(500);
    }
    await w.setService('web', change);
    assert.equal(state(w), 'rollback_started');
    await live(w, '', 40);
    assert.equal(state(w), 'rollback_completed');
    assert.deepEqual(new Set(images(w)), new Set(['v1']));
    assert.deepEqual(w.service('web').spec, { ...w.service('web').spec, ...change });
  }
});

test('after a rollback, the status of automatic updates names the failed image', async () => {
  const w = await world(2, { parallelism: 0, failure_action: 'rollback' });
  await w.clock.advance(20_000);
  const noted = { schedule: '@daily', settled: '2026-01-01T00:00:00Z', image: '', problem: '', retry_at: '' };
  await w.write({ action: 'update', kind: 'service', object: { ...w.service('web'), auto_update_status: noted } });
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  const versions_before_scaling = [{ spec_version: 1, replicas: 1 }];
  await w.write({ action: 'update', kind: 'service', object: { ...w.service('web'), versions_before_scaling } });
  await live(w, '', 40);
  assert.equal(state(w), 'rollback_completed');
  assert.deepEqual(w.service('web').auto_update_status, { ...noted, image: 'v2' });
  assert.deepEqual(w.service('web').versions_before_scaling, [], 'who has read it before would take the image back');
});

test('an image that no node could pull is soon chosen again', async () => {
  const w = await world(2, { parallelism: 0, failure_action: 'rollback' });
  await w.clock.advance(20_000);
  const settled = formatRfc3339(w.clock.now());
  const noted = { schedule: '@daily', settled, image: 'v2', problem: '', retry_at: '' };
  await w.write({ action: 'update', kind: 'service', object: { ...w.service('web'), auto_update_status: noted } });
  w.rejects = (task) => task.spec.container_spec.image === 'v2';
  await setImage(w, 'v2');
  await live(w, '', 40);
  assert.equal(state(w), 'rollback_completed');
  const { image, problem, retry_at = '' } = w.service('web').auto_update_status ?? {};
  assert.deepEqual([image, problem], ['', 'the newest image could not be pulled']);
  const pause = parseTime(retry_at) - parseTime(w.service('web').update_status?.started_at ?? '');
  assert.equal(pause, 60_000);
});

test('an image that no node could pull because of too many requests waits for the next scheduled time', () => {
  const now = parseTime('2026-12-22T04:00:00Z');
  const service = makeService({
    auto_update_status: { schedule: '0 4 * * *', settled: formatRfc3339(now), image: 'v2' },
  });
  const {
    image,
    problem = '',
    retry_at,
  } = buildStatusAfterFailedPull(service, 'toomanyrequests: slow down', now) ?? {};
  assert.deepEqual([image, retry_at], ['', '']);
  assert.match(problem, /too many requests/);
});

test('the settings of an update under way, and its failure action, can still be changed', async () => {
  const w = await world(2, { parallelism: 1, failure_action: 'pause' });
  await w.clock.advance(20_000);
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await prepare(w);
  await w.setService('web', { update_config: { parallelism: 0, failure_action: 'rollback' } });
  await live(w, '', 40);
  assert.equal(state(w), 'rollback_completed');
  assert.equal(runningOf(w, 'v1'), 2);
});

test('a rollback returns to the last version that ran well', async () => {
  for (const byHand of [false, true]) {
    const w = await world(3, { parallelism: 1 });
    const failure_action = byHand ? 'pause' : 'rollback';
    w.fails = (task) => task.spec.container_spec.image !== 'v1';
    await setImage(w, 'v2');
    await live(w, '', 20);
    assert.equal(state(w), 'paused');
    await w.setService('web', {
      task_template: { container_spec: { image: 'v3' } },
      update_config: { parallelism: 1, failure_action },
    });
    assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v1');
    let least = 3;
    w.afterDecision = () => (least = Math.min(least, runningOf(w, 'v1')));
    await live(w, '', 20);
    if (byHand) {
      assert.equal(state(w), 'paused');
      await w.rollBack('web');
    }
    await w.settle();
    assert.deepEqual(images(w), ['v1', 'v1', 'v1']);
    assert.equal(state(w), 'rollback_completed');
    assert.equal(least, 2, 'no task that works was stopped for it');
    assert.equal(w.service('web').previous_spec, null, 'nobody comes back to what has failed');
  }
});

test('a version whose update completed, although all its tasks failed, is not returned to', async () => {
  const w = await world(2, { parallelism: 1, failure_action: 'continue' });
  w.fails = (task) => task.spec.container_spec.image === 'v2';
  await setImage(w, 'v2');
  await live(w, '', 40);
  assert.equal(state(w), 'completed');
  assert.equal(w.service('web').update_status?.message, 'update completed, but 2 of 2 tasks failed');
  for (const task of w.store.view.tasks.byService('web'))
    // as with a task history of 0
    if (task.desired_state === 'shutdown') await w.write({ action: 'remove', kind: 'task', object: task });
  await setImage(w, 'v3');
  assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v1');
});

test('a version that never ran, because it was soon replaced or had no tasks, is not returned to', async () => {
  const previous = (w: World): string | undefined => w.service('web').previous_spec?.task_template.container_spec.image;
  const w = await world(2);
  await setImage(w, 'v2');
  await setImage(w, 'v3');
  assert.equal(previous(w), 'v1');
  await w.settle();
  await w.setService('web', { mode: { replicated: { replicas: 0 } } });
  await w.settle();
  await setImage(w, 'v4');
  failsOn(w, 'v4');
  await w.setService('web', { mode: { replicated: { replicas: 2 } } });
  await live(w, '', 20);
  await setImage(w, 'v5');
  assert.equal(previous(w), 'v3');
});

test('a version whose port now belongs to another service is not returned to, and both services continue', async () => {
  const w = await world(2);
  await w.addNetwork('ingress');
  const endpoint_spec = { ports: [{ target_port: 80, published_port: 80 }] };
  await w.setService('web', { endpoint_spec });
  await w.settle();
  w.fails = (task) => task.service_id === 'web' && task.spec.container_spec.image !== 'v1';
  await w.setService('web', { task_template: { container_spec: { image: 'v2' } }, endpoint_spec: null });
  await live(w, '', 20);
  assert.equal(state(w), 'paused');
  await w.addService('proxy', { endpoint_spec });
  const update_config = { parallelism: 1, failure_action: 'rollback' } as const;
  await w.setService('web', { task_template: { container_spec: { image: 'v3' } }, update_config });
  await w.decide();
  await w.setService('proxy', { mode: { replicated: { replicas: 2 } } });
  await live(w, '', 20);
  assert.equal(state(w), 'paused');
  assert.match(w.service('web').update_status?.message ?? '', /; the version before has failed too$/);
  assert.equal(w.wanted('proxy').filter(({ status }) => status.state === 'running').length, 2);
});

test('a port that another service got before the update of its first service began is not claimed again', async () => {
  for (const depends_on of [[], [{ service: 'proxy' }]]) {
    const w = await world(2, { parallelism: 1, failure_action: 'rollback' });
    await w.addNetwork('ingress');
    const endpoint_spec = { ports: [{ target_port: 80, published_port: 80 }] };
    await w.setService('web', { endpoint_spec });
    await w.settle();
    w.fails = (task) => task.service_id === 'web' && task.spec.container_spec.image !== 'v1';
    await w.setService('web', {
      task_template: { container_spec: { image: 'v2' } },
      endpoint_spec: null,
      depends_on,
    });
    await w.addService('proxy', { endpoint_spec });
    await live(w, '', 20);
    assert.equal(state(w), 'paused');
    assert.equal(w.wanted('proxy').filter(({ status }) => status.state === 'running').length, 1);
    for (const task of w.wanted('web')) await w.report(task, 'failed');
    await live(w, '', 20);
    assert.deepEqual(images(w), ['v1', 'v1'], 'what is lost meanwhile comes back as it was');
    assert.equal(runningOf(w, 'v1'), 2);
  }
});

test('a version whose update was paused, and that runs well since, can be returned to', async () => {
  const w = await world(1);
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await live(w, '', 8);
  assert.equal(state(w), 'paused');
  w.fails = () => false;
  await live(w, '', 40);
  assert.deepEqual([state(w), runningOf(w, 'v2')], ['paused', 1]);
  await setImage(w, 'v3');
  assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v2');
});

test('a paused update completes once its tasks have recovered, unless it has slots left', async () => {
  for (const [replicas, expected] of [
    [1, 'completed'],
    [2, 'paused'],
  ] as const) {
    const w = await world(replicas);
    failsOn(w, 'v2');
    await setImage(w, 'v2');
    await live(w, '', 8);
    assert.equal(state(w), 'paused');
    w.fails = () => false;
    await w.settle();
    await w.clock.advance(FAILURE_FREE_MS);
    assert.equal(state(w), expected);
  }
});

test('a good version can still be returned to after a later crash loop', async () => {
  const w = await world(1, { parallelism: 1 });
  await setImage(w, 'v2');
  await w.settle();
  await w.clock.advance(3_600_000);
  w.fails = () => true;
  await w.report(w.wanted('web')[0]!, 'failed');
  await live(w, '', 300);
  assert.ok(w.wanted('web')[0]!.crashes > 5);
  await setImage(w, 'v3');
  assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v2');
});

test('a version that cannot be prepared stops no task, and a paused update stays paused', async () => {
  for (const mode of [{ replicated: { replicas: 3 } }, { global: {} }]) {
    for (const order of ['stop_first', 'start_first'] as const) {
      const w = new World();
      for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
      const task_template = { container_spec: { image: 'v1' } };
      await w.addService('web', { mode, task_template, update_config: { parallelism: 0, order } });
      await w.settle();
      w.rejects = (task) => task.spec.container_spec.image === 'typo';
      w.afterDecision = () => assert.ok(runningOf(w, 'v1') === 3 || !w.rejects(w.tasks('web').at(-1)!));
      await setImage(w, 'typo');
      await live(w, 'typo', 80);
      assert.equal(state(w), 'paused');
      assert.equal(runningOf(w, 'v1'), 3);
      w.afterDecision = () => undefined;
      await w.report(w.wanted('web')[0]!, 'failed');
      await w.setNode('n2', { status: { state: 'down' } });
      await live(w, 'typo', 20);
      await w.setNode('n2', { status: { state: 'ready' } });
      await w.settle();
      assert.equal(runningOf(w, 'v1'), 3, 'what is lost meanwhile comes back as it was');
      w.rejects = () => false; // a user pushes the image
      await w.settle();
      assert.equal(runningOf(w, 'v1'), 3);
      await w.setService('web', {});
      await w.settle();
      assert.equal(runningOf(w, 'typo'), 3);
    }
  }
});

test('a paused update restores a lost task in any version that served, also in one that an update had left behind', async () => {
  const w = await world(2);
  await setImage(w, 'v2');
  while (runningOf(w, 'v2') === 0) {
    await decideAll(w);
    await w.work();
  }
  await w.clock.advance(1_000);
  failsOn(w, 'v3');
  await setImage(w, 'v3');
  await live(w, '', 20);
  assert.deepEqual([state(w), images(w)], ['paused', ['v1', 'v2']]);
  for (const task of w.wanted('web')) await w.report(task, 'failed');
  await live(w, '', 20);
  assert.deepEqual(images(w), ['v1', 'v2']);
});

test('a paused update restores a task that had failed once and waited for its restart, however few tasks are kept', async () => {
  const w = await world(1);
  await w.clock.advance(20_000);
  const [first] = w.tasks('web');
  await w.report(first!, 'failed');
  await decideAll(w);
  await w.write({ action: 'remove', kind: 'task', object: w.store.view.tasks.get(first!.id)! }); // the history limit is 1
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await live(w, '', 40);
  assert.equal(state(w), 'paused');
  assert.equal(runningOf(w, 'v1'), 1);
});

test('stop first: if no node can take the new version, the old one keeps running', async () => {
  const w = await world(3, { parallelism: 1 });
  w.fitsNode = (task) => task.spec.container_spec.image !== 'v2';
  await setImage(w, 'v2');
  await live(w, 'v2', 20);
  assert.equal(runningOf(w, 'v1'), 3);
  await setImage(w, 'v1');
  await w.settle();
  assert.equal(w.wanted('web').length, 3);
});

test('stop first: an old task stops for a successor that lacks only its addresses', async () => {
  const w = new World();
  await w.addNode('n1');
  await w.addNetwork('net', 29);
  const networks = [{ target: 'net' }];
  const replicas = 4; // the number of available addresses
  const template = (image: string) => ({ task_template: { container_spec: { image }, networks } });
  await w.addService('web', { mode: { replicated: { replicas } }, ...template('v1') });
  await w.settle();
  assert.equal(runningOf(w, 'v1'), replicas);
  w.afterDecision = () => assert.ok(runningOf(w, 'v1') + runningOf(w, 'v2') >= replicas - 1);
  await w.setService('web', template('v2'));
  await w.settle();
  assert.equal(runningOf(w, 'v2'), replicas);
});

test('a version that runs is not rolled back to one that never did', async () => {
  const w = new World();
  await w.addNode('n1');
  w.fails = (task) => task.spec.container_spec.image === 'typo' || task.slot === 3;
  const replicated = { replicas: 3 };
  const update_config = { parallelism: 1, failure_action: 'rollback' } as const;
  await w.addService('web', {
    mode: { replicated },
    task_template: { container_spec: { image: 'typo' } },
    update_config,
  });
  await live(w, '', 8);
  await setImage(w, 'v1');
  await live(w, '', 80);
  assert.equal(runningOf(w, 'v1'), 2);
  assert.equal(state(w), 'paused');
  assert.match(w.service('web').update_status?.message ?? '', /; the version before has failed too$/);
});

test('a longer grace period also applies to the tasks that the update stops', async () => {
  const w = await world(1);
  const seconds = async (grace: number): Promise<number | undefined> => {
    await w.setService('web', { task_template: { container_spec: { image: 'v1', stop_grace_period: grace * 1e9 } } });
    await prepare(w);
    const given = w.tasks('web').at(-2)?.stop_grace_period;
    await w.settle();
    return given && given / 1e9;
  };
  assert.deepEqual([await seconds(60), await seconds(5), await seconds(10)], [60, undefined, 10]);
});
