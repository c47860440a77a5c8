/** Both tasks of a start-first update write to their anonymous volumes for the first time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isDesiredToRun } from '../../../model/task/state.js';
import { listKnownCopies } from '../../../model/volume/refs.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { buildTestHealth } from '../../testing/health.js';
import { START_FIRST, VolumeCluster } from '../../testing/volume-cluster.js';

const [OLD, NEW] = ['a'.repeat(64), 'b'.repeat(64)];
const APP = { mounts: [], ...START_FIRST };

function report(c: VolumeCluster, { id }: Task, name: string, state?: TaskState): Promise<void> {
  const task = c.view.tasks.get(id)!;
  const status = { ...task.status, written_anonymous_volumes: [{ name, target: '/0' }], ...(state && { state }) };
  return c.change({ action: 'update', kind: 'task', object: { ...task, status, running_since: task.created_at } });
}

for (const [when, kept, aside] of [
  ['with its end', NEW, OLD],
  ['before its end', OLD, NEW],
] as const)
  test(`anonymous volumes: the other one is kept and named, if the old task reports its write ${when}`, async () => {
    const c = await VolumeCluster.start();
    const cluster = c.view.cluster()!;
    const object = { ...cluster, spec: { ...cluster.spec, task_history_retention_limit: 0 } };
    await c.change({ action: 'update', kind: 'cluster', object });
    await c.deploy('db', APP);
    await c.settle(60_000);
    const old = c.task('db');
    c.stops = ({ id }) => id !== old.id;
    await c.deploy('db', { ...APP, image: 'app:2' });
    await c.settle(20_000);
    const next = c.task('db');
    // These nodes would not find a copy under another name.
    c.surveys = Promise.withResolvers<void>().promise;
    await report(c, next, NEW);
    if (kept === OLD) await report(c, old, OLD);
    await report(c, old, OLD, 'shutdown');
    for (let round = 0; round < 3; round++) await c.settle(60_000);

    const running = c.tasks('db').filter(isDesiredToRun);
    assert.deepEqual(
      running.flatMap(({ anonymous_volumes }) => anonymous_volumes.map(({ name }) => name)),
      [kept],
    );
    const copies = [...c.view.volumes.values()].flatMap(listKnownCopies);
    assert.deepEqual(
      copies.map(({ name, state }) => [name, state]),
      [
        [kept, 'true'],
        [aside, 'split'],
      ],
    );
    // Its container keeps the node from deleting it.
    assert.equal(c.view.tasks.get((kept === OLD ? next : old).id)?.anonymous_volumes[0]?.name, aside);
    const advice = buildTestHealth(c).troubles.map((trouble) => trouble.advice);
    assert.match(advice.join(), new RegExp(`swarm volume cp (--replace )?h\\d:${aside} h\\d:${kept}`));
  });
