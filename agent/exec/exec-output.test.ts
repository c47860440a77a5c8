import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { ExecOutput } from './exec-output.js';

const CHUNK = 64 * 1024;
const MEGABYTE = 1024 ** 2;

function frame(stream: number, data: Buffer): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(data.length, 4);
  return Buffer.concat([header, data]);
}

/** Nobody consumes the output of a command that prints `bytes`. `sent` is what the engine has got rid of. */
function unread(bytes: number, isRunning: () => Promise<boolean>, clock = new SimClock()) {
  const engine = { sent: 0, errors: '' };
  function* frames(): Generator<Buffer> {
    yield frame(2, Buffer.from('note'));
    for (; engine.sent < bytes; engine.sent += CHUNK) yield frame(1, Buffer.alloc(CHUNK));
  }
  const onErrors = (data: Buffer): void => void (engine.errors += data.toString());
  const output = new ExecOutput(Readable.from(frames(), { objectMode: false }), {
    clock,
    isRunning,
    onStderr: onErrors,
  });
  return { clock, engine, output };
}

const never = (): Promise<boolean> => new Promise(() => undefined);

test('while the command runs, a slow consumer slows it down', async () => {
  const { clock, engine, output } = unread(3 * MEGABYTE, () => Promise.resolve(true));
  await clock.advance(10_000);
  assert.ok(engine.sent < MEGABYTE);
  assert.deepEqual(
    [(await buffer(output.data)).length, engine.errors, output.mayBeTruncated],
    [3 * MEGABYTE, 'note', false],
  );
  assert.equal(clock.next(), undefined);
});

test('when the engine no longer says that it runs, the rest is read before the engine would drop it', async () => {
  for (const isRunning of [never, () => Promise.resolve(false)]) {
    const { clock, engine, output } = unread(3 * MEGABYTE, isRunning);
    await clock.advance(1000);
    assert.equal(engine.sent, 3 * MEGABYTE);
    await clock.advance(10_000);
    assert.deepEqual([(await buffer(output.data)).length, output.mayBeTruncated], [3 * MEGABYTE, false]);
  }
});

test('an engine that hangs does not fill the memory', async () => {
  const { clock, engine } = unread(Infinity, never);
  await clock.advance(10_000);
  assert.ok(engine.sent <= 65 * MEGABYTE);
});

test('if swarmd itself stood still just before the end, the output is in doubt', async () => {
  class Stalling extends SimClock {
    stood = 0;
    override monotonic = (): number => super.monotonic() + this.stood;
  }
  for (const [megabytes, mayBeCut] of [
    [0.5, false],
    [2, true],
    [8, false],
  ] as const) {
    const clock = new Stalling();
    const { output } = unread(megabytes * MEGABYTE, () => Promise.resolve(true), clock);
    await clock.advance(1000);
    clock.stood = 3000;
    await buffer(output.data);
    assert.equal(output.mayBeTruncated, mayBeCut, `${megabytes} MB`);
  }
});
