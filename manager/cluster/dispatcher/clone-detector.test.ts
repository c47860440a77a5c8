import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import { CloneDetector } from './clone-detector.js';

function setUp() {
  const clock = new SimClock();
  const copies: (string | undefined)[] = [];
  const clones = new CloneDetector({ clock, onClone: (_, addr) => copies.push(addr) });
  clones.reset();
  /** Connects as the node. Returns whether that was accepted. */
  const come = (start: string, isCopy = false): boolean => {
    try {
      clones.checkAdmission({ id: 'n1', addr: `at ${start}`, start, isCopy }, 'before');
      clones.sessionEnded('n1'); // the earlier session is replaced
      clones.sessionStarted('n1');
      return true;
    } catch (error) {
      assert.ok(hasCode(error, 'NODE_COPIED'));
      return false;
    }
  };
  return { clock, copies, clones, come };
}

test('twins: a node that restarts, loses its connection or is restored from a snapshot is never refused', async () => {
  const { clock, come, copies } = setUp();
  for (let i = 0; i < 50; i++) {
    assert.ok(come(`start ${i}`));
    assert.ok(come(`start ${i}`));
    await clock.advance(100);
  }
  assert.ok(come('start 48'), 'the snapshot was taken before its last restart');
  for (let i = 0; i < 50; i++) assert.ok(come('start 48'));
  assert.ok(come('start 51'));
  assert.deepEqual(copies, []);
});

test('twins: of two that take turns the later one is refused, even after its restarts, and its address is reported', () => {
  const { come, copies } = setUp();
  const turns = ['old', 'new', 'old', 'new', 'old', 'new'].map((start) => come(start));
  assert.deepEqual(turns, [true, true, true, true, true, false]);
  assert.ok(!come('new'));
  assert.ok(!come('new, restarted', true));
  assert.ok(come('old'));
  assert.ok(come('old, restarted'));
  assert.ok(!come('new'));
  assert.deepEqual(new Set(copies), new Set(['at new', 'at new, restarted']));
});

test('twins: once the other has been away for long, a copy is accepted as all that is left of the node', async () => {
  const { clock, come, clones } = setUp();
  assert.ok(!come('new', true), 'a new leader waits for the other, too');
  assert.ok(come('old'));
  await clock.advance(3_600_000);
  assert.ok(!come('new', true));
  clones.sessionEnded('n1');
  await clock.advance(599_000);
  assert.ok(!come('new', true));
  await clock.advance(2_000);
  assert.ok(come('new', true));
});

test('twins: a copy that has stopped trying is reported as gone after a minute', async () => {
  const { clock, come, copies } = setUp();
  assert.ok(come('old'));
  assert.ok(!come('new', true));
  await clock.advance(59_000);
  assert.ok(!come('new', true));
  await clock.advance(59_000);
  assert.deepEqual(copies, ['at new', 'at new']);
  await clock.advance(1_000);
  assert.equal(copies.at(-1), undefined);
});
