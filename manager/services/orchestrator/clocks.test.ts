/**
 * Clocks of managers differ, and may be set back: a host that starts with a wrong clock is corrected soon after. This
 * must not turn a short wait into an hour.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { failsOn, images, setImage, state, world } from '../../testing/update.js';

const HOUR = 3_600_000;

test('a clock that is set back delays no restart', async () => {
  for (const hasSuccessor of [false, true]) {
    const w = await world(1);
    const begin = w.clock.monotonic();
    await w.report(w.wanted('web')[0]!, 'failed');
    if (hasSuccessor) await w.decide();
    w.clock.adjust(-HOUR);
    await w.settle();
    assert.deepEqual(images(w), ['v1']);
    assert.equal(w.wanted('web')[0]?.status.state, 'running');
    assert.ok(w.clock.monotonic() - begin <= 5_000);
  }
});

for (const order of ['stop_first', 'start_first'] as const) {
  test(`a clock that is set back during an update does not delay it: ${order}`, async () => {
    const w = await world(4, { parallelism: 1, order, delay: 3e9, failure_action: 'rollback' });
    await setImage(w, 'v2');
    while (images(w)[0] === 'v1' && images(w).at(-1) === 'v1') {
      await w.decide();
      await w.work();
    }
    const begin = w.clock.monotonic();
    w.clock.adjust(-HOUR);
    await w.settle();
    assert.deepEqual(images(w), Array(4).fill('v2'));
    assert.equal(state(w), 'completed');
    assert.ok(w.clock.monotonic() - begin < 60_000);

    failsOn(w, 'v3');
    await setImage(w, 'v3');
    await w.decide();
    w.clock.adjust(-HOUR);
    await w.settle();
    assert.equal(state(w), 'rollback_completed');
    assert.deepEqual(images(w), Array(4).fill('v2'));
  });
}

for (const ahead of [-60_000, -20, 0, 20, 60_000]) {
  test(`an update that a user begins through a manager whose clock is ${ahead} ms ahead is judged as usual`, async () => {
    const w = await world(2);
    const through = async (ask: () => Promise<void>): Promise<void> => {
      w.clock.adjust(ahead);
      await ask();
      w.clock.adjust(-ahead);
    };
    failsOn(w, 'v2');
    await setImage(w, 'v2');
    await w.settle();
    assert.equal(state(w), 'paused');

    const before = w.tasks('web').length;
    await through(() => w.setService('web', {}));
    await w.settle();
    assert.equal(state(w), 'paused');
    assert.equal(w.tasks('web').length, before + 3, 'tried once more, and its restart taken back');

    await setImage(w, 'v3');
    await w.settle();
    const begin = w.clock.monotonic();
    await through(() => w.rollBack('web'));
    await w.settle();
    assert.equal(state(w), 'rollback_completed');
    assert.ok(w.clock.monotonic() - begin < 30_000);
  });
}
