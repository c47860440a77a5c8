import assert from 'node:assert/strict';
import test from 'node:test';
import { parsePortListeners } from './listeners.js';

const SS = `
udp   UNCONN 0      0         127.0.0.53%lo:53        0.0.0.0:*    users:(("systemd-resolve",pid=300,fd=13))
udp   UNCONN 0      0             10.0.1.1:335        0.0.0.0:*    users:(("node",pid=77,fd=30))
udp   UNCONN 0      0            127.0.0.1:53         0.0.0.0:*    users:(("dnsmasq",pid=301,fd=4))
tcp   LISTEN 0      4096         127.0.0.1:9302       0.0.0.0:*    users:(("python3",pid=1234,fd=3))
tcp   LISTEN 0      511            0.0.0.0:80         0.0.0.0:*    users:(("nginx",pid=12,fd=6),("nginx",pid=13,fd=6))
tcp   LISTEN 0      511               [::]:80            [::]:*    users:(("nginx",pid=12,fd=7),("nginx",pid=13,fd=7))
tcp   LISTEN 0      64                   *:2049             *:*
`;

test('listeners: finds each program once for both IP families, without this daemon and other ports', () => {
  const on = (...ports: string[]) => parsePortListeners(SS, ports, 77).map(({ port, program }) => `${port} ${program}`);
  assert.deepEqual(on('tcp/80', 'tcp/9302'), ['tcp/9302 python3', 'tcp/80 nginx']);
  assert.deepEqual(on('udp/53', 'udp/335'), ['udp/53 dnsmasq'], 'systemd-resolved keeps its address');
  assert.deepEqual(on('tcp/2049'), ['tcp/2049 '], 'the kernel');
  assert.deepEqual(on('tcp/53', 'udp/80', 'tcp/8'), []);
});
