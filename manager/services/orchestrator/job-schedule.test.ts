import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Service } from '../../../proto/types.js';
import { World } from '../../testing/orchestrator.js';
import { ServiceApi } from '../requests/services.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const once = { mode: { replicated_job: { max_concurrent: 1, total_completions: 1 } } };

/** Decides and works until nothing changes, without advancing the clock. */
async function rest(w: World): Promise<void> {
  for (let moves = true; moves;) {
    const { changed } = await w.decide();
    moves = (await w.work()) || changed;
  }
}
async function world(spec: ServiceSpecInput): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.clock.advance(Date.parse('2026-12-22T00:30:00Z') - w.clock.now());
  await w.addService('job', { ...once, schedule: '0 * * * *', ...spec });
  await rest(w);
  return w;
}
const runs = (w: World): number => new Set(w.tasks('job').map((task) => task.job_iteration?.index)).size;
const status = (w: World): [string | undefined, string | undefined] => {
  const { settled, skipped } = w.service('job').schedule_status ?? {};
  return [settled, skipped];
};

test('schedule: a job runs when it is due, once each time, and not when it is created', async () => {
  const w = await world({});
  assert.equal(runs(w), 0);
  const { wakeAt = 0 } = await w.decide();
  assert.equal(wakeAt - w.clock.now(), 10 * MINUTE, 'the clock may be set meanwhile');
  for (const [i, time] of ['01:00', '02:00', '03:00'].entries()) {
    await w.clock.advance((i === 0 ? HOUR / 2 : HOUR) - 1);
    await rest(w);
    assert.equal(runs(w), i, 'too early');
    await w.clock.advance(1);
    await rest(w);
    await rest(w);
    assert.equal(runs(w), i + 1);
    assert.deepEqual(status(w), [`2026-12-22T${time}:00.000Z`, '']);
  }
  assertEvery(w.tasks('job'), (task) => task.status.state === 'complete');
});

test('schedule: a run that is not over prevents the next one, which does not run later', async () => {
  const w = await world({});
  await w.clock.advance(HOUR / 2);
  await w.decide();
  await w.decide();
  await w.clock.advance(HOUR);
  await w.decide();
  assert.deepEqual(status(w), ['2026-12-22T02:00:00.000Z', 'the run before it was not over']);
  await rest(w);
  assert.equal(runs(w), 1);
  await w.clock.advance(HOUR);
  await rest(w);
  assert.deepEqual([runs(w), status(w)[1]], [2, '']);
});

test('schedule: a run that is over gets no more tasks', async () => {
  const more = { mode: { replicated_job: { max_concurrent: 2, total_completions: 3 } } };
  const w = await world({});
  const everywhere = await world({ mode: { global_job: {} } });
  for (const each of [w, everywhere]) {
    await each.clock.advance(HOUR / 2);
    await rest(each);
  }
  await w.setService('job', more);
  await everywhere.addNode('n2');
  for (const each of [w, everywhere]) {
    await rest(each);
    assert.equal(each.tasks('job').length, 1);
    await each.clock.advance(HOUR);
    await rest(each);
  }
  assert.deepEqual([w.tasks('job').length, everywhere.tasks('job').length], [1 + 3, 1 + 2]);
});

test('schedule: a job that gets a schedule while it runs continues its run', async () => {
  const w = await world({ schedule: '', mode: { replicated_job: { max_concurrent: 1, total_completions: 3 } } });
  await w.setService('job', { task_template: { force_update: 1 } });
  await w.decide();
  await w.decide();
  await w.setService('job', { schedule: '0 * * * *' });
  await rest(w);
  const run = w.service('job').job_status?.job_iteration?.index;
  const done = w.tasks('job').filter((task) => task.job_iteration?.index === run && task.status.state === 'complete');
  assert.equal(done.length, 3);
});

test('schedule: a job can be paused, and does not catch up on missed runs', async () => {
  const w = await world({});
  await w.setService('job', { schedule: '@never' });
  await rest(w);
  await w.clock.advance(24 * HOUR);
  await rest(w);
  await w.setService('job', { schedule: '0 * * * *' });
  await rest(w);
  assert.equal(runs(w), 0);
  await w.clock.advance(HOUR);
  await rest(w);
  assert.equal(runs(w), 1);
});

