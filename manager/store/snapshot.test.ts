import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn, SimClock } from '../../lib/clock.js';
import { CODING_BYTES, type BufferList } from '../../lib/pieces.js';
import type { StoreSnapshot, StoreSnapshotInput } from '../../proto/gen/swarm/v1/StoreSnapshot.js';
import { getCodec, getMessageFields } from '../../proto/messages.js';
import { makeConfig, makeService, makeTask } from '../../proto/objects.js';
import { bytesOf, storeWith } from '../testing/store.js';
import { OBJECT_KINDS } from './kinds.js';
import { MemoryStore } from './memory-store.js';
import type { StoreChange } from './types.js';

const clock = new SimClock();
const TASKS = 40;
const service = (id: string): StoreChange => ({
  action: 'create',
  kind: 'service',
  object: makeService({ id, spec: { name: id } }),
});

/** Returns a store of several pieces, with one object that is larger than a piece. */
function largeStore(): Promise<MemoryStore> {
  const status = { message: 'm'.repeat(CODING_BYTES / 10) };
  const tasks = Array.from({ length: TASKS }, (_, i) => makeTask({ id: `t${i}`, service_id: 'web', status }));
  const config = makeConfig({ id: 'c', spec: { name: 'c', data: Buffer.alloc(2 * CODING_BYTES, 'config') } });
  return storeWith(clock, [
    service('web'),
    ...tasks.map((object): StoreChange => ({ action: 'create', kind: 'task', object })),
    { action: 'create', kind: 'config', object: config },
  ]);
}

const cut = (bytes: Buffer, size: number): BufferList =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));

test('snapshot: its pieces together are the bytes of one message, as earlier versions write and read it', async () => {
  const store = await largeStore();
  const { index, services, tasks, configs } = store.view;
  const whole = getCodec<StoreSnapshotInput, StoreSnapshot>('StoreSnapshot').encode({
    index,
    services: [...services.values()],
    tasks: [...tasks.values()],
    configs: [...configs.values()],
  });
  assert.ok([...store.snapshot()].length > 4);
  assert.ok(bytesOf(store).equals(whole));
  assert.deepEqual(Object.keys(getMessageFields('StoreSnapshot')), [
    'index',
    ...OBJECT_KINDS.map((kind) => `${kind.replace(/y$/, 'ie')}s`),
  ]);
});

test('snapshot: it has the state at the time of the call, whatever is written before it is read', async () => {
  const store = await largeStore();
  const before = bytesOf(store);
  const snapshot = store.snapshot();
  await store.update(({ tasks }) => [service('later'), { action: 'remove', kind: 'task', object: tasks.get('t30')! }]);
  assert.ok(Buffer.concat([...snapshot]).equals(before));
});

test('snapshot: it is restored from pieces with any borders', async () => {
  const bytes = bytesOf(await largeStore());
  for (const size of [97, CODING_BYTES + 1, bytes.length]) {
    const store = new MemoryStore({ clock });
    await store.restore(100, cut(bytes, size));
    assert.ok(bytesOf(store).equals(bytes), `pieces of ${size} bytes`);
  }
});

test('snapshot: a restore takes several turns, and readers see the old state until the new one is whole', async () => {
  const snapshot = [...(await largeStore()).snapshot()];
  const store = await storeWith(clock, [service('old')]);
  const { services, tasks } = store.view;
  const look = (): string => `${services.byName('old')?.id ?? 'new'} ${[...tasks.byService('web')].length}`;
  const heard: string[] = [];
  store.watch(() => heard.push(look()));
  const restoring = store.restore(100, snapshot);
  for (let turn = 0; turn < 3; turn++) {
    await nextTurn();
    assert.equal(look(), 'old 0');
  }
  await restoring;
  assert.deepEqual(heard, [`new ${TASKS}`]);
});

test('snapshot: one that is cut off is refused, and changes nothing', async () => {
  const bytes = bytesOf(await largeStore());
  const store = await storeWith(clock, [service('old')]);
  const before = bytesOf(store);
  for (const length of [1, CODING_BYTES, bytes.length - 1])
    await assert.rejects(store.restore(100, [bytes.subarray(0, length)]), RangeError);
  assert.deepEqual(bytesOf(store), before);
});
