import assert from 'node:assert/strict';
import test from 'node:test';
import { DELAY_TICKS_MAX } from './delay.js';
import { Group } from './testing/group.js';

const IDS = ['a', 'b', 'c'] as const;
const ELECTION_TICKS = 10; // the value in Group

/** Returns three members with `a` as the leader. */
function led() {
  const group = new Group(1);
  for (const id of IDS) group.add(id, IDS);
  group.member('a').core.campaign();
  settle(group);
  assert.equal(group.member('a').core.role, 'leader');
  return group;
}

function settle(group: Group, isHeard: (id: string) => boolean = () => true): void {
  for (let quiet = false; !quiet;) {
    quiet = true;
    for (const id of IDS) {
      while (group.member(id).core.hasReady) {
        group.process(id);
        quiet = false;
      }
    }
    const messages = group.network;
    group.network = [];
    for (const message of messages)
      if (isHeard(message.from) && isHeard(message.to)) group.member(message.to).core.step(message);
  }
}

/** Returns the ticks until another member leads, while `a` is silent. */
function ticksUntilReplaced(group: Group): number {
  for (let ticks = 1; ticks < 1_000; ticks++) {
    for (const id of ['b', 'c']) group.member(id).core.tick();
    settle(group, (id) => id !== 'a');
    if (['b', 'c'].some((id) => group.member(id).core.role === 'leader')) return ticks;
  }
  throw new Error('nobody leads');
}

function beat(group: Group): void {
  for (let i = 0; i < 4; i++) {
    for (const id of IDS) group.member(id).core.tick();
    settle(group);
  }
}

test('raft delay: one delayed member makes all members wait longer, until it is on time again', () => {
  const group = led();
  group.member('c').core.setTickDelay(15);
  beat(group);
  for (const id of IDS) assert.equal(group.member(id).core.silenceTimeout, ELECTION_TICKS + 15, id);
  group.member('c').core.setTickDelay(0);
  beat(group);
  for (const id of IDS) assert.equal(group.member(id).core.silenceTimeout, ELECTION_TICKS, id);
});

test('raft delay: the report of a dead member has no lasting effect', () => {
  const group = led();
  group.member('c').core.setTickDelay(15);
  beat(group);
  for (let ticks = 0; ticks < 2 * (ELECTION_TICKS + 15); ticks++) {
    for (const id of ['a', 'b']) group.member(id).core.tick();
    settle(group, (id) => id !== 'c');
  }
  for (const id of ['a', 'b']) assert.equal(group.member(id).core.silenceTimeout, ELECTION_TICKS, id);
});

test('raft delay: a silent leader is replaced later by the delay, but not never', () => {
  const usual = ticksUntilReplaced(led());
  const group = led();
  group.member('a').core.setTickDelay(15);
  beat(group);
  const late = ticksUntilReplaced(group);
  assert.ok(usual >= ELECTION_TICKS && usual <= 2 * ELECTION_TICKS + 4, `${usual}`);
  assert.ok(late >= ELECTION_TICKS + 15 && late <= 2 * ELECTION_TICKS + 15 + 4, `${late}`);
});

test('raft delay: a lost connection to the leader still leads to an election at once', () => {
  const group = led();
  group.member('a').core.setTickDelay(1_000);
  beat(group);
  assert.equal(group.member('b').core.silenceTimeout, ELECTION_TICKS + DELAY_TICKS_MAX);
  for (const id of ['b', 'c']) group.member(id).core.handlePeerLost('a');
  assert.ok(ticksUntilReplaced(group) < ELECTION_TICKS);
});
