// Tier: promises
import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import test, { type TestContext } from 'node:test';
import { Host, tasksIn, until, web, unary } from './testing/hosts.js';

/** Returns another host with a copy of this one's state directory. This one is stopped during the copy. */
async function cloned(t: TestContext, host: Host): Promise<Host> {
  await host.stop();
  const copy = await Host.make(t);
  await cp(host.stateDir, copy.stateDir, { recursive: true });
  await host.start();
  return copy;
}

test('copies: of two workers with the same state directory, the later one is refused; both hosts and the managers say why', async (t) => {
  const [manager, worker] = [await (await Host.make(t)).start(), await (await Host.make(t)).start()];
  await manager.init();
  const { node_id } = await worker.joinAs('worker', manager);
  await unary(manager.control, 'CreateService', web(4));
  await tasksIn(manager, 'running', 4);
  const copy = await cloned(t, worker);
  await until('the node is back', async () => {
    const { nodes } = await unary(manager.control, 'ListNodes', {});
    return nodes.every(({ status }) => status?.state === 'ready') && (await worker.status()).error === '';
  });
  await copy.start();
  await until('the copy is refused', async () => /^this machine is a copy of node/.test((await copy.status()).error));
  await until('the other says so, too', async () => /^not alone: another machine/.test((await worker.status()).error));
  const { status } = await unary(manager.control, 'GetNode', { ref: node_id });
  assert.match(status?.message ?? '', /^not alone: .* run "swarm leave" there/);
  await until('nothing runs on the copy', () => {
    return Promise.resolve(copy.engine.containers.every((container) => container.state !== 'running'));
  });
  await tasksIn(manager, 'running', 4);

  await copy.stop();
  await copy.start();
  assert.match((await copy.status()).error, /^this machine is a copy of node/);
  await unary(copy.local, 'Leave', {});
  assert.equal((await unary(manager.control, 'GetNode', { ref: node_id })).status?.state, 'ready');
  const again = await copy.joinAs('worker', manager);
  assert.notEqual(again.node_id, node_id);
});

test('copies: a manager that still answers at its old address prevents its clone from running as the same node; the clone can leave safely', async (t) => {
  const host = await (await Host.make(t)).start();
  const { node_id } = await host.init();
  const copy = await cloned(t, host);
  copy.interfaces = [{ interface: 'lo', address: '127.0.0.2', internal: true }];
  await copy.start();
  const { error, manager } = await copy.status();
  assert.match(error, new RegExp(`^this machine is a copy of node ${node_id}, which runs at 127.0.0.1`));
  assert.equal(manager, null);
  await unary(copy.local, 'Leave', {});
  assert.equal((await host.status()).manager?.quorum, true);
});

test('copies: a manager that has moved is not a copy', async (t) => {
  const host = await (await Host.make(t)).start();
  await host.init();
  await host.stop();
  host.interfaces = [{ interface: 'lo', address: '127.0.0.2', internal: true }];
  await host.start();
  const { error, manager, advertise_addr } = await host.status();
  assert.deepEqual([error, manager?.leader], ['', true]);
  assert.match(advertise_addr, /^127\.0\.0\.2:/);
});
