import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeFleet, NEW, OLD } from '../testing/fake-fleet.js';

const FIVE = 'w1 m1 m2 m3 w2';
const running = ({ hosts }: FakeFleet): string[] => hosts.filter(({ runs }) => runs === NEW).map(({ name }) => name);

function assertDone(fleet: FakeFleet): void {
  for (const { name, runs, installed, note } of fleet.hosts)
    assert.deepEqual({ name, runs, installed, note }, { name, runs: NEW, installed: NEW.build, note: undefined });
}

test('followers restart first, then the leader, then workers', async () => {
  const fleet = new FakeFleet(FIVE);
  await fleet.upgrade();
  assert.deepEqual(fleet.restarts, ['m2', 'm3', 'm1', 'w1', 'w2']);
  assertDone(fleet);
});

test('a manager that takes the lead meanwhile waits for the others', async () => {
  const fleet = new FakeFleet(FIVE);
  fleet.onRestart = () => (fleet.leader = 'm3');
  await fleet.upgrade();
  assert.deepEqual(fleet.restarts, ['m2', 'm1', 'm3', 'w1', 'w2']);
});

test('no manager restarts after another one has failed', async () => {
  const fleet = new FakeFleet('m1 m2 m3');
  fleet.onRestart = () => (fleet.host('m1').runs = undefined);
  fleet.leader = '';
  fleet.host('m1').runs = NEW;
  await assert.rejects(fleet.upgrade(), /stopped at m3: Without m1, .* majority/);
  assert.deepEqual(fleet.restarts, ['m2']);
});

for (const [fault, why] of [
  ['no-start', /swarmd did not start/],
  ['mute', /its manager knows no leader/],
  ['sick', /its networks do not work: nft fails/],
] as const) {
  test(`a follower with the fault "${fault}" goes back, and the next run continues with it`, async () => {
    const fleet = new FakeFleet(FIVE);
    fleet.host('m3').fault = fault;
    await assert.rejects(
      fleet.upgrade(),
      ({ message }: Error) => why.test(message) && /at m3[^]*back on [\d.]+, and healthy/.test(message),
    );
    assert.deepEqual(running(fleet), ['m2']);
    assert.equal(fleet.host('m3').runs, OLD);
    fleet.host('m3').fault = undefined;
    await fleet.upgrade();
    assert.deepEqual(fleet.restarts, ['m2', 'm3', 'm3', 'm3', 'm1', 'w1', 'w2']);
  });
}

test('a host that cannot unpack is not restarted', async () => {
  const fleet = new FakeFleet(FIVE);
  fleet.host('m2').fault = 'no-unpack';
  await assert.rejects(fleet.upgrade(), /the disk is full\nIts swarmd was not restarted/);
  assert.deepEqual(fleet.restarts, []);
});

test('the last manager goes back only if it has not raised the level', async () => {
  const fleet = new FakeFleet(FIVE);
  fleet.host('m1').fault = 'mute';
  await assert.rejects(fleet.upgrade(), /back on [\d.]+, and healthy/);
  fleet.host('m1').fault = 'sick';
  await assert.rejects(fleet.upgrade(), /stays on [\d.]+\+abc, because .* feature level[^]*restore the backup/);
  assert.deepEqual([fleet.host('m1').runs, fleet.host('m1').installed], [NEW, NEW.build]);
  fleet.host('m1').fault = undefined;
  await fleet.upgrade();
  assertDone(fleet);
});

test('an only manager that cannot tell the level stays, and one that never started goes back', async () => {
  const fleet = new FakeFleet('m1 w1');
  fleet.host('m1').fault = 'no-start';
  await assert.rejects(fleet.upgrade(), /back on [\d.]+, and healthy/);
  fleet.host('m1').fault = 'mute';
  await assert.rejects(fleet.upgrade(), /stays on [\d.]+\+abc/);
});

test('the first of two managers goes back, although no manager answers', async () => {
  const fleet = new FakeFleet('m1 m2');
  fleet.host('m2').fault = 'mute';
  await assert.rejects(fleet.upgrade(), /back on [\d.]+, and healthy/);
});

test('a manager returns to the new version if the level rises while it goes back', async () => {
  const fleet = new FakeFleet('m1 m2 m3');
  fleet.host('m1').fault = 'mute';
  fleet.onRestart = ({ runs }) => runs === OLD && (fleet.level = NEW.level);
  await assert.rejects(fleet.upgrade(), /stays on [\d.]+\+abc/);
  assert.equal(fleet.host('m1').runs, NEW);
});

test('a worker goes back at any level, with the old files of a manager', async () => {
  const fleet = new FakeFleet('m1 w1');
  fleet.host('w1').builds.clear();
  fleet.host('w1').fault = 'sick';
  await assert.rejects(fleet.upgrade(), /at w1[^]*back on [\d.]+, and healthy/);
  assert.equal(fleet.level, NEW.level);
});

test('after a connection that breaks at any call, the next run finishes, and restarts no node twice', async () => {
  for (let calls = 0, isCut = true; isCut; calls++) {
    const fleet = new FakeFleet('m1 m2 m3 w1');
    fleet.callsLeft = calls;
    isCut = await fleet.upgrade().then(
      () => false,
      () => true,
    );
    fleet.callsLeft = Infinity;
    await fleet.upgrade();
    assert.deepEqual(fleet.restarts, ['m2', 'm3', 'm1', 'w1'], `broken after ${calls} calls`);
    assertDone(fleet);
  }
});

test('the next run puts a node back that an interrupted one has left unwell', async () => {
  const fleet = new FakeFleet(FIVE);
  fleet.host('m2').fault = 'mute';
  fleet.onRestart = () => (fleet.callsLeft = -1);
  await assert.rejects(fleet.upgrade(), /Broken pipe/);
  [fleet.callsLeft, fleet.onRestart] = [Infinity, () => undefined];
  await assert.rejects(fleet.upgrade(), /at m2[^]*back on [\d.]+, and healthy/);
});
