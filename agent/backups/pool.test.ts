import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { makeBackupTarget } from '../../proto/objects.js';
import { ContainerPools, type PoolRequest } from './pool.js';

const targetWith = (password: string) => makeBackupTarget({ spec: { credentials: { password } } }).spec;
const mounting = (Source: string, ReadOnly = true): Partial<PoolRequest> => ({
  mounts: [{ Type: 'volume', Source, Target: '/data', ReadOnly }],
});

class Container {
  signal!: AbortSignal;
  target!: PoolRequest['target'];
  held: PoolRequest['held'];
  snapshotCache = new Map();
  isRunning = true;
  reassign({ signal, target, held }: PoolRequest): Promise<void> {
    [this.signal, this.target, this.held] = [signal, target, held];
    return Promise.resolve();
  }
  remove(): Promise<void> {
    this.isRunning = false;
    return Promise.resolve();
  }
}

function node() {
  const clock = new SimClock();
  const pools = new ContainerPools(clock, async (request) => {
    const container = new Container();
    await container.reassign(request);
    return container;
  });
  /** Returns the container that the call has got. */
  const call = (more: Partial<PoolRequest> = {}, work?: (container: Container) => Promise<unknown>) =>
    pools.use(
      { pool: 'a', target: targetWith('one'), signal: new AbortController().signal, ...more },
      async (container) => {
        await work?.(container);
        return container;
      },
    );
  return { clock, pools, call };
}

test('a container serves later calls of its pool, unless they need another target or volume', async () => {
  const { call } = node();
  const first = await call(mounting('db'));
  const { signal } = new AbortController();
  assert.equal(await call(mounting('db')), first);
  assert.equal(await call({ signal }), first);
  assert.equal(first.signal, signal);
  for (const other of [{ pool: 'b' }, { target: targetWith('two') }, mounting('files')])
    assert.notEqual(await call(other), first);
});

test('a held repository gets its own container if that is idle, or else that of another held one', async () => {
  const { call } = node();
  const holding = (id: string) => ({ held: { id, nodeId: 'n1' }, target: targetWith(id) });
  const db = await call({ ...holding('db'), ...mounting('db') });
  const files = await call({ ...holding('files'), ...mounting('files') });
  assert.equal(await call(holding('db')), db);
  assert.equal(await call(holding('sets')), files);
  assert.deepEqual([files.held?.id, files.target.credentials?.password], ['sets', 'sets']);
  assert.ok(![db, files].includes(await call({ target: targetWith('sets') })));
});

test('closing waits only for containers that mount a volume, and can keep one of the others', async () => {
  const { pools, call } = node();
  const binding = (Source: string): Partial<PoolRequest> => ({
    mounts: [{ Type: 'bind', Source, Target: '/data', ReadOnly: true }],
  });
  const [volume, kept, slow] = [await call(mounting('db')), await call(binding('/a')), await call(binding('/b'))];
  slow.remove = () => new Promise(() => (slow.isRunning = false));
  await pools.close('a', { keepsOne: true });
  assert.deepEqual([volume.isRunning, kept.isRunning, slow.isRunning], [false, true, false]);
  assert.equal(await call(), kept);
  await pools.close('a');
  assert.equal(kept.isRunning, false);
});

test('only the containers of one pool share what they have listed', async () => {
  const { call } = node();
  const { snapshotCache } = await call();
  assert.equal((await call(mounting('staging', false))).snapshotCache, snapshotCache);
  assert.notEqual((await call({ pool: 'b' })).snapshotCache, snapshotCache);
});

test('a container that is busy or was killed serves no call', async () => {
  const { call } = node();
  const killed = await call();
  killed.isRunning = false;
  assert.notEqual(await call(), killed);
  await call({}, async (busy) => assert.notEqual(await call(), busy));
});

test('no container stays without a pool, with a writable volume, or after a cancel or a failure', async () => {
  const { call } = node();
  for (const more of [{ pool: undefined }, mounting('staging', false), { signal: AbortSignal.abort() }])
    assert.equal((await call(more)).isRunning, false);
  const used = await call();
  await assert.rejects(
    call({}, () => Promise.reject(new Error('full'))),
    /full/,
  );
  assert.equal(used.isRunning, false);
});

test('closing removes idle containers at once, and busy ones after their calls', async () => {
  const { pools, call } = node();
  const other = await call({ pool: 'b' });
  const last = await call({}, async (busy) => {
    const idle = await call();
    await pools.close('a');
    assert.deepEqual([idle.isRunning, busy.isRunning], [false, true]);
  });
  assert.deepEqual([last.isRunning, other.isRunning], [false, true]);
});

test("a lost leader's container goes by itself, but never during a call", async () => {
  const { clock, call } = node();
  const container = await call();
  await call({}, () => clock.advance(2 * limits.restic_pool_idle_ms));
  assert.equal(container.isRunning, true);
  await clock.advance(limits.restic_pool_idle_ms);
  assert.equal(container.isRunning, false);
});
