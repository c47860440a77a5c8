import assert from 'node:assert/strict';
import test from 'node:test';
import { atEndOfTurn } from './clock.js';
import { bytesBetween, inTurns, joined } from './pieces.js';

const pieces = ['ab', '', 'c', 'defghij'].map((text) => Buffer.from(text));

test('pieces: every range has the bytes of the whole', async () => {
  const whole = await joined(pieces);
  assert.equal(whole.toString(), 'abcdefghij');
  for (let start = 0; start <= 11; start++)
    for (let end = start; end <= 12; end++)
      assert.deepEqual(bytesBetween(pieces, start, end), whole.subarray(start, end));
});

test('pieces: large ones are cut, and other events run between the parts', async () => {
  const seen: string[] = [];
  const take = (part: Uint8Array): void => {
    seen.push(Buffer.from(part).toString());
    atEndOfTurn(() => seen.push('|'));
  };
  await inTurns(pieces, take, 3);
  assert.equal(seen.join(' '), 'ab c | | def | ghi | j');
});
