import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { test } from 'node:test';
import { hasAcknowledgedAll, unacknowledgedBytes } from './tcp-table.js';

const HEADER = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';

test('tcp table: open connections are found by address and port, in IPv4 and IPv6', () => {
  const v4 = [
    HEADER,
    '   0: 0100007F:0949 0200007F:D431 01 00000010:00000000 01:00000015 00000000     0        0 1 1',
    '   1: 0100007F:0949 0200007F:D432 01 00000000:00000007 00:00000000 00000000     0        0 1 1',
    '   2: 0100007F:0949 0200007F:D431 06 00000020:00000000 00:00000000 00000000     0        0 0 3',
  ].join('\n');
  assert.deepEqual(unacknowledgedBytes(v4)({ host: '127.0.0.2', port: 0xd431 }), [16]);
  assert.deepEqual(unacknowledgedBytes(v4)({ host: '::ffff:127.0.0.2', port: 0xd432 }), [0]);
  assert.deepEqual(unacknowledgedBytes(v4)({ host: '127.0.0.3', port: 0xd432 }), []);
  const mapped = '0000000000000000FFFF00000100007F';
  const global = 'B80D0120000000000000000001000000'; // 2001:db8::1
  const v6 = [
    HEADER,
    `   0: ${mapped}:0949 ${mapped}:D431 01 00000003:00000000 01:00000015 00000000 0 0 1`,
    `   1: ${global}:0949 ${global}:D431 01 00000004:00000000 01:00000015 00000000 0 0 1`,
  ].join('\n');
  assert.deepEqual(unacknowledgedBytes(v6)({ host: '127.0.0.1', port: 0xd431 }), [3]);
  assert.deepEqual(unacknowledgedBytes(v6)({ host: '2001:DB8:0::1', port: 0xd431 }), [4]);
});

test(
  'tcp table: the kernel acknowledges data that its process does not read; nothing is known of a closed connection',
  { skip: process.platform !== 'linux' && 'the kernel’s table is Linux’s' },
  async (t) => {
    const server = net.createServer((socket) => socket.pause()).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const { port } = server.address() as net.AddressInfo;
    const client = net.connect(port, '127.0.0.1');
    await once(client, 'connect');
    await new Promise((resolve) => client.write('hello', resolve));
    while (!(await hasAcknowledgedAll({ host: '127.0.0.1', port }))); // soon, but maybe not at the first check
    client.destroy();
    await once(client, 'close');
    assert.equal(await hasAcknowledgedAll({ host: '127.0.0.1', port }), false);
  },
);
