import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn } from './clock.js';
import { copyPiecesRange, processInTurns, concatPieces } from './pieces.js';

const pieces = ['ab', '', 'c', 'defghij'].map((text) => Buffer.from(text));

test('pieces: every range has the bytes of the whole', async () => {
  const whole = await concatPieces(pieces);
  assert.equal(whole.toString(), 'abcdefghij');
  for (let start = 0; start <= 11; start++)
    for (let end = start; end <= 12; end++)
      assert.deepEqual(copyPiecesRange(pieces, start, end), whole.subarray(start, end));
});

test('pieces: large ones are cut, and other events run between the parts', async () => {
  const seen: string[] = [];
  const take = (part: Uint8Array): void => {
    seen.push(Buffer.from(part).toString());
    runAtEndOfTurn(() => seen.push('|'));
  };
  await processInTurns(pieces, take, 3);
  assert.equal(seen.join(' '), 'ab c | | def | ghi | j');
});
