import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn, SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { SLICE_ITEMS } from '../../lib/listing.js';
import type { WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNode, makeService, makeServiceSpec } from '../../proto/objects.js';
import { storeWith } from '../testing/store.js';
import type { StoreChange } from '../store/types.js';
import { watchStore } from './watch.js';

const service = (id: string): StoreChange => ({
  action: 'create',
  kind: 'service',
  object: makeService({ id, spec: makeServiceSpec({ name: id, task_template: { container_spec: { image: 'a' } } }) }),
});

/** A reader that accepts `room` events, and is then full until `drain` is called. */
function reader(room = Infinity) {
  const seen: string[] = [];
  const failures: Error[] = [];
  let onDrain: (() => void) | undefined;
  return {
    seen,
    failures,
    write: (event: WatchEventInput): boolean => {
      seen.push(event.synced ? 'synced' : `${event.action} ${(event.service ?? event.node)?.id}`);
      return seen.length < room;
    },
    onDrain: (listener: () => void): void => void (onDrain = listener),
    fail: (error: Error): void => void failures.push(error),
    drain: (more = Infinity): void => {
      room = seen.length + more;
      onDrain?.();
    },
  };
}

test('watch: sends the stored objects, then synced, then changes, and only for the requested services', async () => {
  const store = await storeWith(new SimClock(), [service('web'), service('db')]);
  const sink = reader();
  const stop = watchStore(store, { service_ids: ['web'], nodes: true, kinds: [] }, sink);
  await store.update((view) => [
    { action: 'remove', kind: 'service', object: view.services.get('web')! },
    { action: 'remove', kind: 'service', object: view.services.get('db')! },
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1' }) },
  ]);
  stop();
  await store.update(() => [service('later')]);
  assert.deepEqual(sink.seen, ['create web', 'synced', 'remove web', 'create n1']);
});

test('watch: a slow reader gets all events in order when it reads again', async () => {
  const store = await storeWith(new SimClock(), [service('a'), service('b'), service('c')]);
  const sink = reader(1);
  watchStore(store, { service_ids: [], nodes: false, kinds: [] }, sink);
  await store.update(() => [service('d')]);
  assert.deepEqual(sink.seen, ['create a']);
  sink.drain();
  assert.deepEqual(sink.seen, ['create a', 'create b', 'create c', 'synced', 'create d']);
});

test('watch: a reader that stops reading is disconnected at the limit, however long the present state was', async () => {
  const store = await storeWith(new SimClock(), ['a', 'b', 'c'].map(service));
  const sink = reader(1);
  watchStore(store, { service_ids: [], nodes: true, kinds: [] }, sink);
  sink.drain(3); // b, c, synced
  const create = (from: number, count: number): Promise<void> =>
    store.update(() =>
      Array.from({ length: count }, (_, i): StoreChange => ({
        action: 'create',
        kind: 'node',
        object: makeNode({ id: `n${from + i}` }),
      })),
    );
  const batch = limits.transaction_changes_max;
  for (let made = 0; made < limits.watch_queue_max; made += batch)
    await create(made, Math.min(batch, limits.watch_queue_max - made));
  assert.equal(sink.failures.length, 0);
  await create(limits.watch_queue_max, 1);
  assert.deepEqual(
    sink.failures.map((error) => 'code' in error && error.code),
    ['LIMIT_REACHED'],
  );
});

test('watch: a reader that never lags gets a large state in slices, and later changes after it', async () => {
  const ids = Array.from({ length: SLICE_ITEMS + 1 }, (_, i) => `s${i}`);
  const store = await storeWith(new SimClock(), ids.map(service));
  const sink = reader();
  watchStore(store, { service_ids: [], nodes: false, kinds: [] }, sink);
  await store.update(() => [service('later')]);
  assert.equal(sink.seen.length, SLICE_ITEMS);
  await nextTurn();
  assert.deepEqual(sink.seen, [...ids.map((id) => `create ${id}`), 'synced', 'create later']);
});
