import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { makeIncident } from '../../../proto/alert-objects.js';
import { ChannelWorld } from './testing/world.js';
import type { DeliveryResult, ChannelSender } from './types.js';

const [MINUTE, HOUR] = [60_000, 3_600_000];
const DOWN: DeliveryResult = { result: 'failed', why: 'down' };
const silent: ChannelSender = (_, __, signal) => once(signal, 'abort').then(() => DOWN);

async function worldWith(...names: string[]): Promise<ChannelWorld> {
  const world = new ChannelWorld();
  for (const name of names) await world.add(name);
  return world;
}

test('delivery: a silent channel delays no other, and a new leader sends only what is missing', async () => {
  const world = await worldWith('silent', 'quick');
  world.receivers.set('silent', silent);
  const first = world.lead();
  await world.notify('z');
  world.clock.adjust(-MINUTE);
  await world.notify('a');
  await world.pass(0);
  assert.deepEqual([world.idsAt('quick'), world.idsAt('silent')], [['z', 'a'], ['z']]);
  await first.stop();
  world.receivers.clear();
  await world.store.restore(world.store.view.index, [...world.store.snapshot()]);
  world.lead();
  await world.pass(0);
  assert.deepEqual([world.idsAt('quick').join(), world.idsAt('silent').join()], ['z,a', 'z,z,a']);
  assert.equal(world.store.view.notices.size, 0);
});

test('delivery: a channel that is down for an hour costs one write, and then gets everything in order', async () => {
  const world = await worldWith('ops');
  world.answer('ops', DOWN);
  await world.notify('a');
  await world.notify('b');
  const { index } = world.store.view;
  world.lead();
  await world.pass(HOUR);
  assert.equal(world.store.view.index, index + 1);
  assert.ok(world.attempts.length > 12 && world.attempts.length < 32, `${world.attempts.length} attempts`);
  assert.equal(world.channel('ops').status.failure, 'down');
  world.receivers.clear();
  await world.pass(6 * MINUTE);
  assert.match(world.idsAt('ops').join(''), /^a+b$/);
  assert.deepEqual([world.channel('ops').status.failure, world.channel('ops').status.lost], ['', 0]);
});

test('delivery: the pause that a receiver asks for holds when more notices come', async () => {
  const world = await worldWith('ops');
  world.answer('ops', { ...DOWN, after: 90_000 });
  world.lead();
  await world.notify('a');
  await world.pass(MINUTE);
  await world.notify('b');
  await world.pass(MINUTE);
  assert.deepEqual(
    world.attempts.map(({ second }) => second),
    [0, 90],
  );
});

test('delivery: a refused message is given up, and a channel that is gone or removed gets no more', async () => {
  const world = await worldWith('refuses', 'gone', 'removed');
  world.answer('refuses', { result: 'refused', why: '400' });
  world.answer('gone', { result: 'gone', why: '410' });
  world.receivers.set('removed', silent);
  world.lead();
  await world.notify('a');
  await world.notify('b');
  await world.pass(MINUTE);
  await world.write({ action: 'remove', kind: 'alert_channel', object: world.channel('removed') });
  await world.notify('c');
  await world.pass(HOUR);
  assert.deepEqual(
    ['refuses', 'gone', 'removed'].map((name) => world.idsAt(name).join('')),
    ['abc', 'a', 'a'],
  );
  const { stopped, lost, failure } = world.channel('gone').status;
  assert.deepEqual([stopped, lost, failure, world.store.view.notices.size], [true, 3, '410', 0]);
});

test('delivery: only the newest 100 messages wait, and for a day', async () => {
  const world = await worldWith('ops');
  world.receivers.set('ops', silent);
  world.lead();
  for (let at = 0; at < 105; at++) await world.notify(`n${at}`);
  await world.pass(23 * HOUR);
  assert.deepEqual([[...world.store.view.notices.values()][0]?.id, world.channel('ops').status.lost], ['n5', 5]);
  await world.pass(HOUR);
  assert.deepEqual([world.store.view.notices.size, world.channel('ops').status.lost], [0, 105]);
});

test('delivery: Alertmanager gets an open incident every minute, with the same labels, also from a new leader', async () => {
  const world = new ChannelWorld();
  await world.add('am', 'alertmanager');
  await world.write({ action: 'create', kind: 'incident', object: makeIncident({ id: 'i' }) });
  const first = world.lead();
  await world.notify('a', { incident_id: 'i', severity: 'warning' });
  await world.pass(70_000);
  await first.stop();
  world.lead();
  await world.notify('worse', { incident_id: 'i', severity: 'critical' });
  await world.pass(70_000);
  const object = world.store.view.incidents.get('i') ?? assert.fail();
  await world.write({ action: 'remove', kind: 'incident', object }); // without an all-clear
  await world.pass(HOUR);
  assert.deepEqual(
    world.attempts.map(({ second, message }) => `${second} ${message.text} ${message.kind} ${message.severity}`),
    [
      ...['0 a firing warning', '0 a firing warning', '60 a firing warning'],
      ...['70 worse firing warning', '70 worse firing warning', '130 worse firing warning'],
      '140 worse resolved warning',
    ],
  );
});

test('delivery: a dead-man URL gets no messages, but a ping every minute while a majority follows', async () => {
  const world = new ChannelWorld();
  await world.add('ping', 'deadman');
  world.lead();
  await world.notify('a');
  await world.pass(1_000);
  const { index } = world.store.view;
  await world.pass(150_000);
  world.confirmLead = () => Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' }));
  await world.pass(5 * MINUTE);
  assert.deepEqual(
    world.attempts.map(({ second, message }) => `${second} ${message.id}`),
    ['0 ping', '60 ping', '120 ping'],
  );
  assert.deepEqual([world.store.view.index, world.store.view.notices.size], [index, 0]);
  world.confirmLead = () => Promise.resolve();
  await world.pass(15_000);
  assert.equal(world.attempts.length, 4);
});
