import assert from 'node:assert/strict';
import test from 'node:test';
import { formatAddr, parseAddr, parseListenAddr, parseServerNames } from './address.js';

test('address: a server listens at one address, or with only a port at all of them', () => {
  for (const text of ['10.0.0.1:9323', '[fd00::1]:9323', 'localhost:9323', ':9323'])
    assert.equal(formatAddr(parseListenAddr(text, '--metrics', 9323)), text);
  assert.equal(parseListenAddr(':9323', '--metrics', 9323).host, '', 'Node.js takes that as every address');
  for (const text of ['9323', '10.0.0.1', ':', ':99999', '', 'a b:1'])
    assert.throws(() => parseListenAddr(text, '--metrics', 9323), {
      code: 'INVALID_FIELD',
      message: /--metrics.*ADDRESS:PORT, such as 10\.0\.0\.1:9323, or :9323 for all addresses/,
    });
});

test('address: a link-local address may have the name of any interface', () => {
  for (const name of ['eth0', 'eth0.100', 'br-lan', 'wan@1'])
    assert.deepEqual(parseAddr(`[fe80::1%${name}]:2377`), { host: `fe80::1%${name}`, port: 2377 });
  for (const addr of ['[fe80::1%]:1', '[fe80::1%a b]:1', '[fe80::1%a]b]:1'])
    assert.throws(() => parseAddr(addr), { code: 'INVALID_FIELD' });
});

test('address: a name of a server has no port and no scheme', () => {
  const names = ['swarm.example.com', '203.0.113.7', 'fd00::1', 'h-1'];
  assert.deepEqual(parseServerNames(names.join(), '--api-name'), names);
  for (const text of ['', 'a,', 'a:2376', 'tcp://a', '*.example.com', 'a b'])
    assert.throws(() => parseServerNames(text, '--api-name'), { code: 'INVALID_FIELD', message: /--api-name/ }, text);
});
