import assert from 'node:assert/strict';
import test from 'node:test';
import type { ManagerDialer } from '../../proto/rpc/transport.js';
import { LeaderLink } from './leader-link.js';

function setUp() {
  const seen: string[] = [];
  const identity = { current: {} };
  const connect = (_: unknown, addr: string) => {
    seen.push(`open ${addr}`);
    return { close: () => seen.push(`close ${addr}`) };
  };
  return { seen, identity, link: new LeaderLink({ identity, connect } as unknown as ManagerDialer) };
}
const answer = (): Promise<void> => Promise.resolve();

test('leader link: calls share a connection until the leader or the certificate changes, or one fails', async () => {
  const { seen, identity, link } = setUp();
  await link.call('a', answer);
  await link.call('a', answer);
  await link.call('b', answer);
  assert.deepEqual(seen.splice(0), ['open a', 'close a', 'open b']);
  identity.current = {};
  await link.call('b', answer);
  assert.deepEqual(seen.splice(0), ['close b', 'open b']);
  await assert.rejects(link.call('b', () => Promise.reject(new Error('gone'))));
  await link.call('b', answer);
  assert.deepEqual(seen, ['close b', 'open b']);
});

test('leader link: a connection closes only after its last call', async () => {
  const { seen, link } = setUp();
  const running = link.call('a', answer);
  link.disconnect();
  assert.deepEqual(seen, ['open a']);
  await running;
  assert.deepEqual(seen, ['open a', 'close a']);
});
