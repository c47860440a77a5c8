import assert from 'node:assert/strict';
import test from 'node:test';
import { SnapshotReceiver } from './snapshot-receiving.js';
import { SnapshotSender } from './snapshot-sending.js';

const data = Uint8Array.from({ length: 45 }, (_, i) => i);
const head = { index: 30, term: 3, members: ['a'] };
const sending = (bytes = data): SnapshotSender => new SnapshotSender({ ...head, data: [bytes] }, 10, 2);

/** Takes all chunks that may be sent now, and returns their offsets. */
function take(from: SnapshotSender): number[] {
  const offsets: number[] = [];
  while (from.isDue) offsets.push(from.nextChunk().offset);
  return offsets;
}

test('raft snapshot: one chunk is sent first, then as many as fit into the window', () => {
  const to = sending();
  assert.deepEqual(take(to), [0]);
  to.acknowledge(10);
  assert.deepEqual(take(to), [10, 20]);
  to.acknowledge(20);
  assert.deepEqual(take(to), [30]);
  to.acknowledge(40);
  assert.deepEqual(take(to), [40]);
  to.acknowledge(45);
  assert.deepEqual(take(to), []);
});

test('raft snapshot: sending continues at the position of the follower, which may already have a part', () => {
  const to = sending();
  take(to);
  to.acknowledge(33);
  assert.deepEqual(take(to), [33, 43]);
});

test('raft snapshot: a late reply does not repeat chunks, but the answer to a question for the position does', () => {
  const to = sending();
  take(to);
  to.acknowledge(10);
  take(to);
  to.acknowledge(30);
  take(to);
  to.acknowledge(10);
  assert.deepEqual(take(to), []);
  for (let i = 0; i < 7; i++) to.tick();
  assert.equal(to.retryIfStalled(8), false);
  to.tick();
  assert.equal(to.retryIfStalled(8), true);
  assert.deepEqual(take(to), [30]);
  to.acknowledge(0); // the follower was restarted
  assert.deepEqual(take(to), [0, 10]);
});

test('raft snapshot: the question is an empty chunk if everything has arrived but is not installed yet', () => {
  const to = sending(data.subarray(0, 5));
  assert.deepEqual(take(to), [0]);
  to.acknowledge(5);
  to.handleConnectionLost();
  assert.equal(to.retryIfStalled(8), true);
  assert.deepEqual(to.nextChunk(), { offset: 5, data: Buffer.alloc(0) });
});

test('raft snapshot: an empty snapshot is one empty chunk', () => {
  const to = sending(new Uint8Array());
  assert.deepEqual(take(to), [0]);
  to.acknowledge(0);
  assert.deepEqual(take(to), []);
});

test('raft snapshot: chunks do not depend on the pieces of the snapshot', () => {
  const pieces = [data.subarray(0, 3), data.subarray(3, 4), data.subarray(4, 27), data.subarray(27)];
  const [cut, whole] = [new SnapshotSender({ ...head, data: pieces }, 10, 2), sending()];
  for (let chunks = 0; chunks < 5; chunks++) assert.deepEqual(cut.nextChunk(), whole.nextChunk());
});

const chunk = (offset: number, bytes: number, over = {}): ConstructorParameters<typeof SnapshotReceiver>[0] => ({
  ...{ kind: 'snapshot', from: 'a', to: 'b', term: 5, snapshot: head, total: data.length },
  ...{ offset, data: data.subarray(offset, offset + bytes), ...over },
});

test('raft snapshot: overlapping and repeated chunks give the same result; a chunk after a gap is dropped', () => {
  const from = new SnapshotReceiver(chunk(0, 10));
  for (const [offset, bytes, received] of [
    [0, 10, 10],
    [20, 10, 10],
    [0, 10, 10],
    [5, 20, 25],
    [25, 10, 35],
  ] as const) {
    from.addChunk(chunk(offset, bytes));
    assert.equal(from.received, received);
  }
  assert.equal(from.completeData, undefined);
  from.addChunk(chunk(35, 10));
  assert.deepEqual(Buffer.concat(from.completeData ?? []), Buffer.from(data));
});

test('raft snapshot: chunks with another index, term or length belong to another snapshot', () => {
  const from = new SnapshotReceiver(chunk(0, 10));
  assert.ok(from.matches(chunk(10, 10)));
  const newer = { snapshot: { ...head, index: 31 } };
  const older = { snapshot: { ...head, index: 29 } };
  assert.deepEqual([from.matches(chunk(10, 10, newer)), from.isOlderThan(chunk(10, 10, newer))], [false, true]);
  assert.deepEqual([from.matches(chunk(10, 10, older)), from.isOlderThan(chunk(10, 10, older))], [false, false]);
  assert.deepEqual(
    [from.matches(chunk(10, 10, { term: 6 })), from.isOlderThan(chunk(10, 10, { term: 6 }))],
    [false, true],
  );
  assert.ok(!from.matches(chunk(10, 10, { total: 50 })));
});
