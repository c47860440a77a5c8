import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { test } from 'node:test';
import { isAcknowledging, parseQueuedConnections, parseRetransmissions } from './tcp-table.js';

const HEADER = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';

test('tcp table: open connections are found by their ports and the address of the peer, in IPv4 and IPv6', () => {
  const at = (host: string, port: number, localPort = 2377) => ({ localPort, peer: { host, port } });
  const v4 = parseRetransmissions(
    [
      HEADER,
      '   0: 0100007F:0949 0200007F:D431 01 00000010:00000000 01:00000015 0000000A     0        0 1 1',
      '   1: 0100007F:0949 0200007F:D432 01 00000040:00000007 00:00000000 00000000     0        0 1 1',
      '   2: 0100007F:0949 0200007F:D433 06 00000020:00000000 00:00000000 00000000     0        0 0 3',
      '   3: 0100007F:0949 0200007F:D434 01 00000020:00000000 04:00000010 00000000     0       12 1 1',
    ].join('\n'),
  );
  assert.equal(v4(at('127.0.0.2', 0xd431)), 10);
  assert.equal(v4(at('::ffff:127.0.0.2', 0xd432)), 0);
  assert.equal(v4(at('127.0.0.2', 0xd434)), 12, 'probes count');
  for (const other of [at('127.0.0.3', 0xd432), at('127.0.0.2', 0xd432, 80), at('127.0.0.2', 0xd433)])
    assert.equal(v4(other), undefined);
  const mapped = '0000000000000000FFFF00000100007F';
  const global = 'B80D0120000000000000000001000000'; // 2001:db8::1
  const v6 = parseRetransmissions(
    [
      HEADER,
      `   0: ${mapped}:0949 ${mapped}:D431 01 00000003:00000000 01:00000015 00000003 0 0 1`,
      `   1: ${global}:0949 ${global}:D431 01 00000004:00000000 01:00000015 00000004 0 0 1`,
    ].join('\n'),
  );
  assert.equal(v6(at('127.0.0.1', 0xd431)), 3);
  assert.equal(v6(at('2001:DB8:0::1', 0xd431)), 4);
});

test(
  'tcp table: a host acknowledges although its process reads nothing and its buffer is full',
  { skip: process.platform !== 'linux' && 'the kernel’s table is Linux’s' },
  async (t) => {
    const server = net.createServer((socket) => t.after(() => socket.pause().destroy()));
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as net.AddressInfo;
    const client = net.connect(port, '127.0.0.1');
    await once(client, 'connect');
    const connection = { localPort: client.localPort ?? 0, peer: { host: '127.0.0.1', port } };
    client.write(Buffer.alloc(64 << 20));
    assert.equal(await isAcknowledging(connection), true);
    assert.ok(client.writableLength > 0);
    client.destroy();
    await once(client, 'close');
    assert.equal(await isAcknowledging(connection), false);
  },
);

test('tcp table: an incoming connection is queued until its program has accepted and read it', () => {
  const row = (local: string, remote: string, state: string, unread: number, inode: number): string =>
    `   0: 0500000A:${local} 0900000A:${remote} ${state} 00000000:0000000${unread} 00:00000000 00000000 0 0 ${inode} 1`;
  const queued = [row('0050', 'D002', '01', 0, 0), row('0050', 'D003', '01', 9, 71)];
  const others = [
    row('0050', '0000', '0A', 1, 70), // the listening socket
    row('0050', 'D001', '03', 0, 0), // a handshake, which anybody can leave open
    row('0050', 'D004', '01', 0, 72), // idle
    row('0050', 'D005', '08', 1, 0), // closed by its client
    row('0050', 'D006', '06', 0, 0), // ended
    row('C000', '1538', '01', 9, 73), // outgoing
  ];
  assert.deepEqual(
    parseQueuedConnections([HEADER, ...queued, ...others, ''].join('\n')),
    ['D002', 'D003'].map((port) => ({ key: `0500000A:0050 0900000A:${port}`, isAccepted: port === 'D003' })),
  );
});
