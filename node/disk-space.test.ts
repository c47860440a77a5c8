import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../lib/clock.js';
import { isDiskFull } from '../lib/disk.js';
import { hasCode } from '../lib/errors.js';
import { silentLog } from '../lib/log.js';
import { DiskSpaceMonitor } from './disk-space.js';

function setUp(t: TestContext) {
  const clock = new SimClock();
  const disk = { free: 50e9 };
  let changes = 0;
  const onChange = (): void => void changes++;
  const room = new DiskSpaceMonitor({
    folder: '/state',
    freeBytes: () => disk.free,
    clock,
    log: silentLog,
    onChange,
    listDiskFillers: () => [],
  });
  room.start();
  t.after(() => room.stop());
  const changesSince = (): number => {
    const so_far = changes;
    changes = 0;
    return so_far;
  };
  return { clock, disk, room, changesSince };
}

test('disk room: a filling disk is reported once, before it is full', async (t) => {
  const { clock, disk, room, changesSince } = setUp(t);
  await clock.advance(60_000);
  assert.deepEqual([room.notice, changesSince()], ['', 0]);
  disk.free = 1.5e9;
  await clock.advance(60_000);
  assert.match(room.notice, /^its disk has 1\.5 GB free for \/state: 2\.0 GB should be free/);
  disk.free = 2.1e9; // nearly as full
  await clock.advance(60_000);
  assert.equal(changesSince(), 1);
  disk.free = 3e9;
  await clock.advance(60_000);
  assert.deepEqual([room.notice, changesSince()], ['', 1]);
});

test('disk room: the figure follows the disk, but not each small change', async (t) => {
  const { clock, disk, room } = setUp(t);
  const told: (string | undefined)[] = [];
  for (const megabytes of [500, 440, 510, 390, 40, 35, 0]) {
    disk.free = megabytes * 1e6;
    await clock.advance(10_000);
    told.push(/has (.*) free for/.exec(room.notice)?.[1]);
  }
  assert.deepEqual(told, ['0.5 GB', '0.5 GB', '0.5 GB', '0.4 GB', '40 MB', '40 MB', '0 MB']);
});

test('disk room: after a write found no space, there must be some before the manager starts again', async (t) => {
  const { clock, disk, room, changesSince } = setUp(t);
  disk.free = 10e6;
  room.assertSpace(); // there is little space, but no write has failed yet
  room.markFull();
  assert.throws(
    () => room.assertSpace(),
    (error) => hasCode(error, 'DISK_FULL'),
  );
  assert.match(room.notice, /^its manager is not running: the disk is full: free up 100 MB for \/state\. .*$/);
  changesSince();
  disk.free = 5e9;
  await clock.advance(10_000);
  assert.equal(changesSince(), 1, 'the manager is to be tried');
  room.assertSpace();
  room.clearFull();
  assert.equal(room.notice, '');
});

test("a full disk is recognized by the error code, or by the system's message", () => {
  const level = new Error('Database is not open', {
    cause: new Error('IO error: /state/raft/000005.log: No space left on device'),
  });
  assert.ok(isDiskFull(level));
  assert.ok(isDiskFull(Object.assign(new Error('write'), { code: 'ENOSPC' })));
  assert.ok(!isDiskFull(new Error('IO error: Permission denied')));
});
