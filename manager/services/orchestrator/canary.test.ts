import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { CanaryInput } from '../../../proto/gen/swarm/v1/Canary.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Task } from '../../../proto/types.js';
import {
  BLUE_GREEN,
  canariesOf,
  canaryWorld,
  imageOf,
  pass,
  phaseOf,
  picture,
  promote,
  rest,
  served,
  stableOf,
} from '../../testing/canary.js';
import type { World } from '../../testing/orchestrator.js';
import { failsOn, setImage, state } from '../../testing/update.js';
import { findTasksToReap, toSlotRef } from './reap.js';

const HOUR = 60 * MINUTE;
const TIMED = { tasks: 1, promote_after: 5 * MINUTE * 1e6 };
const ROLLS_BACK = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;

/** Three tasks of v1, and the canaries of v2. */
async function holding(canary: CanaryInput = { tasks: 1 }, more?: ServiceSpecInput): Promise<World> {
  const w = await canaryWorld(3, canary, more);
  await setImage(w, 'v2');
  await rest(w);
  assert.equal(phaseOf(w), 'holding');
  return w;
}
const ids = (tasks: readonly Task[]): string[] => tasks.map(({ id }) => id).sort();
const scale = (w: World, replicas: number) => w.setService('web', { mode: { replicated: { replicas } } });
const messageOf = (w: World): string => w.service('web').update_status?.message ?? '';
const outcomes = (w: World): string[] => w.store.view.serviceRevisions.byService('web').map(({ outcome }) => outcome);

test('a canary runs beside all old tasks until its promotion, and then stays as a replica', async () => {
  const w = await holding();
  await pass(w, HOUR);
  assert.deepEqual([picture(w), served(w)], ['v1 v1 v1 v2*', 'v1 v1 v1 v2']);
  assert.match(messageOf(w), /swarm service promote web/);
  const [canary] = ids(canariesOf(w));
  await promote(w);
  await w.settle();
  assert.deepEqual([picture(w), state(w)], ['v2 v2 v2', 'completed']);
  assert.ok(ids(stableOf(w)).includes(canary!));
});

test('the time of the promotion counts from when all canaries serve', async () => {
  const w = await canaryWorld(3, { ...TIMED, tasks: 2 });
  w.fitsNode = (task) => task.slot === 1;
  await setImage(w, 'v2');
  await pass(w, 7 * MINUTE);
  assert.deepEqual([picture(w), phaseOf(w)], ['v1 v1 v1 v2*', 'starting']);
  await assert.rejects(async () => promote(w), { code: 'CANARIES_NOT_UP' });
  w.fitsNode = () => true;
  await pass(w, 5 * MINUTE - 1);
  assert.equal(picture(w), 'v1 v1 v1 v2* v2*');
  await pass(w, 1);
  assert.equal(phaseOf(w), 'promoted');
  await w.settle();
  assert.deepEqual([picture(w), state(w)], ['v2 v2 v2', 'completed']);
});

test('a canary without room stops no old task, and fails at the deadline with the reason', async () => {
  const w = await canaryWorld(3, TIMED, { update_config: { order: 'start_first' } });
  const old = ids(stableOf(w));
  w.fitsNode = () => false;
  await setImage(w, 'v2');
  await pass(w, 10 * MINUTE - 1);
  assert.equal(phaseOf(w), 'starting');
  await pass(w, 1);
  assert.match(messageOf(w), /^update paused because canary \w+ has not started within 10m.*: no suitable node$/);
  assert.deepEqual(ids(w.wanted('web')), old);
});

test('an abort only removes the canaries, and a second rollback does not bring their version', async () => {
  const w = await holding(BLUE_GREEN);
  const old = ids(stableOf(w));
  await pass(w, HOUR);
  await w.rollBack('web');
  assert.equal(served(w), 'v1 v1 v1');
  await w.settle();
  assert.deepEqual([ids(w.wanted('web')), state(w)], [old, 'rollback_completed']);
  assert.deepEqual(outcomes(w).slice(0, 2), ['well', 'untried']);
  await assert.rejects(w.rollBack('web'), { code: 'NO_PREVIOUS_SPEC' });
});

