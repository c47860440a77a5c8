import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { Room, takeStock } from './processor-time.js';

/** Returns how many files run on two cores after these measurements, each with the cores of all and of the tests. */
function filesAfter(...measured: [all: number, ours: number][]): number {
  const room = new Room(2, { always: 1, most: 1.5 });
  let running = 0;
  for (const [all, ours] of measured) {
    room.note(all, ours);
    while (room.admit(running)) running += 1;
  }
  return running;
}
const lasting = (all: number, ours: number): [number, number][] => Array.from({ length: 20 }, () => [all, ours]);

test('room: a file for each core that other programs leave free, and at least one', () => {
  assert.deepEqual(
    [0, 1, 1.9].map((ours) => filesAfter(...lasting(2, ours))),
    [1, 1, 2],
  );
});

test('room: one more file uses what the others leave for some time, up to the limit', () => {
  assert.equal(filesAfter(...lasting(1.8, 1.8)), 2);
  assert.equal(filesAfter([2, 2], [1.3, 1.3], [2, 2]), 2);
  assert.equal(filesAfter(...lasting(1.3, 1.3)), 3);
  assert.equal(filesAfter(...lasting(0, 0)), 3);
});

test('room: a third file that ends is replaced at once, unless the three have left no time unused', () => {
  const isReplaced = (used: number): boolean => {
    const room = new Room(2, { always: 1, most: 1.5 });
    for (const measured of lasting(1, 1)) room.note(...measured);
    assert.ok(room.admit(2));
    for (const measured of lasting(used, used)) room.note(...measured);
    return room.admit(2);
  };
  assert.deepEqual([1.8, 2].map(isReplaced), [true, false]);
});

test('processor time: what this process and its children use counts as ours', () => {
  const before = takeStock();
  const end = performance.now() + 50;
  while (process.cpuUsage().user < 100_000 || performance.now() < end);
  spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 200_000);']);
  const after = takeStock();
  const ours = after.ours - before.ours;
  assert.ok(ours >= 0.2, `${ours} s`);
  assert.ok(after.all - before.all >= ours - 0.05, 'of all that was used');
  assert.ok(after.of(process.pid) >= before.of(process.pid));
});
