import assert from 'node:assert/strict';
import test from 'node:test';
import { formatAddr } from '../../proto/rpc/address.js';
import {
  resolvePromotedAddress,
  resolveAdvertiseAddress,
  resolveAdvertiseAddressForJoin,
  listClientFacingNames,
  toBindAddress,
  resolveListenAddress,
  toLocalDialAddress,
  parseHostPort,
  type InterfaceAddress,
} from './interfaces.js';

const loopback: InterfaceAddress = { interface: 'lo', address: '127.0.0.1', internal: true };
const eth0: InterfaceAddress = { interface: 'eth0', address: '10.0.0.5', internal: false };
const eth0v6: InterfaceAddress = { interface: 'eth0', address: 'fd00::5', internal: false };
const linkLocal: InterfaceAddress = { interface: 'eth0', address: 'fe80::1', internal: false };
const docker0: InterfaceAddress = { interface: 'docker0', address: '172.17.0.1', internal: false };
const eth1: InterfaceAddress = { interface: 'eth1', address: '192.168.7.9', internal: false };
const everywhere = { host: '0.0.0.0', port: 2377 };

test('address: separates host and port, with IPv6 in brackets or bare', () => {
  const cases: [string, string][] = [
    ['10.0.0.1', '10.0.0.1:2377'],
    ['10.0.0.1:4000', '10.0.0.1:4000'],
    ['[fd00::1]:4000', '[fd00::1]:4000'],
    ['fd00::1', '[fd00::1]:2377'],
    ['node1', 'node1:2377'],
  ];
  for (const [text, expected] of cases) assert.equal(formatAddr(parseHostPort(text, '--x')), expected, text);
});

test('address: errors name the flag and the value', () => {
  for (const text of ['', '10.0.0.1:0', '10.0.0.1:65536', 'a:b', '[fd00::1']) {
    assert.throws(
      () => parseHostPort(text, '--listen-addr'),
      { code: 'INVALID_FIELD', message: /--listen-addr/ },
      text,
    );
  }
});

test('address: the only address is advertised; loopback, link-local addresses and container bridges do not count', () => {
  assert.deepEqual(resolveAdvertiseAddress('', everywhere, [loopback, eth0, eth0v6, linkLocal, docker0]), {
    host: '10.0.0.5',
    port: 2377,
  });
  assert.deepEqual(resolveAdvertiseAddress('', everywhere, [loopback, eth0v6, linkLocal]), {
    host: 'fd00::5',
    port: 2377,
  });
});

test('address: with several addresses or none, --advertise-addr is required, and the error lists them', () => {
  assert.throws(() => resolveAdvertiseAddress('', everywhere, [eth0, eth1]), {
    code: 'ADDRESS_UNCLEAR',
    message: /10\.0\.0\.5 on eth0, 192\.168\.7\.9 on eth1/,
  });
  assert.throws(() => resolveAdvertiseAddress('', everywhere, [loopback]), { code: 'ADDRESS_UNCLEAR' });
});

test('address: a host that others reach over IPv6 also listens there', () => {
  assert.equal(toBindAddress('0.0.0.0:2377', '[fd00::5]:2377'), '[::]:2377');
  assert.equal(toBindAddress('0.0.0.0:2377', '10.0.0.5:2377'), '0.0.0.0:2377');
  assert.equal(toBindAddress('10.0.0.5:2377', '[fd00::5]:2377'), '10.0.0.5:2377');
});

test("address: clients use the host's own addresses before those of bridges, and never those of its containers", () => {
  const veth: InterfaceAddress = { interface: 'veth12ab', address: 'fe80::2', internal: false };
  const found = listClientFacingNames(['swarm.example.com'], '203.0.113.7:2377', [
    loopback,
    docker0,
    veth,
    eth0,
    linkLocal,
  ]);
  const own = ['127.0.0.1', '10.0.0.5', 'fe80::1', '172.17.0.1'];
  assert.deepEqual(found, ['swarm.example.com', '203.0.113.7', ...own]);
});

test('address: flags may name an interface, and override the automatic choice', () => {
  assert.deepEqual(resolveAdvertiseAddress('eth1', everywhere, [eth0, eth1]), { host: '192.168.7.9', port: 2377 });
  assert.deepEqual(resolveAdvertiseAddress('203.0.113.9:4000', everywhere, [eth0]), {
    host: '203.0.113.9',
    port: 4000,
  });
  assert.deepEqual(resolveListenAddress('eth0:4001', [eth0]), { host: '10.0.0.5', port: 4001 });
  assert.deepEqual(resolveAdvertiseAddress('', { host: '10.0.0.5', port: 4001 }, [eth0, eth1]), {
    host: '10.0.0.5',
    port: 4001,
  });
  // Written in the system's form. Otherwise the host would not recognize its own address, and could not follow a
  // change.
  assert.deepEqual(resolveAdvertiseAddress('FD00:0::5', everywhere, [eth0v6]), { host: 'fd00::5', port: 2377 });
  assert.throws(() => resolveListenAddress('eth9', [eth0]), { code: 'INVALID_FIELD', message: /eth9/ });
  for (const bad of ['0.0.0.0', '[::]', 'fe80::1', 'fe80::1%eth0', '[fe80::1%eth0]:2377', '224.0.0.1'])
    assert.throws(() => resolveAdvertiseAddress(bad, everywhere, [eth0]), { code: 'INVALID_FIELD' }, bad);
});

test('address: a listen address that other nodes cannot reach needs an advertised one', () => {
  const listen = { host: 'fe80::1%eth0', port: 2377 };
  assert.throws(() => resolveAdvertiseAddress('', listen, [eth0]), {
    code: 'INVALID_FIELD',
    message: /--listen-addr "\[fe80::1%eth0\]:2377"/,
  });
  assert.deepEqual(resolveAdvertiseAddress('10.0.0.5', listen, [eth0]), { host: '10.0.0.5', port: 2377 });
});

test('address: a joining node with several addresses advertises the one from which it reaches its managers', async () => {
  // The kernel reaches 127.0.0.1 from 127.0.0.1, whatever other addresses there are.
  const towards = (managers: string[], flag = '') =>
    resolveAdvertiseAddressForJoin(managers, flag, everywhere, [eth0, eth1]);
  assert.deepEqual(await towards(['127.0.0.1:4000']), { host: '127.0.0.1', port: 2377 });
  assert.deepEqual(await towards(['no.such.host.invalid:2377', '127.0.0.1:4000']), { host: '127.0.0.1', port: 2377 });
  assert.deepEqual(await towards(['127.0.0.1:4000'], 'eth1'), { host: '192.168.7.9', port: 2377 });
  await assert.rejects(towards([]), { code: 'ADDRESS_UNCLEAR', message: /10\.0\.0\.5 on eth0/ });
  await assert.rejects(towards(['127.0.0.1:4000'], 'eth9'), { code: 'INVALID_FIELD' });
});

test('address: finds the address of a worker that joined without one and is promoted, and that of its own server', async () => {
  assert.equal(await resolvePromotedAddress('10.0.0.5:4001', []), '10.0.0.5:4001');
  assert.equal(toLocalDialAddress('0.0.0.0:2377'), '127.0.0.1:2377');
  assert.equal(toLocalDialAddress('[::]:2377'), '[::1]:2377');
  assert.equal(toLocalDialAddress('10.0.0.5:4001'), '10.0.0.5:4001');
});