test('during a hold, each task returns in its own version: after a lost node, a drain and a move', async () => {
  const w = await holding({ tasks: 2 });
  const { since } = w.service('web').update_status!.canary!;
  const events: (() => Promise<void>)[] = [
    () => w.report(stableOf(w)[0]!, 'failed'),
    ...['n1', 'n2', 'n3'].flatMap((id) => [
      () => w.setNode(id, { status: { state: 'down' } }),
      () => w.setNode(id, { status: { state: 'ready' }, spec: { availability: 'drain' } }),
      () => w.setNode(id, { spec: { availability: 'active' } }),
    ]),
    async () => {
      const relocation = { reason: 'rebalance', requested_at: formatRfc3339(w.clock.now()), node_id: 'n3' };
      for (const task of w.wanted('web'))
        await w.write({ action: 'update', kind: 'task', object: { ...task, relocation } });
    },
  ];
  for (const [i, event] of events.entries()) {
    await event();
    await pass(w, MINUTE);
    assert.equal(picture(w), 'v1 v1 v1 v2* v2*', `after event ${i}`);
  }
  assertEvery(w.wanted('web'), ({ node_id }) => node_id === 'n3');
  assert.deepEqual(w.service('web').update_status?.canary, { phase: 'holding', since });
});

test('scaling during a hold adds stable tasks, and scaling to 0 promotes nothing', async () => {
  const w = await holding(TIMED);
  await scale(w, 5);
  await rest(w);
  assert.equal(picture(w), 'v1 v1 v1 v1 v1 v2*');
  await scale(w, 0);
  await pass(w, HOUR);
  assert.deepEqual(w.wanted('web'), []);
  for (const task of w.tasks('web')) await w.write({ action: 'remove', kind: 'task', object: task });
  await scale(w, 2);
  await pass(w, 4 * MINUTE);
  assert.equal(picture(w), 'v1 v1 v2*');
  await w.rollBack('web');
  await w.settle();
  assert.equal(picture(w), 'v1 v1');
});

test('the same specification, a label and other settings neither promote nor replace the canary', async () => {
  const w = await holding();
  const all = ids(w.wanted('web'));
  const changes = [{}, { labels: { a: 'b' } }, { update_config: { delay: 1e9 } }, { endpoint_spec: { mode: 'dnsrr' } }];
  for (const change of changes as ServiceSpecInput[]) {
    await w.setService('web', change);
    await pass(w, HOUR);
    assert.deepEqual([ids(w.wanted('web')), phaseOf(w)], [all, 'holding'], JSON.stringify(change));
  }
  assert.deepEqual(outcomes(w), ['well', 'untried', 'untried', 'untried', 'untried']);
  await w.rollBack('web');
  await w.settle();
  assert.equal(picture(w), 'v1 v1 v1');
});

test('a third version replaces the canaries, is not promoted in place of the second, and returns to the stable one', async () => {
  const w = await holding();
  const old = ids(stableOf(w));
  await pass(w, HOUR);
  const read = w.service('web').version.index;
  await setImage(w, 'v3');
  assert.equal(served(w), 'v1 v1 v1');
  await pass(w, HOUR);
  assert.equal(picture(w), 'v1 v1 v1 v3*');
  await assert.rejects(async () => promote(w, read), { code: 'OUT_OF_DATE' });
  await w.rollBack('web');
  await w.settle();
  assert.deepEqual(ids(w.wanted('web')), old);
});

test('a first version, a forced restart, another placement and a rollback have no canaries', async () => {
  const w = await canaryWorld(3, { tasks: 1 });
  const template = (more: object) => ({ task_template: { ...w.service('web').spec.task_template, ...more } });
  await w.setService('web', template({ force_update: 1 }));
  await w.settle();
  await w.setService('web', template({ placement: { constraints: ['node.id!=n9'] } }));
  await w.settle();
  assert.deepEqual([picture(w), w.tasks('web').length], ['v1 v1 v1', 6]);
  assert.ok(!w.tasks('web').some((task) => task.canary));
  await w.setService('web', template({ container_spec: { image: 'v2' } }));
  await rest(w);
  await promote(w);
  await w.settle();
  await w.rollBack('web');
  await w.settle();
  assert.deepEqual([picture(w), state(w)], ['v1 v1 v1', 'rollback_completed']);
});

