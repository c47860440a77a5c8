import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { StreamLink } from './link-grpc.js';

test('link: all that comes during a write goes into the next one, or out before the link ends', async () => {
  const writes: { text: string; written: () => void }[] = [];
  const link = new StreamLink<Buffer, object>({
    stream: {
      write: ({ messages }, written) => writes.push({ text: messages.join(''), written }),
      on: () => undefined,
    },
    encoder: { encode: (bytes) => bytes },
    decoder: { decode: (bytes) => bytes },
    endStream: () => undefined,
  });
  for (const text of 'abcd') {
    link.send(Buffer.from(text));
    await nextTurn();
  }
  writes[0]?.written();
  link.send(Buffer.from('e'));
  link.close(new Error('over'));
  assert.equal(writes.map(({ text }) => text).join(), 'a,bcd,e');
});

test('link: a queue of several batches is written before the link ends', () => {
  const events: string[] = [];
  const link = new StreamLink<Buffer, object>({
    stream: { write: ({ messages }) => events.push(messages.join('').charAt(0)), on: () => undefined },
    encoder: { encode: (bytes) => bytes },
    decoder: { decode: (bytes) => bytes },
    endStream: () => void events.push('end'),
  });
  for (const letter of 'abc') link.send(Buffer.alloc(limits.relay_batch_bytes_max, letter));
  link.close(new Error('over'));
  assert.deepEqual(events, ['a', 'b', 'c', 'end']);
});
