import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, sleep } from './clock.js';
import { createNoSpaceError, DiskClaims, withDiskReserve, type DiskShortage } from './disk-reserve.js';

const GIB = 2 ** 30;

function filling(bytes: number) {
  const [clock, disk] = [new SimClock(), { size: 10 * GIB, free: 3 * GIB }];
  const createError = (shortage: DiskShortage): Error => createNoSpaceError('db', bytes, shortage);
  const options = { clock, space: () => disk, bytes, createError, signal: new AbortController().signal };
  return { clock, disk, done: withDiskReserve(options, (signal) => sleep(clock, 60_000, signal)) };
}

test('a copy that would leave less than a tenth of the disk does not begin', async () => {
  await assert.rejects(filling(2.5 * GIB).done, /needs 2.5 ?GiB.* 3 ?GiB free.* 1 ?GiB/);
});

test('a copy that takes more than its backup ends before the disk is full', async () => {
  const { clock, disk, done } = filling(GIB);
  const ended = assert.rejects(done, /needs more than 2 ?GiB/);
  await clock.advance(5000);
  disk.free = 0.9 * GIB;
  await clock.advance(1000);
  await ended;
});

test('a copy that fits runs to its end', async () => {
  const { clock, disk, done } = filling(GIB);
  disk.free = 1.1 * GIB;
  await clock.advance(60_000);
  await done;
});

test('a write that fails on the full disk before the next check is reported as a lack of space', async () => {
  const disk = { size: 10 * GIB, free: 3 * GIB };
  const createError = (shortage: DiskShortage): Error => createNoSpaceError('db', GIB, shortage);
  const options = { clock: new SimClock(), space: () => disk, bytes: GIB, createError };
  const fillDisk = (): Promise<void> => {
    disk.free = 0;
    return Promise.reject(new Error('ENOSPC'));
  };
  await assert.rejects(
    withDiskReserve({ ...options, signal: new AbortController().signal }, fillDisk),
    /needs more than/,
  );
});

test('copies that run together count what the others have yet to write', async () => {
  const [clock, claims, disk] = [new SimClock(), new DiskClaims(), { size: 10 * GIB, free: 3 * GIB }];
  const copy = (bytes: number): Promise<void> => {
    const createError = (shortage: DiskShortage): Error => createNoSpaceError('db', bytes, shortage);
    const options = { clock, space: () => disk, bytes, createError, signal: new AbortController().signal };
    return claims.run(options, (signal) => sleep(clock, 60_000, signal));
  };
  const first = copy(1.5 * GIB);
  await assert.rejects(copy(GIB), { code: 'COPY_NO_SPACE' });
  disk.free -= GIB;
  const second = copy(0.4 * GIB);
  await clock.advance(60_000);
  await Promise.all([first, second]);
  await Promise.all([copy(GIB), clock.advance(60_000)]);
});