test('schedule: after a clock was a day ahead for a while and is corrected, no run is missed', async () => {
  const w = await world({});
  w.clock.adjust(24 * HOUR);
  await rest(w);
  w.clock.adjust(-24 * HOUR);
  await rest(w);
  const before = runs(w);
  await w.clock.advance(HOUR);
  await rest(w);
  assert.equal(runs(w), before + 1);
});

test('schedule: a global job does not wait for a node that is down', async () => {
  const w = await world({ mode: { global_job: {} } });
  await w.addNode('n2');
  await w.clock.advance(HOUR / 2);
  await w.decide();
  await w.decide();
  await w.setNode('n2', { status: { state: 'down', down_since: formatRfc3339(w.clock.now()) } });
  await rest(w);
  await w.clock.advance(HOUR);
  await rest(w);
  assert.deepEqual([runs(w), status(w)[1]], [2, '']);
});

test('schedule: between two runs, a task on a removed node is given up', async () => {
  const w = await world({ mode: { global_job: {} } });
  await w.addNode('n2');
  await w.clock.advance(HOUR / 2);
  await w.decide();
  await w.decide();
  await w.setNode('n2', { status: { state: 'down', down_since: formatRfc3339(w.clock.now()) } });
  await rest(w);
  await w.setService('job', { schedule: '@yearly' });
  await rest(w);
  const wantedOnN2 = () => w.wanted('job').filter(({ node_id }) => node_id === 'n2').length;
  assert.equal(wantedOnN2(), 1);
  await w.write({ action: 'remove', kind: 'node', object: w.store.view.nodes.get('n2')! });
  await rest(w);
  assert.equal(wantedOnN2(), 0);
});

/** A global job on n1, n2 and n3 that runs every minute. Its first run is due in a minute. */
async function everyMinute(task_template: ServiceSpecInput['task_template'] = {}): Promise<World> {
  const w = await world({ mode: { global_job: {} }, schedule: '* * * * *', task_template });
  for (const id of ['n2', 'n3']) await w.addNode(id, { description: { hostname: `host-${id}` } });
  return w;
}
/** Lets time pass in steps of five seconds. No node may ever have two tasks at work. */
async function pass(w: World, time: number): Promise<void> {
  for (let left = time; left > 0; left -= 5_000) {
    await w.clock.advance(5_000);
    await rest(w);
    const nodes = w.tasks('job').flatMap(({ status, node_id }) => (status.state === 'running' ? [node_id] : []));
    assert.equal(new Set(nodes).size, nodes.length);
  }
}
const statesOn = (w: World, node: string): string[] =>
  w.tasks('job').flatMap(({ node_id, status }) => (node_id === node ? [status.state] : []));
const completions = (w: World): number[] =>
  ['n1', 'n2', 'n3'].map((node) => statesOn(w, node).filter((state) => state === 'complete').length);

test('schedule: a node on which a global job fails does not keep the others from their runs', async () => {
  const w = await everyMinute();
  w.fails = (task) => task.node_id === 'n3';
  await pass(w, 12 * MINUTE);
  assert.deepEqual(completions(w), [12, 12, 0]);
  w.fails = () => false;
  await pass(w, MINUTE - 5_000);
  assert.deepEqual(completions(w), [12, 12, 1]);
});

test('schedule: a slow node finishes its task of a global job, and only that node skips runs', async () => {
  const w = await everyMinute();
  w.completes = (task) => task.node_id !== 'n3';
  await pass(w, 3 * MINUTE);
  assert.deepEqual([completions(w), statesOn(w, 'n3')], [[3, 3, 0], ['running']]);
  assert.equal(status(w)[1], 'the run before it was not over on host-n3');
  w.completes = () => true;
  await pass(w, MINUTE / 2);
  assert.deepEqual(completions(w), [3, 3, 1], 'a skipped run does not start later');
  await pass(w, MINUTE / 2);
  assert.deepEqual([completions(w), status(w)[1]], [[4, 4, 2], '']);
});

test('schedule: a global job that is at work on all its nodes starts no run', async () => {
  const w = await everyMinute();
  w.completes = () => false;
  await pass(w, 3 * MINUTE);
  assert.deepEqual([runs(w), w.tasks('job').length, status(w)[1]], [1, 3, 'the run before it was not over']);
});

test('schedule: a forced run of a global job also restarts the slow node', async () => {
  const w = await everyMinute();
  w.completes = (task) => task.node_id !== 'n3';
  await pass(w, 2 * MINUTE);
  const { task_template } = w.service('job').spec;
  await w.setService('job', { task_template: { ...task_template, force_update: task_template.force_update + 1 } });
  await rest(w);
  assert.deepEqual(statesOn(w, 'n3'), ['shutdown', 'running']);
});

