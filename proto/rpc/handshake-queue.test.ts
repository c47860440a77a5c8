import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { nextTurn } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { HandshakeQueue } from './handshake-queue.js';

function setUp() {
  const begun: string[] = [];
  const queue = new HandshakeQueue<PassThrough>((socket) => begun.push(String(socket.read())));
  const connect = (...said: string[]): PassThrough => {
    const socket = new PassThrough();
    queue.add(socket);
    for (const text of said) socket.write(text);
    return socket;
  };
  return { begun, connect };
}
async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

test('handshakes: a few begin in each turn, the oldest first, with all that their clients have sent', async () => {
  const { begun, connect } = setUp();
  for (const name of 'abcde') connect(name, '!');
  await turns(2);
  assert.deepEqual(begun, ['a!', 'b!']);
  await turns(2);
  assert.deepEqual(begun, ['a!', 'b!', 'c!', 'd!', 'e!']);
});

test('handshakes: none begins for a client that has left, is silent, or sends too much', async () => {
  const { begun, connect } = setUp();
  connect('stays');
  connect('leaves').end();
  connect('breaks').destroy(new Error('ECONNRESET'));
  connect();
  const talker = connect('x', 'x'.repeat(limits.client_hello_bytes_max));
  await turns(5);
  assert.deepEqual([begun, talker.destroyed], [['stays'], true]);
});

test('handshakes: they wait while connections keep coming, but not for ever', async () => {
  const { begun, connect } = setUp();
  connect('first');
  for (let turn = 0; turn < limits.handshake_wait_turns_max; turn++) {
    assert.deepEqual(begun, []);
    connect();
    await nextTurn();
  }
  assert.deepEqual(begun, ['first']);
});
