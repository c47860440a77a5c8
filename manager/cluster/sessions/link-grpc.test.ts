import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn } from '../../../lib/clock.js';
import { StreamLink } from './link-grpc.js';

test('link: all that comes during a write goes into the next one, or out before the link ends', async () => {
  const writes: { text: string; written: () => void }[] = [];
  const link = new StreamLink<Buffer, object>({
    stream: {
      write: ({ messages }, written) => writes.push({ text: messages.join(''), written }),
      on: () => undefined,
    },
    sent: { encode: (bytes) => bytes },
    received: { decode: (bytes) => bytes },
    hangUp: () => undefined,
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
