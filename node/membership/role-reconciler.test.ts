import test, { type TestContext } from 'node:test';
import assert from 'node:assert/strict';
import { SimClock, sleep } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { NodeRole } from '../../proto/types.js';
import { RoleReconciler, type RoleActions } from './role-reconciler.js';

/** A node in memory, and the cluster that issues its certificates. */
class FakeNode implements RoleActions {
  readonly done: string[] = [];
  certified: NodeRole;
  recorded: NodeRole;
  hasLog: boolean;
  running = false;
  desired: NodeRole;
  /** Errors by step. */
  readonly broken = new Map<string, Error>();

  constructor(role: NodeRole) {
    this.certified = this.recorded = this.desired = role;
    this.hasLog = role === 'manager';
  }
  getState() {
    const { certified, recorded, hasLog, running } = this;
    return { certificateRole: certified, storedRole: recorded, hasLog, isManagerRunning: running };
  }
  async renew(): Promise<NodeRole> {
    await this.#step('renew');
    return (this.certified = this.desired);
  }
  async storeRole(role: NodeRole): Promise<void> {
    await this.#step(`record ${role}`);
    this.recorded = role;
  }
  async open(): Promise<void> {
    await this.#step('open');
    this.running = this.hasLog = true;
  }
  async close(): Promise<void> {
    await this.#step('close');
    this.running = false;
  }
  async wipe(): Promise<void> {
    await this.#step('wipe');
    this.hasLog = false;
  }
  #step(what: string): Promise<void> {
    this.done.push(what);
    const error = this.broken.get(what);
    return error ? Promise.reject(error) : Promise.resolve();
  }
}

async function start(t: TestContext, role: NodeRole) {
  const clock = new SimClock();
  const node = new FakeNode(role);
  const reconciler = new RoleReconciler({
    actions: node,
    faults: undefined,
    clock,
    random: new SeededRandom(3),
    log: silentLog,
  });
  t.after(() => reconciler.stop());
  reconciler.start();
  await clock.advance(0);
  node.done.splice(0);
  return { clock, node, reconciler };
}

test('role reconciler: promoted, demoted, promoted again', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  for (let round = 0; round < 2; round++) {
    node.desired = 'manager';
    reconciler.setDesiredRole('manager');
    await clock.advance(0);
    assert.deepEqual(node.done.splice(0), ['renew', 'record manager', 'open']);
    node.desired = 'worker';
    reconciler.setDesiredRole('worker');
    await clock.advance(0);
    assert.deepEqual(node.done.splice(0), ['renew', 'close', 'record worker', 'wipe']);
  }
  reconciler.setDesiredRole('worker'); // each session sends it again
  await clock.advance(60_000);
  assert.deepEqual(node.done, []);
});

test('role reconciler: a failure is reported and retried with backoff, and the error is cleared on success', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  node.desired = 'manager';
  node.broken.set('open', swarmError('ADDRESS_IN_USE', { addr: 'here', detail: 'taken' }));
  reconciler.setDesiredRole('manager');
  await clock.advance(0);
  assert.equal(reconciler.error?.message, 'cannot listen on here: taken');
  await clock.advance(60_000);
  const tries = node.done.filter((step) => step === 'open').length;
  assert.ok(tries >= 6 && tries <= 14, `${tries} tries within a minute`);
  assert.equal(node.done.filter((step) => step === 'renew').length, 1);
  node.broken.clear();
  await clock.advance(15_000);
  assert.ok(node.running);
  assert.equal(reconciler.error, undefined);
});

test('role reconciler: a failing promotion ends when the managers withdraw it', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  node.desired = 'manager';
  node.broken.set('open', new Error('the leader cannot call back'));
  reconciler.setDesiredRole('manager');
  await clock.advance(1_000);
  node.done.splice(0);
  node.desired = 'worker';
  reconciler.setDesiredRole('worker');
  await clock.advance(0);
  assert.deepEqual(node.done, ['renew', 'close', 'record worker']);
  assert.equal(reconciler.error, undefined);
});

