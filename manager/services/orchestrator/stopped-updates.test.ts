import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { BLUE_GREEN, canaryWorld, pass, phaseOf, picture, promote, rest } from '../../testing/canary.js';
import type { World } from '../../testing/orchestrator.js';
import { start, stopAndSettle, verdictOf } from '../../testing/stop.js';
import { failsOn, setImage, state } from '../../testing/update.js';

const outcomes = (w: World): string[] => w.store.view.serviceRevisions.byService('web').map(({ outcome }) => outcome);
const ROLLS_BACK = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
const SLOW = { update_config: { parallelism: 1, delay: 3600e9 } };
const plainWorld = (more: object): Promise<World> => canaryWorld(3, {}, { ...more, canary: null });

test('stop: changes are stored but not tried, and a failure at the start returns to the version that ran', async () => {
  const w = await plainWorld(ROLLS_BACK);
  await stopAndSettle(w, 'web');
  for (const image of ['v2', 'v3']) {
    await setImage(w, image);
    await pass(w, MINUTE);
    assert.deepEqual([verdictOf(w, 'web').phase, w.wanted('web')], ['converged', []]);
  }
  assert.deepEqual(outcomes(w), ['well', 'untried', 'untried']);
  failsOn(w, 'v3');
  const verdict = await start(w, 'web');
  await w.settle();
  assert.deepEqual([picture(w), state(w), verdict('web').phase], ['v1 v1 v1', 'rollback_completed', 'failed']);

  await stopAndSettle(w, 'web');
  const again = await start(w, 'web');
  await w.settle();
  assert.equal(again('web').phase, 'converged', 'an earlier rollback is no failure of this start');
});

test('stop: a rollback is stored, and carried out by the start', async () => {
  const w = await plainWorld({});
  await setImage(w, 'v2');
  await w.settle();
  await stopAndSettle(w, 'web');
  await w.rollBack('web');
  await w.settle();
  assert.equal(verdictOf(w, 'web', { rollback: true }).phase, 'converged');
  const verdict = await start(w, 'web');
  await w.settle();
  assert.deepEqual([picture(w), verdict('web').phase], ['v1 v1 v1', 'converged']);
});

test('stop: an update that is under way ends with the start, and proves nothing before', async () => {
  const halfway = async (): Promise<World> => {
    const w = await plainWorld(SLOW);
    await setImage(w, 'v2');
    await pass(w, MINUTE);
    assert.equal(picture(w), 'v1 v1 v2');
    await stopAndSettle(w, 'web');
    return w;
  };
  const [started, replaced] = [await halfway(), await halfway()];
  await start(started, 'web');
  await pass(started, MINUTE);
  assert.deepEqual([picture(started), state(started)], ['v2 v2 v2', 'completed']);
  await setImage(replaced, 'v3');
  assert.deepEqual(outcomes(replaced), ['well', 'untried', 'untried']);
});

test('stop: a paused update stays paused, and its slots return in the versions that served', async () => {
  const w = await plainWorld({ update_config: { parallelism: 1, order: 'start_first' } });
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await pass(w, MINUTE);
  await stopAndSettle(w, 'web');
  assert.equal(verdictOf(w, 'web').phase, 'converged');
  const verdict = await start(w, 'web');
  await w.settle();
  assert.deepEqual([picture(w), state(w), verdict('web').phase], ['v1 v1 v1', 'paused', 'converged']);
});

test('stop: canaries return as canaries, and the time while they were stopped promotes nothing', async () => {
  const w = await canaryWorld(3, { tasks: 1, promote_after: 5 * MINUTE * 1e6 });
  await setImage(w, 'v2');
  await pass(w, 4 * MINUTE);
  await stopAndSettle(w, 'web');
  await pass(w, 60 * MINUTE);
  assert.equal(picture(w), '');
  await start(w, 'web');
  await pass(w, 4 * MINUTE);
  assert.deepEqual([picture(w), phaseOf(w)], ['v1 v1 v1 v2*', 'holding']);
  await w.settle();
  assert.equal(picture(w), 'v2 v2 v2');
});

test('stop: a version that comes while the service is stopped gets its canaries at the start', async () => {
  const w = await canaryWorld(3, { tasks: 1 });
  await stopAndSettle(w, 'web');
  await setImage(w, 'v2');
  const verdict = await start(w, 'web');
  await w.settle();
  assert.deepEqual([picture(w), verdict('web').phase], ['v1 v1 v1 v2*', 'awaits_promotion']);
});

test('stop: after a blue-green switch, only the new version returns', async () => {
  const w = await canaryWorld(2, BLUE_GREEN);
  await setImage(w, 'v2');
  await rest(w);
  await promote(w);
  assert.equal(phaseOf(w), 'switched');
  await stopAndSettle(w, 'web');
  await start(w, 'web');
  await rest(w);
  assert.equal(picture(w), 'v2 v2');
  await w.settle();
  assert.equal(state(w), 'completed');
});
