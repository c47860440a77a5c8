import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import type { Transaction, TransactionInput } from '../../proto/gen/swarm/v1/Transaction.js';
import { getCodec } from '../../proto/messages.js';
import { makeCluster, makeNode, makeService, makeTask } from '../../proto/objects.js';
import { bytesOf } from '../testing/store.js';
import { MemoryStore } from './memory-store.js';
import { encodeTransaction } from './transaction.js';

const file = new URL('../../../manager/store/testdata/before-secrets.json', import.meta.url);
const written = JSON.parse(readFileSync(file, 'utf8')) as {
  log: string[];
  snapshot: string;
};

function fromLog(): MemoryStore {
  const store = new MemoryStore({ clock: new SimClock() });
  for (const [at, data] of written.log.entries())
    assert.ok(store.apply(at + 1, Buffer.from(data, 'base64')).applied, `entry ${at + 1}`);
  return store;
}

async function fromSnapshot(): Promise<MemoryStore> {
  const store = new MemoryStore({ clock: new SimClock() });
  await store.restore(written.log.length, [Buffer.from(written.snapshot, 'base64')]);
  return store;
}

test('a log and a snapshot from before secrets, configs and jobs lead to the same state', async () => {
  assert.deepEqual(bytesOf(fromLog()), bytesOf(await fromSnapshot()));
  const { tasks } = fromLog().view;
  assert.deepEqual(
    [...tasks.values()].map(({ id, node_id, status }) => [id, node_id, status.state]),
    [['t1', 'n1', 'running']],
  );
});

test('their objects are complete: an update that changes nothing finds no difference', async () => {
  for (const { view } of [fromLog(), await fromSnapshot()]) {
    const [node, service, task] = [view.nodes.get('n1')!, view.services.get('s1')!, view.tasks.get('t1')!];
    assert.deepEqual(makeCluster(view.cluster()!), view.cluster());
    assert.deepEqual(makeNode(node), node);
    assert.deepEqual(makeService(service), service);
    assert.deepEqual(makeTask(task), task);
  }
});

test('a version without abridged tasks finds no object in such a change, and stops instead of applying half a task', () => {
  const { view } = fromLog();
  const task = view.tasks.get('t1')!;
  const object = { ...task, status: { ...task.status, state: 'failed' as const } };
  const bytes = encodeTransaction([{ action: 'update', kind: 'task', object }], '', view);
  const [change] = getCodec<TransactionInput, Transaction>('Transaction').decode(bytes).changes;
  assert.equal(change?.abridged_task?.id, 't1');
  assert.equal(change.task, undefined);
});

test('the error of an unreadable change says so', () => {
  const cutOff = Buffer.from(written.log[0]!, 'base64').subarray(0, -1);
  assert.throws(
    () => new MemoryStore({ clock: new SimClock() }).apply(1, cutOff),
    /^Error: a change in the raft log cannot be read by this version: index out of range/,
  );
});
