import assert from 'node:assert/strict';
import test from 'node:test';
import { chooseEndpoint, type EndpointSearch } from './endpoint.js';

test('tunnel endpoint: a peer that stops replying is tried at its next address', () => {
  const peer = { addr: '192.0.2.1', other_addrs: ['192.0.2.2'], encryption: 'ready' as const };
  let search: EndpointSearch | undefined;
  const check = (now: number, sent: number): string => {
    const found = { endpoint: '192.0.2.1:51820', hasHandshake: true, received: 100, sent, allowed: '', keepalive: '' };
    const chosen = chooseEndpoint(search, { peer, port: 51820, found, now });
    search = chosen.search;
    return chosen.endpoint;
  };
  assert.deepEqual(
    [check(0, 100), check(1_000, 5_000), check(10_000, 9_000), check(17_000, 9_000)],
    ['192.0.2.1:51820', '192.0.2.1:51820', '192.0.2.1:51820', '192.0.2.2:51820'],
  );
});