test('role reconciler: if a manager that lags behind certifies the old role, the request is repeated', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  reconciler.setDesiredRole('manager');
  await clock.advance(0);
  assert.equal(reconciler.error && 'code' in reconciler.error && reconciler.error.code, 'ROLE_UNSETTLED');
  node.desired = 'manager';
  await clock.advance(1_000);
  assert.ok(node.running);
});

test('role reconciler: a certificate that does not settle the role does not cause another request at once', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  let asked = 0;
  node.renew = async () => {
    asked++;
    await sleep(clock, 10);
    reconciler.handleNewCertificate(); // as after each certificate that comes into use
    return node.certified;
  };
  reconciler.setDesiredRole('manager');
  await clock.advance(60_000);
  assert.ok(asked >= 6 && asked <= 14, `${asked} certificates within a minute`);
  node.certified = 'manager'; // a regular renewal
  reconciler.handleNewCertificate();
  await clock.advance(0);
  assert.ok(node.running);
});

test('role reconciler: a manager that was removed from the group returns with an empty log, if it is still wanted', async (t) => {
  const { clock, node, reconciler } = await start(t, 'manager');
  assert.ok(node.running);
  reconciler.handleExpelled();
  await clock.advance(0);
  assert.deepEqual(node.done.splice(0), ['close', 'record worker', 'wipe', 'renew', 'record manager', 'open']);
  node.desired = 'worker';
  reconciler.handleExpelled();
  await clock.advance(0);
  assert.deepEqual(node.done, ['close', 'record worker', 'wipe', 'renew']);
});

test('role reconciler: the log of a removed manager goes, even if its end could not be recorded at first', async (t) => {
  const { clock, node, reconciler } = await start(t, 'manager');
  node.broken.set('record worker', swarmError('DISK_FULL', { folder: '/s', megabytes: 100 }));
  reconciler.handleExpelled();
  await clock.advance(0);
  node.broken.clear();
  await clock.advance(60_000);
  assert.deepEqual(
    node.done.filter((act) => !/^(close|record worker)$/.test(act)),
    ['wipe', 'renew', 'record manager', 'open'],
  );
});

test('role reconciler: a halted manager is closed, and reopened as soon as possible', async (t) => {
  const { clock, node, reconciler } = await start(t, 'manager');
  node.broken.set('open', swarmError('DISK_FULL', { folder: '/s', megabytes: 100 }));
  reconciler.handleHalted();
  await clock.advance(60_000);
  assert.deepEqual(node.done.slice(0, 3), ['close', 'open', 'open']);
  assert.match(reconciler.error?.message ?? '', /the disk is full/);
  assert.equal(node.recorded, 'manager', 'it is one all the same');
  node.broken.clear();
  reconciler.handleChange();
  await clock.advance(0);
  assert.deepEqual([node.running, reconciler.error], [true, undefined]);
});

test('role reconciler: a removed node keeps requesting a certificate, and reports its removal', async (t) => {
  const { clock, node, reconciler } = await start(t, 'manager');
  node.broken.set('renew', swarmError('NODE_REMOVED', { id: 'n1' }));
  reconciler.handleExpelled();
  await clock.advance(0);
  assert.match(reconciler.error?.message ?? '', /n1 was removed/);
  assert.deepEqual([node.running, node.hasLog], [false, false]);
});

test('role reconciler: `until` checks after each step, and ends when the reconciler stops', async (t) => {
  const { clock, node, reconciler } = await start(t, 'worker');
  let opened = false;
  void reconciler.waitUntil(() => node.running).then(() => (opened = true));
  await clock.advance(0);
  assert.equal(opened, false);
  node.desired = 'manager';
  reconciler.setDesiredRole('manager');
  await clock.advance(0);
  assert.equal(opened, true);
  const never = reconciler.waitUntil(() => false);
  await reconciler.stop();
  await never;
});
