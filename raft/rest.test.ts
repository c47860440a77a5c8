/** Whole members at rest, judged by the messages and timers that they cause. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SimClock, type Cancel, type Millis } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import type { PeerMessage } from './messages.js';
import { RaftNode } from './node.js';
import { MemoryStorage } from './storage-memory.js';
import { throwUncaught } from './testing/fatal.js';
import { Journal } from './testing/journal.js';
import { MemoryNetwork } from './transport-memory.js';

const IDS = ['a', 'b', 'c'];
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

class CountingClock extends SimClock {
  fired = 0;
  override after(ms: Millis, fn: () => void): Cancel {
    return super.after(ms, () => {
      this.fired++;
      fn();
    });
  }
}

/** Three members that have rested for a while. The seed also decides how long ago the last heartbeat was. */
async function resting(t: TestContext, seed = 1) {
  const clock = new CountingClock();
  const network = new MemoryNetwork();
  const wire = { sent: 0, carry: (message: PeerMessage): PeerMessage[] => [message] };
  const nodes = new Map<string, RaftNode<number>>();
  for (const id of IDS) {
    const transport = network.transport(id);
    const node = await RaftNode.open({
      onFatal: throwUncaught,
      id,
      bootstrap: IDS,
      storage: new MemoryStorage(),
      stateMachine: new Journal(),
      clock,
      random: new SeededRandom(seed * 1000 + id.charCodeAt(0)),
      log: silentLog,
      transport: {
        ...transport,
        send: (messages) => {
          wire.sent += messages.length;
          transport.send(messages.flatMap((message) => wire.carry(message)));
        },
      },
    });
    t.after(() => node.close());
    nodes.set(id, node);
  }
  await clock.advance(3000 + 53 * seed);
  const node = (id: string) => must(nodes.get(id), id);
  const { leader = '', term } = node('a').status();
  const [follower = ''] = IDS.filter((id) => id !== leader);
  const timeUntil = async (isDone: () => boolean): Promise<Millis> => {
    const since = clock.monotonic();
    while (!isDone() && clock.monotonic() - since < 5000) await clock.advance(25);
    return clock.monotonic() - since;
  };
  const isUndisturbed = (): boolean => IDS.every((id) => node(id).status().term === term);
  return { clock, network, wire, node, leader, follower, timeUntil, isUndisturbed };
}

test('raft rest: a quiet group has two rounds of heartbeats a second, and no other timer fires', async (t) => {
  const { clock, wire, node, follower, isUndisturbed } = await resting(t);
  await node(follower).propose(Buffer.from('x'));
  await node(follower).readBarrier();
  await clock.advance(1000);
  clock.fired = wire.sent = 0;
  await clock.advance(10_000);
  assert.deepEqual([clock.fired, wire.sent, isUndisturbed()], [20, 80, true]);
});

test('raft rest: a read after the loss of the leader waits for one election timeout, not for the rest', async (t) => {
  for (const seed of SEEDS) {
    const { network, node, leader, follower, timeUntil } = await resting(t, seed);
    network.partition(leader);
    let isAnswered = false;
    const read = node(follower).readBarrier();
    void read.then(() => (isAnswered = true));
    const time = await timeUntil(() => isAnswered);
    assert.ok(time >= 350 && time <= 800, `seed ${seed}: ${time} ms`);
  }
});

test('raft rest: a group that nobody uses replaces a lost leader too, and that one steps down', async (t) => {
  for (const seed of SEEDS) {
    const { network, node, leader, timeUntil } = await resting(t, seed);
    network.partition(leader);
    const leaders = (): string[] => IDS.filter((id) => node(id).status().role === 'leader');
    const time = await timeUntil(() => leaders().some((id) => id !== leader));
    assert.ok(time <= 1250, `seed ${seed}: ${time} ms`);
    assert.ok(time + (await timeUntil(() => leaders().length === 1)) <= 1500);
  }
});

test('raft rest: the next leader counts the rest as silence of a lost leader, but not of a killed one', async (t) => {
  for (const [loss, least, most] of [
    ['cut', 9, 10],
    ['killed', 0, 1],
  ] as const) {
    const { network, node, leader, timeUntil } = await resting(t, 7);
    await Promise.all(IDS.map((id) => node(id).readBarrier())); // their answers follow the last heartbeat
    network.partition(leader);
    if (loss === 'killed') network.reportLost(leader);
    const silence = () =>
      IDS.map((id) => node(id).status().peers?.get(leader)?.silentTicks).find((n) => n !== undefined);
    await timeUntil(() => silence() !== undefined);
    const ticks = must(silence(), 'a new leader');
    assert.ok(ticks >= least && ticks <= most, `${loss}: ${ticks} ticks`);
  }
});

test('raft rest: a follower that loses only the leader does not remove it', async (t) => {
  for (const seed of SEEDS) {
    const { clock, wire, node, leader, follower, isUndisturbed } = await resting(t, seed);
    wire.carry = (message) => (message.from === leader && message.to === follower ? [] : [message]);
    await clock.advance(2000);
    assert.ok(must(node(leader).status().peers?.get(follower), follower).silentTicks >= 30);
    await clock.advance(2000);
    assert.ok(isUndisturbed(), `seed ${seed}`);
  }
});

test('raft rest: a broken connection to a living leader causes no election', async (t) => {
  for (const seed of SEEDS) {
    const { clock, network, leader, follower, isUndisturbed } = await resting(t, seed);
    network.reportLost(leader, [follower]);
    network.reportLost(follower, [leader]);
    await clock.advance(2000);
    assert.ok(isUndisturbed(), `seed ${seed}`);
  }
});

test('raft rest: there is none while a member is of a version that does not know it', async (t) => {
  const { clock, wire, follower } = await resting(t);
  wire.carry = (message) => [
    message.from === follower && message.kind === 'heartbeat-reply' ? { ...message, rest: 0 } : message,
  ];
  await clock.advance(1000);
  wire.sent = 0;
  await clock.advance(1000);
  assert.equal(wire.sent, 80);
});
