import assert from 'node:assert/strict';
import test from 'node:test';
import { sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { markStale, withFilledCopy } from '../../../model/volume/copies.js';
import { withOperationEnded, buildVolumeUpdate, withOperation } from '../../rules/volumes/operation.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeOperationLoop } from './operations.js';
import type { VolumeProcedure } from './run.js';

/** Stops the tasks for a minute at most, works for `ms`, and ends with the data on h2. It ignores its signal. */
const moving = (ms: number, more: Partial<VolumeProcedure> = {}): VolumeProcedure => ({
  async run(run) {
    await run.hold(60_000);
    await sleep(run.clock, ms);
    return {
      message: 'moved',
      change: (volume) => withFilledCopy(volume, { nodeId: 'h2', oldCopy: markStale(''), now: '' }),
    };
  },
  ...more,
});

async function requested(procedure: VolumeProcedure, prepare?: (world: VolumeStore) => Promise<unknown>) {
  const world = await VolumeStore.open();
  await world.putService('db');
  await world.putVolume({ services: ['db'], node_id: 'h1', has_data: true });
  await prepare?.(world);
  const loop = new VolumeOperationLoop({ ...world.options, procedures: { move: procedure } });
  loop.start();
  await world.write(
    buildVolumeUpdate(
      withOperation({ view: world.view, now: world.clock.now() }, world.volume(), 'move', { id: 'o', kind: 'move' }),
    ),
  );
  const changeLeader = async (): Promise<void> => {
    await loop.stop();
    loop.start();
    await world.clock.advance(1);
  };
  return {
    world,
    changeLeader,
    result: () =>
      world
        .volume()
        .history.map(({ state, message }) => `${state}: ${message}`)
        .join(),
  };
}

test('operations: work begins when the tasks have ended; one commit changes the node and ends the hold', async () => {
  const { world, result } = await requested(moving(1000), (world) => world.addTask('db', 'h1'));
  const seen = new Set<string>();
  world.store.watch(() => seen.add(`${world.volume().node_id} ${world.volume().hold ? 'held' : 'free'}`));
  await world.clock.advance(5000);
  assert.equal(result(), '');
  await world.endTask('t1');
  await world.clock.advance(1000);
  assert.deepEqual([result(), [...seen]], ['succeeded: moved', ['h1 held', 'h2 free']]);
  assert.equal(Math.round(world.volume().history[0]!.paused / 1e9), 6);
});

test('operations: a hold ends at its limit, and a late result changes nothing', async () => {
  let cleaned = 0;
  const { world, result } = await requested(moving(90_000, { cleanUp: () => Promise.resolve(void cleaned++) }));
  await world.clock.advance(60_000);
  assert.match(result(), /^failed: .* exceeded the maximum pause of 60 s/);
  assert.deepEqual([world.volume().hold, cleaned], [null, 1]);
  await world.clock.advance(60_000);
  assert.deepEqual(world.records(), ['data on h1 for db']);
});

test('operations: one that is cancelled, or whose volume has another true copy by now, changes nothing', async () => {
  const cancelled = await requested(moving(1000));
  await cancelled.world.write(
    buildVolumeUpdate(withOperationEnded(cancelled.world.volume(), { state: 'cancelled', message: '' }, 0)),
  );
  await cancelled.world.clock.advance(2000);
  assert.deepEqual([cancelled.result(), cancelled.world.volume().node_id], ['cancelled: ', 'h1']);

  const { world, result } = await requested(moving(1000));
  await world.putVolume({ node_id: 'h3', generation: 7 });
  await world.clock.advance(2000);
  assert.match(result(), /^failed: another copy/);
  assert.deepEqual([world.volume().node_id, world.volume().hold], ['h3', null]);
});

test('operations: a job may finish first, and nothing is stopped for one that does not', async () => {
  const withJob = async (world: VolumeStore): Promise<void> => {
    await world.putService('export', { mode: { replicated_job: {} } });
    await world.addTask('export', 'h1');
  };
  const { world, result } = await requested(moving(1), withJob);
  assert.equal(world.volume().hold, null);
  await world.endTask('t1', 'complete');
  await world.clock.advance(10);
  assert.equal(result(), 'succeeded: moved');

  const endless = await requested(moving(1), withJob);
  await endless.world.clock.advance(60_000);
  assert.match(endless.result(), /^failed: the job export has used the volume data/);
});

test('operations: a new leader frees the tasks and begins again, but only a few times', async () => {
  const hadHold: boolean[] = [];
  const procedure: VolumeProcedure = {
    run: (run) => (hadHold.push(run.volume.hold !== null), moving(30_000).run(run)),
  };
  const { world, result, changeLeader } = await requested(procedure);
  for (let leader = 0; leader < limits.volume_attempts_max; leader++) await changeLeader();
  assert.deepEqual(hadHold, [false, false, false]);
  assert.match(result(), /^failed: .*the leader has changed 3 times/);
  assert.equal(world.volume().hold, null);
});

test('operations: a hold that a new leader keeps has its first limit', async () => {
  const { world, result, changeLeader } = await requested(moving(50_000, { keepsHold: true }));
  await world.clock.advance(40_000);
  await changeLeader();
  assert.ok(world.volume().hold);
  await world.clock.advance(20_000);
  assert.match(result(), /^failed: .* exceeded the maximum pause of 60 s/);
});

test('operations: only a few run at once, and the others follow', async () => {
  let [running, most] = [0, 0];
  const { world } = await requested({
    async run({ clock }) {
      most = Math.max(most, ++running);
      await sleep(clock, 1000).finally(() => running--);
      throw swarmError('CANCELLED', { why: 'a test' });
    },
  });
  for (let n = 0; n < 9; n++)
    await world.putVolume({ id: `v${n}`, name: `v${n}`, operation: { id: `o${n}`, progress: {} } });
  await world.clock.advance(4000);
  assert.equal(most, limits.volume_operations_max);
  assertEvery([...world.view.volumes.values()], ({ history }) => history.length === 1);
});
