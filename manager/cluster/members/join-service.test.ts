import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { Membership } from '../../../proto/load.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { formatAddr, parseAddr } from '../../../proto/rpc/address.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { LiveIdentity } from '../../../proto/rpc/identity.js';
import { RpcServer } from '../../../proto/rpc/server.js';
import { createTlsDialer } from '../../../proto/rpc/transport.js';
import { TestRoot } from '../../../proto/testing/rpc.js';
import { changeMembership, type RaftMembership as Group } from '../../../raft/membership.js';
import { storeWith } from '../../testing/store.js';
import type { GroupLeader } from './group.js';
import { createMembershipHandlers } from './join-service.js';

const clock = new SystemClock();

/**
 * Lets `c`, a manager that listens, ask `a`, the leader of `group`, to join. Returns what `a` does, in order. `lost`: a
 * manager that was at c's address before, and how that address was written. `level`: the cluster's.
 */
async function joinOf(
  t: TestContext,
  group: Group,
  { empty, lost, level = 0 }: { empty: boolean; level?: number; lost?: { id: string; host: string } },
): Promise<string[]> {
  const root = await TestRoot.create(clock, 'c1');
  const [a, c] = await Promise.all(['a', 'c'].map(async (id) => new LiveIdentity(await root.identity(id))));
  assert.ok(a && c);
  const manager_status = { leader: false, reachability: 'reachable', addr: '127.0.0.1:1' } as const;
  const node = makeNode({ id: 'c', spec: { role: 'manager' }, manager_status });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c1', feature_level: level }) },
    { action: 'create', kind: 'node', object: node },
  ]);
  const steps: string[] = [];
  let membership = group;
  store.watch(({ events }) => {
    for (const { object } of events) {
      if (!('manager_status' in object)) continue;
      const { manager_status: member, status } = object;
      if (member && object.id === 'c')
        assert.equal(status.addr, parseAddr(member.addr).host, 'its node is where its manager is');
      steps.push(member ? 'writes where it is' : 'writes that it is none');
    }
  });
  const leader: GroupLeader = {
    group: 'g1',
    status: () => ({ id: 'a', role: 'leader', leader: 'a', commit: 1, membership }),
    readBarrier: () => Promise.resolve(void steps.push('makes sure that it leads')),
    changeMembers: (changes) => {
      for (const { kind, id } of changes) steps.push(`${kind} ${id}`);
      membership = changeMembership(membership, changes);
      return Promise.resolve();
    },
    transferLeadership: () => Promise.reject(new Error('not asked for')),
    onMembership: () => () => undefined,
  };
  const [server, called] = [new RpcServer({ clock, log: silentLog }), new RpcServer({ clock, log: silentLog })];
  t.after(() => Promise.all([server.close({ graceMs: 0 }), called.close({ graceMs: 0 })]));
  const hangUp = (id: string): void => void steps.push(`hangs up on ${id}`);
  server.addService(
    Membership.service,
    createMembershipHandlers({
      store,
      group: leader,
      dialer: createTlsDialer(a, clock),
      log: silentLog,
      closeConnections: hangUp,
    }),
  );
  const client = connect(Membership, { addr: await server.listenTls('127.0.0.1:0', a), identity: c });
  t.after(() => client.close());
  const addr = await called.listenTls(lost ? '[::1]:0' : '127.0.0.1:0', c);
  if (lost) {
    const status = { ...manager_status, addr: formatAddr({ ...parseAddr(addr), host: lost.host }) };
    const object = makeNode({ id: lost.id, spec: { role: 'manager' }, manager_status: status });
    await store.update(() => [{ action: 'create', kind: 'node', object }]);
    steps.length = 0;
  }
  await unary(client, 'Join', { addr, empty }).catch((error: unknown) => {
    steps.push(error instanceof Error && 'code' in error ? String(error.code) : 'throws');
  });
  return steps;
}

test('join-service: a member that has moved gets its new address, and so does its node', async (t) => {
  const group = { members: ['a', 'c'] };
  assert.deepEqual(await joinOf(t, group, { empty: false }), ['makes sure that it leads', 'writes where it is']);
});

test("join-service: a joining manager's connections end in the step that adds it, so its old messages do not count", async (t) => {
  assert.deepEqual(await joinOf(t, { members: ['a', 'b'] }, { empty: true }), [
    'makes sure that it leads',
    'writes where it is',
    'hangs up on c',
    'learner c',
  ]);
});

test('join-service: a voter that returns with an empty log is removed before it is added again', async (t) => {
  assert.deepEqual(await joinOf(t, { members: ['a', 'b', 'c'] }, { empty: true }), [
    'makes sure that it leads',
    'remove c',
    'writes where it is',
    'hangs up on c',
    'learner c',
  ]);
});

test('join-service: the log of a removed member is invalid, which is stored before the member learns it', async (t) => {
  const group = { members: ['a', 'b'] };
  assert.deepEqual(await joinOf(t, group, { empty: false }), [
    'makes sure that it leads',
    'writes that it is none',
    'MANAGER_EXPELLED',
  ]);
});

test("join-service: a manager that answers at another's address has replaced it, however the address is written", async (t) => {
  const lost = { id: 'b', host: '0:0:0:0:0:0:0:1' };
  assert.deepEqual(await joinOf(t, { members: ['a', 'b'] }, { empty: true, lost }), [
    'makes sure that it leads',
    'writes that it is none',
    'remove b',
    'writes where it is',
    'hangs up on c',
    'learner c',
  ]);
});

test("join-service: a manager below the cluster's feature level is not added", async (t) => {
  const join = (level: number) => joinOf(t, { members: ['a', 'b'] }, { empty: true, level });
  assert.deepEqual(await join(FEATURE_LEVEL + 1), ['makes sure that it leads', 'MANAGER_TOO_OLD']);
  assert.ok((await join(FEATURE_LEVEL)).includes('learner c'));
});