test('a canary that fails late pauses the update: all canaries leave, and the next attempt has canaries again', async () => {
  const w = await holding({ tasks: 2 });
  const old = ids(stableOf(w));
  await pass(w, HOUR);
  await w.report(canariesOf(w)[0]!, 'failed');
  await w.decide();
  assert.deepEqual([state(w), served(w)], ['paused', 'v1 v1 v1']);
  await pass(w, HOUR);
  assert.deepEqual(ids(w.wanted('web')), old);
  await w.report(stableOf(w)[0]!, 'failed');
  await pass(w, MINUTE);
  assert.equal(picture(w), 'v1 v1 v1');
  await w.setService('web', {});
  await pass(w, HOUR);
  assert.deepEqual([picture(w), phaseOf(w)], ['v1 v1 v1 v2* v2*', 'holding']);
});

test('with the failure action rollback, a failed canary restores the specification and stops no old task', async () => {
  const w = await canaryWorld(3, TIMED, ROLLS_BACK);
  const old = ids(stableOf(w));
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await w.settle();
  assert.deepEqual([ids(w.wanted('web')), state(w)], [old, 'rollback_completed']);
  assert.deepEqual(outcomes(w).slice(0, 2), ['well', 'failed']);
});

test('a failure within the ratio restarts the canary and the time, and the reaper keeps its proof', async () => {
  const w = await holding({ ...TIMED, tasks: 2 }, { update_config: { max_failure_ratio: 0.5 } });
  await w.keepTasks(1);
  await pass(w, 4 * MINUTE);
  const [first, second] = canariesOf(w);
  await w.report(first!, 'failed');
  await pass(w, 4 * MINUTE);
  assert.equal(picture(w), 'v1 v1 v1 v2* v2*');
  assert.deepEqual(findTasksToReap(w.store.view, toSlotRef(first!)), []);
  await w.report(second!, 'failed');
  await rest(w);
  assert.deepEqual([picture(w), state(w)], ['v1 v1 v1', 'paused']);
});

test('with the failure action continue, canaries restart, and the update pauses only if none may', async () => {
  const w = await holding({ tasks: 1 }, { update_config: { failure_action: 'continue' } });
  await w.report(canariesOf(w)[0]!, 'failed');
  await pass(w, MINUTE);
  assert.deepEqual([picture(w), phaseOf(w)], ['v1 v1 v1 v2*', 'holding']);
  failsOn(w, 'v3');
  await w.setService('web', {
    task_template: { container_spec: { image: 'v3' }, restart_policy: { max_attempts: 2 } },
  });
  await pass(w, HOUR);
  assert.deepEqual([picture(w), state(w)], ['v1 v1 v1', 'paused']);
});

test('a canary that is not ready is not promoted, and fails after its start period', async () => {
  const ready = { command: ['true'], start_period: 3 * MINUTE * 1e6 };
  const w = await canaryWorld(3, TIMED);
  await w.setService('web', { task_template: { container_spec: { image: 'v2' }, ready } });
  const setReady = (isReady: boolean): Promise<void> => {
    const task = canariesOf(w)[0]!;
    const status = { ...task.status, not_ready: !isReady, err: isReady ? '' : 'not ready' };
    return w.write({ action: 'update', kind: 'task', object: { ...task, status } });
  };
  await pass(w, 4 * MINUTE);
  await setReady(false);
  await pass(w, 2 * MINUTE);
  await setReady(true);
  await pass(w, 4 * MINUTE);
  assert.equal(phaseOf(w), 'holding');
  await setReady(false);
  await pass(w, 3 * MINUTE);
  assert.match(messageOf(w), /^update paused since task \w+ is not ready$/);
});