test('schedule: a slow task that fails in its last attempt is not repeated before the next run', async () => {
  const w = await everyMinute({ restart_policy: { condition: 'on_failure', max_attempts: 1 } });
  const fail = () => w.report(w.wanted('job')[0]!, 'failed');
  w.completes = (task) => task.node_id !== 'n3';
  await pass(w, MINUTE);
  await fail();
  await pass(w, MINUTE + 10_000);
  await fail();
  await pass(w, 45_000);
  assert.deepEqual(statesOn(w, 'n3'), ['failed', 'failed']);
  await pass(w, 5_000);
  assert.deepEqual(statesOn(w, 'n3'), ['failed', 'failed', 'running']);
});

test('schedule: after a time without a leader, the last missed run starts late, unless it is too long ago', async () => {
  const often = await world({ schedule: '*/5 * * * *' });
  await often.clock.advance(31 * MINUTE);
  await rest(often);
  assert.deepEqual([runs(often), status(often)], [1, ['2026-12-22T01:00:00.000Z', '']]);

  const daily = await world({ schedule: '0 3 * * *' });
  await daily.clock.advance(2.5 * HOUR + HOUR);
  await rest(daily);
  assert.equal(runs(daily), 1, 'an hour late');
  await daily.clock.advance(24 * HOUR + 1);
  await rest(daily);
  const late = ['2026-12-23T04:00:00.001Z', 'no manager could start it within an hour'];
  assert.deepEqual([runs(daily), status(daily)], [1, late]);
});

test('schedule: a change of the job runs it only if it is forced, and a new schedule counts from that time', async () => {
  const w = await world({});
  const template = { container_spec: { image: 'new' } };
  await w.setService('job', { task_template: template });
  await rest(w);
  assert.equal(runs(w), 0);
  await w.setService('job', { task_template: { ...template, force_update: 1 } });
  await rest(w);
  assert.equal(runs(w), 1);
  await w.clock.advance(10 * MINUTE);
  await w.setService('job', { schedule: '35 * * * *' });
  await rest(w);
  assert.deepEqual([runs(w), status(w)], [1, ['2026-12-22T00:40:00.000Z', '']]);
  await w.clock.advance(55 * MINUTE);
  await rest(w);
  assert.equal(runs(w), 2);
  await w.setService('job', { task_template: { container_spec: { image: 'newer' } } });
  for (let i = 0; i < 2; i++) {
    await w.rollBack('job');
    await rest(w);
    assert.equal(runs(w), 2, 'neither a number that is missing nor a rollback is a request for a run');
  }
  await w.setService('job', { schedule: '' });
  await rest(w);
  assert.equal(runs(w), 3, 'a job without a schedule runs after each change');
});

test('schedule: runs that begin while a user edits the job do not cause the change to be refused', async () => {
  const w = await world({});
  const services = new ServiceApi(w);
  const update = ({ id, version, spec }: Service, image: string, forced = 0): Promise<Service> => {
    const { container_spec, force_update } = spec.task_template;
    const task_template = { container_spec: { ...container_spec, image }, force_update: force_update + forced };
    const wanted = { ...spec, task_template: { ...spec.task_template, ...task_template } };
    const rest = { rollback: false, registry_auth_from: 'spec', note_reapplied: false } as const;
    return services.update({ ref: id, version: version.index, spec: wanted, ...rest });
  };
  const runFor = async (hours: number): Promise<void> => {
    for (let i = 0; i < hours; i++) {
      await w.clock.advance(HOUR);
      await rest(w);
      await rest(w);
    }
  };
  const first = services.get('job');
  await runFor(1);
  const second = services.get('job');
  assert.deepEqual(second.versions_before_runs, [], 'users have no use for them');
  await runFor(2);
  assert.equal(runs(w), 3);
  await update(second, 'changed');
  await rest(w);
  assert.equal(runs(w), 3, 'the change asks for no run');
  await assert.rejects(update(first, 'lost'), { code: 'OUT_OF_DATE' }, 'the change would be lost');
  assert.equal(w.service('job').spec.task_template.container_spec.image, 'changed');

  const third = services.get('job');
  await runFor(2);
  await update(third, 'forced', 1);
  await rest(w);
  assert.equal(runs(w), 6, 'the user has asked for a run');
});
