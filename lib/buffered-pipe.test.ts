import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PassThrough, Readable, Writable } from 'node:stream';
import test from 'node:test';
import { SystemClock } from './clock.js';
import { pipeBuffered } from './buffered-pipe.js';

const KIB = 1024;
const clock = new SystemClock();

test('pour: small pieces are written together, and all of them arrive', async () => {
  const pieces = Array.from({ length: 100 }, (_, i) => Buffer.alloc(4 * KIB, i));
  const writes: Buffer[] = [];
  const take = (chunks: { chunk: Buffer }[], done: () => void) => {
    writes.push(Buffer.concat(chunks.map(({ chunk }) => chunk)));
    setImmediate(done);
  };
  const to = new Writable({ write: (chunk: Buffer, _, done) => take([{ chunk }], done), writev: take });
  assert.equal(await pipeBuffered(Readable.from(pieces), to, clock), 400 * KIB);
  assert.deepEqual(Buffer.concat(writes), Buffer.concat(pieces));
  assert.ok(writes.length < 20, `${writes.length} writes`);
});

test('pour: only a few MiB are buffered if the receiver does not read', async () => {
  let made = 0;
  const from = new Readable({ read: () => void (from.push(Buffer.alloc(64 * KIB)), made++) });
  const waiting = [];
  const to = new Writable({ write: (_chunk, _encoding, done) => void waiting.push(done) });
  const end = assert.rejects(pipeBuffered(from, to, clock));
  await once(from, 'pause');
  const before = made;
  await new Promise((resolve) => setImmediate(resolve));
  assert.ok(made <= before + 1 && made * 64 * KIB < 6 * KIB * KIB, `${made} pieces`);
  from.destroy();
  await end;
});

test('pour: if one side is closed early, the other one is closed too', async () => {
  const [from, to] = [new PassThrough(), new PassThrough()];
  const end = assert.rejects(pipeBuffered(from, to, clock), /broke/);
  from.write('a');
  from.destroy(new Error('it broke'));
  await end;
  assert.ok(to.destroyed);

  const [source, reader] = [new PassThrough(), new PassThrough()];
  const gone = assert.rejects(pipeBuffered(source, reader, clock), { code: 'ERR_STREAM_PREMATURE_CLOSE' });
  reader.destroy();
  await gone;
  assert.ok(source.destroyed);
});