test('a canary whose successor fails in a move keeps the hold from beginning, and the leader comes to rest', async () => {
  const w = await holding({ tasks: 1 }, { update_config: { failure_action: 'continue', order: 'start_first' } });
  w.rejects = (task) => task.canary;
  await w.setNode(canariesOf(w)[0]!.node_id, { spec: { availability: 'drain' } });
  await pass(w, MINUTE);
  assert.equal(picture(w), 'v1 v1 v1 v2*');
});

test('blue-green: one commit changes who serves, and the old tasks stay for the time of monitor', async () => {
  const w = await holding(BLUE_GREEN, { update_config: { monitor: MINUTE * 1e6 } });
  await scale(w, 4);
  await pass(w, HOUR);
  assert.deepEqual([picture(w), served(w)], ['v1 v1 v1 v1 v2* v2* v2* v2*', 'v1 v1 v1 v1']);
  const green = ids(canariesOf(w));
  await promote(w);
  assert.equal(served(w), 'v2 v2 v2 v2');
  w.afterDecision = () => assert.equal(served(w), 'v2 v2 v2 v2');
  await pass(w, MINUTE - 1);
  assert.equal(stableOf(w).filter((task) => imageOf(task) === 'v1').length, 4);
  await pass(w, 1);
  assert.deepEqual([ids(stableOf(w)), picture(w), state(w)], [green, 'v2 v2 v2 v2', 'completed']);
});

test('blue-green: going back after the switch starts nothing, by hand or after a failure', async () => {
  for (const back of [(w: World) => w.rollBack('web'), (w: World) => w.report(canariesOf(w)[0]!, 'failed')]) {
    const w = await holding(BLUE_GREEN, ROLLS_BACK);
    const [old, all] = [ids(stableOf(w)), ids(w.tasks('web'))];
    await promote(w);
    await pass(w, 1_000);
    await back(w);
    w.afterDecision = () => assert.equal(served(w), 'v1 v1 v1');
    await w.settle();
    assert.deepEqual([ids(w.wanted('web')), ids(w.tasks('web')), state(w)], [old, all, 'rollback_completed']);
  }
});

test('blue-green: a switch of more tasks than one transaction holds leaves no moment without all of them', async () => {
  const w = await canaryWorld(120, BLUE_GREEN);
  await setImage(w, 'v2');
  await rest(w);
  await promote(w);
  w.afterDecision = () => assert.equal(served(w), Array(120).fill('v2').join(' '));
  await w.settle();
  assert.deepEqual([stableOf(w).length, canariesOf(w).length, state(w)], [120, 0, 'completed']);
});

test('a change of the settings applies to the hold, and without them the update continues', async () => {
  const w = await holding({ tasks: 2 });
  await w.setService('web', { canary: { tasks: 1, traffic: 0 } });
  await rest(w);
  assert.deepEqual([picture(w), served(w)], ['v1 v1 v1 v2*', 'v1 v1 v1']);
  await w.setService('web', { canary: null });
  await w.settle();
  assert.deepEqual([picture(w), state(w)], ['v2 v2 v2', 'completed']);
});

test('depends_on: a held service is not healthy yet, and canaries wait for their own dependencies', async () => {
  const w = await canaryWorld(3, BLUE_GREEN);
  const depends_on = [{ service: 'web', condition: 'healthy', required: true } as const];
  const app = (image: string) => ({ task_template: { container_spec: { image } }, depends_on, canary: { tasks: 1 } });
  const images = (): string[] => w.wanted('app').map(imageOf);
  await w.addService('app', app('a1'));
  await pass(w, MINUTE);
  await setImage(w, 'v2');
  await w.setService('app', app('a2'));
  await pass(w, HOUR);
  assert.deepEqual([phaseOf(w), images()], ['holding', ['a1']]);
  await promote(w);
  await pass(w, HOUR);
  assert.deepEqual([images(), w.service('app').update_status?.canary?.phase], [['a1', 'a2'], 'holding']);
});
