import assert from 'node:assert/strict';
import test from 'node:test';
import { UNCONFIRMED_BYTES_MAX } from '../../protocol/terminal.js';
import { TerminalInputSender } from './input-sender.js';

test('keys: a large paste is sent whole and in order, no faster than it is confirmed', () => {
  const sent: Buffer[] = [];
  const keys = new TerminalInputSender((data) => sent.push(Buffer.from(data, 'base64')));
  const paste = 'é€😀'.repeat(UNCONFIRMED_BYTES_MAX / 4);
  keys.add(Buffer.from(paste));
  keys.add(Buffer.from('\r'));
  assert.equal(sent.length, 0);
  keys.open();
  assert.equal(Buffer.concat(sent).length, UNCONFIRMED_BYTES_MAX);
  for (const piece of sent) keys.acknowledge(piece.length);
  assert.equal(Buffer.concat(sent).toString(), `${paste}\r`);
});
