/** The daemon's timers survive a system call that fails, but not a mistake of the program. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { AssertionFailure } from '../lib/assert.js';
import { SimClock, type Clock } from '../lib/clock.js';
import { createLog, silentLog as log } from '../lib/log.js';
import { DiskSpaceMonitor } from './disk-space.js';
import { createRotatingLog } from './own-log.js';
import type { NodeState } from './state/directory.js';
import { AddressWatcher } from './address/watch.js';

const state = { advertiseAddr: '10.0.0.5:2377', advertiseInterface: 'eth0' } as NodeState;
const nothing = (): void => undefined;

/** Each calls `call` where it asks the system, and has a notice if that returns. */
const TIMERS: Record<string, (clock: Clock, call: () => void) => { start(): void; notice: string }> = {
  addresses: (clock, call) => {
    const interfaces = (): [] => {
      call();
      return [];
    };
    return new AddressWatcher({ interfaces, clock, log, state: () => state, onMoved: nothing });
  },
  'free space': (clock, call) => {
    const freeBytes = (): number => {
      call();
      return 0;
    };
    return new DiskSpaceMonitor({
      folder: '/state',
      freeBytes,
      clock,
      log,
      onChange: nothing,
      listDiskFillers: () => [],
    });
  },
};

for (const [name, create] of Object.entries(TIMERS)) {
  test(`failed system calls: the check of ${name} continues after one, but not after a broken invariant`, async () => {
    const clock = new SimClock();
    let failure: Error | undefined = Object.assign(new Error('failed'), { code: 'EMFILE', syscall: 'open' });
    const timer = create(clock, () => {
      if (failure) throw failure;
    });
    timer.start();
    await clock.advance(60_000);
    assert.equal(timer.notice, '');
    failure = undefined;
    await clock.advance(60_000);
    assert.notEqual(timer.notice, '');
    failure = new AssertionFailure('broken');
    await assert.rejects(clock.advance(60_000), AssertionFailure);
  });
}

test('failed system calls: a log file that cannot be rotated is still written', (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'log-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = join(dir, 'swarmd.log');
  mkdirSync(`${path}.1`);
  const own = createLog('info', createRotatingLog(path, openSync(path, 'a'), 200));
  for (let i = 0; i < 10; i++) own.info({ i }, 'a line');
  assert.match(readFileSync(path, 'utf8'), /"i":9/);
});
