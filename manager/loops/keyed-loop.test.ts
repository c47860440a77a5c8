import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn, SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { SlowClock } from '../../lib/testing/slow-clock.js';
import { makeSecret } from '../../proto/objects.js';
import type { StoreEventHandlers } from '../store/watches.js';
import { localStore } from '../testing/store.js';
import { KeyedLoop } from './keyed-loop.js';

interface Settings {
  debounce?: number;
  minInterval?: number;
  concurrency?: number;
  clock?: SimClock;
  startDelay?: number;
}

function setUp(
  reconcile: (key: string, loop: KeyedLoop) => Promise<void>,
  { debounce, minInterval = 0, concurrency = 1, clock = new SimClock(), startDelay = 0 }: Settings = {},
) {
  const store = localStore(clock);
  const fatal: unknown[] = [];
  class Loop extends KeyedLoop {
    readonly name = 'test';
    protected override readonly debounce = debounce;
    protected override readonly minInterval = minInterval;
    protected override readonly concurrency = concurrency;
    protected reconcile(key: string): Promise<void> {
      return reconcile(key, this);
    }
    protected enqueueAll(): void {
      this.enqueueEach(this.options.store.view.secrets.values(), ({ id }) => this.enqueue(id));
    }
    protected readonly watches: StoreEventHandlers = { secret: ({ object }) => this.enqueue(object.id) };
  }
  const random = new SeededRandom(1);
  const onFatal = (error: unknown) => fatal.push(error);
  const loop = new Loop({ store, clock, random, log: silentLog, onFatal, startDelay: () => startDelay });
  return { clock, store, loop, fatal };
}

test('keys run one after another in the order of their first key', async () => {
  const seen: string[] = [];
  let running = 0;
  const { clock, loop } = setUp(async (key) => {
    assert.equal(++running, 1);
    await Promise.resolve();
    seen.push(key);
    running--;
  });
  for (const key of ['b', 'a', 'b', 'c', 'a']) loop.enqueue(key);
  await clock.advance(0);
  assert.deepEqual(seen, [], 'nothing runs before start');
  loop.start();
  await clock.advance(0);
  assert.deepEqual(seen, ['b', 'a', 'c']);
});

test('it marks everything that is stored when it starts, and each change until it stops', async () => {
  const seen: string[] = [];
  const { clock, store, loop } = setUp((key) => Promise.resolve(void seen.push(key)));
  const create = (id: string): Promise<void> =>
    store.update(() => [{ action: 'create', kind: 'secret', object: makeSecret({ id, spec: { name: id } }) }]);
  await create('a');
  loop.start();
  assert.throws(() => loop.start(), /test is started once/);
  await clock.advance(0);
  assert.deepEqual(seen, ['a']);
  await create('b');
  await clock.advance(0);
  await loop.stop();
  await create('c');
  assert.deepEqual(seen, ['a', 'b']);
  loop.start();
  await clock.advance(0);
  assert.deepEqual(seen, ['a', 'b', 'a', 'b', 'c']);
});

test('with a debounce, the first key waits for others; a stop ends the debounce', async () => {
  const seen: string[] = [];
  const { clock, loop } = setUp((key) => Promise.resolve(void seen.push(key)), { debounce: 10 });
  loop.start();
  loop.enqueue('a');
  await clock.advance(9);
  loop.enqueue('b');
  assert.deepEqual(seen, []);
  await clock.advance(1);
  assert.deepEqual(seen, ['a', 'b']);
  loop.enqueue('c');
  await loop.stop();
  assert.deepEqual([seen, clock.next()], [['a', 'b'], undefined]);
});

test('with a minimal interval, the first key runs at once, and those that follow run together', async () => {
  const seen: string[] = [];
  const { clock, loop } = setUp((key) => Promise.resolve(void seen.push(key)), { minInterval: 10 });
  loop.start();
  const enqueueAndPass = async (key: string, ms: number): Promise<string> => {
    loop.enqueue(key);
    await clock.advance(0);
    await clock.advance(ms);
    return seen.splice(0).join('');
  };
  assert.deepEqual([await enqueueAndPass('a', 1), await enqueueAndPass('b', 8)], ['a', '']);
  assert.deepEqual([await enqueueAndPass('c', 11), await enqueueAndPass('d', 0)], ['bc', 'd']);
});

test('a key enqueued while it runs is run once more', async () => {
  let runs = 0;
  const { clock, loop } = setUp(async (key, self) => {
    if (++runs === 1) for (let i = 0; i < 3; i++) self.enqueue(key);
  });
  loop.start();
  loop.enqueue('a');
  await clock.advance(0);
  assert.equal(runs, 2);
});

test('a retryable error is retried, with growing pauses', async () => {
  const at: number[] = [];
  const { clock, loop } = setUp(async () => {
    at.push(clock.monotonic());
    if (at.length < 5) throw swarmError('UNREACHABLE', { addr: 'x', detail: 'y' });
  });
  loop.start();
  loop.enqueue('a');
  await clock.advance(60_000);
  assert.equal(at.length, 5);
  const waits = at.slice(1).map((t, i) => t - (at[i] ?? 0));
  assert.ok((waits[3] ?? 0) >= 400 && (waits[0] ?? 0) <= 100, `waits were ${waits.join(', ')}`);
});

