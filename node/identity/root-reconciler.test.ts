import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { TestRoot } from '../../proto/testing/rpc.js';
import { onlyRemovesRoots, RootReconciler, decideRootStep } from './root-reconciler.js';

const clock = new SimClock(Date.UTC(2026, 0, 1));
const [a, b] = await Promise.all([TestRoot.create(clock, 'c1'), TestRoot.create(clock, 'c1')]);
const [A, B] = [`${a.pem}\n`, `${b.pem}\n`];
const ofA = { ...(await a.identity('n1')), rootPem: A };
const ofB = { ...(await b.identity('n1')), rootPem: B + A };

test('roots: first a certificate signed by the first root, then trust in exactly the announced roots', () => {
  assert.equal(decideRootStep(ofA, ''), 'rest');
  assert.equal(decideRootStep(ofA, A), 'rest');
  assert.equal(decideRootStep(ofA, B + A), 'renew');
  assert.equal(decideRootStep(ofA, B), 'renew');
  assert.equal(decideRootStep(ofB, B + A), 'rest');
  assert.equal(decideRootStep(ofB, B), 'trust');
});

test("roots: a manager's stored roots, which may be old, can remove trust but never add it", () => {
  assert.equal(onlyRemovesRoots(ofB, B), true, 'the rotation has ended');
  assert.equal(onlyRemovesRoots(ofB, A), false, 'as it was before the rotation');
  assert.equal(onlyRemovesRoots({ ...ofB, rootPem: B }, B + A), false, 'as it was during the rotation');
  assert.equal(onlyRemovesRoots(ofA, B + A), false);
});

function start(t: TestContext) {
  const time = new SimClock();
  const identity = new LiveIdentity(ofA);
  const done: string[] = [];
  const state = { broken: false };
  const act = async (what: string, change: () => void): Promise<void> => {
    done.push(what);
    if (state.broken) throw swarmError('UNREACHABLE', { addr: 'a manager', detail: 'gone' });
    await Promise.resolve();
    change();
  };
  const reconciler = new RootReconciler({
    identity,
    renew: () => act('renew', () => identity.swap(ofB)),
    trust: (rootPem) => act('trust', () => identity.swap({ ...identity.current, rootPem })),
    clock: time,
    random: new SeededRandom(1),
    log: silentLog,
  });
  t.after(() => reconciler.stop());
  return { time, identity, done, state, reconciler };
}

test('roots: a rotation from start to end; the certificate is requested within the given time', async (t) => {
  const { time, identity, done, reconciler } = start(t);
  reconciler.handleAnnouncedRoots(B + A, 1_000);
  await time.advance(0);
  assert.deepEqual(done, []);
  await time.advance(1_000);
  assert.deepEqual(done, ['renew']);
  reconciler.handleAnnouncedRoots(B);
  await time.advance(0);
  assert.deepEqual(done, ['renew', 'trust']);
  assert.equal(identity.current.rootPem, B);
  reconciler.handleStoredRoots(B + A);
  reconciler.handleAnnouncedRoots('');
  await time.advance(60_000);
  assert.equal(done.length, 2);
});

test('roots: retries while no manager answers; corrects a renewal that brings back an old root', async (t) => {
  const { time, identity, done, state, reconciler } = start(t);
  state.broken = true;
  reconciler.handleAnnouncedRoots(B + A);
  await time.advance(60_000);
  assert.ok(done.length > 3 && done.length < 20, String(done.length));
  state.broken = false;
  await time.advance(20_000);
  assert.equal(identity.current.rootPem, B + A);
  reconciler.handleAnnouncedRoots(B);
  await time.advance(0);
  identity.swap(ofB); // the answer to an earlier request
  await time.advance(0);
  assert.equal(identity.current.rootPem, B);
});

test('roots: `stop` does not wait for the next retry', async () => {
  const identity = new LiveIdentity(ofA);
  const { promise: answered, resolve: answer } = Promise.withResolvers<void>();
  const reconciler = new RootReconciler({
    identity,
    renew: () => answered, // the manager does not know the new root yet
    trust: () => Promise.resolve(),
    clock: new SimClock(),
    random: new SeededRandom(1),
    log: silentLog,
  });
  reconciler.handleAnnouncedRoots(B + A);
  await new Promise((resolve) => setImmediate(resolve));
  const stopped = reconciler.stop().then(() => 'stopped');
  answer();
  const later = new Promise((resolve) => setImmediate(() => resolve('it waits')));
  assert.equal(await Promise.race([stopped, later]), 'stopped');
});
