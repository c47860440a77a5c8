import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import {
  UNCONFIRMED_BYTES_MAX,
  type ShellSize,
  type TerminalInput,
  type TerminalItem,
} from '../../protocol/terminal.js';
import { bridgeShell } from './bridge.js';

const CHUNK = Buffer.alloc(UNCONFIRMED_BYTES_MAX / 4, 'y\n');

function joined() {
  const clock = new SimClock();
  const items: TerminalItem[] = [];
  const writes: (() => void)[] = [];
  const resizes: { size: ShellSize; done: (answer?: unknown) => void }[] = [];
  const stream = new Duplex({ read: () => undefined, write: (_, __, done) => void writes.push(done) });
  let send: (input: TerminalInput) => void = () => undefined;
  void bridgeShell(
    { stream, resize: (size) => new Promise((done) => resizes.push({ size, done })) },
    { rows: 1, columns: 80 },
    { write: (item) => items.push(item) > 0, onDrain: () => undefined, onInput: (listener) => (send = listener) },
    clock,
  );
  const output = (): Buffer =>
    Buffer.concat(items.flatMap((item) => (item.is === 'output' ? [Buffer.from(item.data, 'base64')] : [])));
  const type = (keys: string | Buffer): void => send({ is: 'keys', data: Buffer.from(keys).toString('base64') });
  return { clock, items, writes, resizes, stream, send, output, type };
}

test('terminal: output waits until the tab has confirmed what it got', async () => {
  const { clock, stream, send, output } = joined();
  for (let count = 0; count < 20; count++) {
    stream.push(CHUNK);
    await clock.advance(0);
  }
  assert.equal(output().length, UNCONFIRMED_BYTES_MAX);
  send({ is: 'confirmation', bytes: CHUNK.length });
  await clock.advance(0);
  assert.equal(output().length, UNCONFIRMED_BYTES_MAX + CHUNK.length);
});

test('terminal: Ctrl-C skips to the end of a flood, and drops nothing of other output', async () => {
  const { clock, stream, output, type } = joined();
  type('\x03');
  stream.push(CHUNK);
  await clock.advance(0);
  assert.equal(output().length, CHUNK.length);

  for (let count = 0; count < 100; count++) stream.push(CHUNK);
  stream.push('$ ');
  await clock.advance(0);
  type('\x03');
  await clock.advance(1_000);
  assert.ok(output().toString().endsWith('y\n$ '));
  assert.ok(output().length < 2 * UNCONFIRMED_BYTES_MAX);
});

test('terminal: input is confirmed when the shell has taken it, and a tab may not send more than its share', async () => {
  const { clock, items, writes, type } = joined();
  type(Buffer.alloc(UNCONFIRMED_BYTES_MAX));
  await clock.advance(0);
  assert.deepEqual(items, [{ is: 'open' }]);
  writes[0]?.();
  await clock.advance(0);
  assert.deepEqual(items.at(-1), { is: 'confirmation', bytes: UNCONFIRMED_BYTES_MAX });
  type(Buffer.alloc(UNCONFIRMED_BYTES_MAX));
  assert.throws(() => type('x'), { code: 'LIMIT_REACHED' });
});

test('terminal: of the sizes that come while one is set, only the last is set', async () => {
  const { clock, resizes, send } = joined();
  for (const rows of [2, 3, 4]) send({ is: 'size', size: { rows, columns: 80 } });
  resizes[0]?.done();
  await clock.advance(0);
  assert.deepEqual(
    resizes.map(({ size }) => size.rows),
    [1, 4],
  );
});
