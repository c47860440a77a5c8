// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listAwaitedPorts } from '../../../model/stack/copy-ports.js';
import type { Task, TaskStatus } from '../../../proto/types.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { createAppSpec, UpgradeWorld } from '../app-upgrades/testing/upgrade-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

await prepareVirtualTime();

const COPY = 'shop-rehearsal';
/** No backup restarts the original. */
const FREEZE = { target: 'vault', method: 'freeze' } as const;

/** The seconds after which the program of an image, which has no check, listens or exits in the copy. */
type Program = { listens?: number; exits?: number };

/** Reports as a node does, which only watches a listener on request. */
function deriveStatus({ listens = Infinity, exits = Infinity }: Program, task: Task, now: number): Partial<TaskStatus> {
  const age = now - parseTime(task.running_since);
  if (age >= exits * 1000) return { state: 'failed' };
  if (!task.reports_listener) return {};
  return { listener: age >= listens * 1000 ? 'open' : age >= limits.route_hold_ms ? 'silent' : 'awaited' };
}

/** Returns the result of the operation on the copy, once it has ended. */
async function runCopy({ cluster }: UpgradeWorld, programs: Record<string, Program>): Promise<string> {
  const findResult = () => cluster.view.stackBackups.get(COPY)?.history.at(-1);
  for (let seconds = 0; !findResult(); seconds += seconds < 400 ? 1 : 60) {
    await cluster.settle(seconds < 400 ? 1000 : 60_000);
    for (const task of cluster.tasks(`${COPY}_app`).filter(({ status }) => status.state === 'running')) {
      const change = deriveStatus(programs[task.spec.container_spec.image]!, task, cluster.clock.now());
      const object = { ...task, status: { ...task.status, ...change } };
      if (object.status.state !== 'running' || object.status.listener !== task.status.listener)
        await cluster.change({ action: 'update', kind: 'task', object });
    }
  }
  return `${findResult()?.state}: ${findResult()?.message}`;
}

async function open(overrides: SpecOverrides = {}): Promise<UpgradeWorld> {
  const world = await UpgradeWorld.open([createAppSpec('1', overrides)]);
  world.cluster.ends = () => undefined;
  return world;
}

const SERVER = { listens: 10 };
const REHEARSALS: [string, Program, Program, RegExp][] = [
  ['a server that listens late is healthy', SERVER, { listens: 200 }, /^succeeded: the new version became healthy/],
  ['a server that converts for minutes and exits fails', SERVER, { exits: 200 }, /^failed: .*after its start. See/],
  ['a server that never listens fails', SERVER, {}, /^failed: .*does not listen, as the current one does/],
  ['a worker that exits after 30 s fails', {}, { exits: 30 }, /^failed: .*a task has failed after its start/],
  ['a worker only runs', {}, {}, /^succeeded: the new version runs .* no check or open port shows that app works/],
];
for (const [name, old, next, expected] of REHEARSALS)
  test(`a rehearsal without checks: ${name}`, async () => {
    const world = await open();
    await world.submit([createAppSpec('2')], { rehearse: true });
    const result = await runCopy(world, { 'app:1': old, 'app:2': next });
    assert.match(result, expected);
    await world.pass();
    assert.deepEqual(world.listRunning(), [result.startsWith('failed') ? 'app:1' : 'app:2']);
  });

test('a rehearsal waits for no listener if the original has long run without one', async () => {
  const world = await open({ stack_backup: FREEZE });
  await world.cluster.settle(limits.route_hold_ms);
  world.sets.nodes.more['task-listens'] = () => ({ isSilent: true });
  await world.submit([createAppSpec('2', { stack_backup: FREEZE })], { rehearse: true });
  const result = await runCopy(world, { 'app:1': {}, 'app:2': {} });
  assert.match(result, /^succeeded: the new version runs .* no check or open port shows that app works/);
  const { requested_at, ended_at } = world.cluster.view.stackBackups.get(COPY)!.history.at(-1)!;
  assert.ok(parseTime(ended_at) - parseTime(requested_at) < limits.route_hold_ms, result);
});

test('an original that has just started is not taken for a worker', async () => {
  const world = await open();
  const listensAt = (): number => parseTime(world.cluster.task('shop_app').running_since) + 50_000;
  world.sets.nodes.more['task-listens'] = () => ({ isSilent: world.cluster.clock.now() < listensAt() });
  await world.submit([createAppSpec('2')], { rehearse: true });
  assert.match(await runCopy(world, { 'app:1': { listens: 50 }, 'app:2': {} }), /^failed: .*does not listen/);
});

const TESTS: [string, Program, RegExp][] = [
  ['a server is healthy', SERVER, /^succeeded: .*all services of its copy became healthy$/],
  ['a worker only runs', {}, /^succeeded: .*its copy run, but no check or open port shows that app works$/],
  ['a program that exits after 30 s fails', { exits: 30 }, /^failed: .*a task has failed after its start/],
];
for (const [name, program, expected] of TESTS)
  test(`a restore test without checks: ${name}`, async () => {
    const world = await open();
    await world.sets.backUp();
    await world.sets.beginRestore({ test: true, replace: false });
    assert.match(await runCopy(world, { 'app:1': program }), expected);
  });

test('the task of a copy waits for the routed port of its original', async () => {
  const world = await open();
  const routes = [{ host: 'shop.example.com', port: 3000, tls: 'none' }] as const;
  await world.submit([createAppSpec('2', { routes: [...routes] })], { rehearse: true });
  const findTask = () => world.cluster.tasks(`${COPY}_app`).find(({ spec }) => spec.container_spec.image === 'app:2');
  await world.sets.until(() => findTask() !== undefined);
  const task = findTask()!;
  assert.deepEqual([task.route_ports, task.checks_ports, listAwaitedPorts(task)], [[], true, [3000]]);
});