test('a key that is enqueued while it runs and fails still waits, even if the outcome of its write is unknown', async () => {
  let runs = 0;
  const { clock, loop, fatal } = setUp(async (key, self) => {
    runs++;
    self.enqueue(key);
    throw runs % 2 ? swarmError('RAFT_NOT_LEADER', { hint: '' }) : swarmError('RAFT_OUTCOME_UNKNOWN', {});
  });
  loop.start();
  loop.enqueue('a');
  await clock.advance(10_000);
  assert.ok(runs > 3 && runs < 15, `it ran ${runs} times in 10 s`);
  assert.deepEqual(fatal, []);
});

test('another expected error waits for the next mark and stops no other key', async () => {
  const seen: string[] = [];
  const { clock, loop, fatal } = setUp(async (key) => {
    seen.push(key);
    if (key === 'bad') throw swarmError('NOT_FOUND', { kind: 'service', ref: key });
  });
  loop.start();
  loop.enqueue('bad');
  loop.enqueue('good');
  await clock.advance(60_000);
  assert.deepEqual(seen, ['bad', 'good']);
  assert.deepEqual(fatal, []);
  loop.enqueue('bad');
  await clock.advance(0);
  assert.deepEqual(seen, ['bad', 'good', 'bad']);
});

test('an unexpected error is fatal', async () => {
  const { clock, loop, fatal } = setUp(async () => {
    throw new TypeError('x');
  });
  loop.start();
  loop.enqueue('a');
  await clock.advance(0);
  assert.equal(fatal.length, 1);
});

test('enqueueAfter: the earliest time counts, and a run clears it', async () => {
  const at: number[] = [];
  const { clock, loop } = setUp(async () => {
    at.push(clock.monotonic());
  });
  const start = clock.monotonic();
  loop.start();
  loop.enqueueAfter('a', 300);
  loop.enqueueAfter('a', 100);
  loop.enqueueAfter('a', 200);
  await clock.advance(1000);
  loop.enqueueAfter('a', 500);
  loop.enqueue('a');
  await clock.advance(1000);
  assert.deepEqual(
    at.map((t) => t - start),
    [100, 1000],
  );
});

test('stop waits for the running key; nothing runs after it', async () => {
  let finish = (): void => undefined;
  const seen: string[] = [];
  const { clock, loop } = setUp(async (key) => {
    await new Promise<void>((resolve) => (finish = resolve));
    seen.push(key);
  });
  loop.start();
  loop.enqueue('a');
  loop.enqueue('b');
  loop.enqueueAfter('c', 10);
  await clock.advance(0);
  let stopped = false;
  const stopping = loop.stop().then(() => (stopped = true));
  await clock.advance(100);
  assert.equal(stopped, false);
  finish();
  await stopping;
  loop.enqueue('d');
  await clock.advance(100);
  assert.deepEqual(seen, ['a']);
});

test('other events run between keys that write nothing', async () => {
  let seen = '';
  const reconcile = (key: string): Promise<void> => {
    runAtEndOfTurn(() => runAtEndOfTurn(() => (seen += '|')));
    return Promise.resolve(void (seen += key));
  };
  const { clock, loop } = setUp(reconcile, { clock: new SlowClock() });
  for (const key of 'ab') loop.enqueue(key);
  loop.start();
  while (seen.length < 4) await clock.advance(0);
  assert.equal(seen, 'a|b|');
});

test('keys run side by side up to the concurrency, but none beside itself; a stop waits for all', async () => {
  const begun: string[] = [];
  const ends = new Map<string, () => void>();
  const reconcile = (key: string): Promise<void> => new Promise((end) => ends.set(key, end) && begun.push(key));
  const { clock, loop } = setUp(reconcile, { concurrency: 2 });
  const after = async (action: () => unknown): Promise<string> => {
    action();
    await clock.advance(0);
    return begun.join('');
  };
  loop.start();
  assert.equal(await after(() => loop.enqueue('a')), 'a');
  assert.equal(await after(() => ['a', 'b', 'c', 'd'].map((key) => loop.enqueue(key))), 'ab');
  assert.equal(await after(() => ends.get('b')?.()), 'abc');
  assert.equal(await after(() => ends.get('a')?.()), 'abca');
  void loop.stop().then(() => begun.push('.'));
  assert.equal(await after(() => ends.get('a')?.()), 'abca');
  assert.equal(await after(() => ends.get('c')?.()), 'abca.');
});

test('after each start, keys wait for the delay, and no change of that time is missed', async () => {
  const seen: string[] = [];
  const { clock, store, loop } = setUp((key) => Promise.resolve(void seen.push(key)), { startDelay: 100 });
  loop.start();
  await clock.advance(50);
  await store.update(() => [{ action: 'create', kind: 'secret', object: makeSecret({ id: 'early' }) }]);
  await clock.advance(49);
  assert.equal(seen.length, 0);
  await clock.advance(1);
  assert.deepEqual(seen, ['early']);

  loop.enqueue('later');
  await clock.advance(0);
  assert.deepEqual(seen, ['early', 'later']);

  await loop.stop();
  loop.start();
  await clock.advance(99);
  await loop.stop(); // does not wait for the delay
  await clock.advance(1);
  assert.deepEqual(seen, ['early', 'later']);
});
