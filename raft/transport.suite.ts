import assert from 'node:assert/strict';
import { once, EventEmitter } from 'node:events';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { SystemClock, sleep } from '../lib/clock.js';
import type { Heartbeat, PeerMessage } from './messages.js';
import { arbitraryMessage, plain } from './testing/arbitrary.js';
import type { RaftTransport } from './transport.js';

/** A member's transport, for one run of its process. */
export interface SuiteMember {
  readonly transport: RaftTransport;
  /** Ends the process. Called once at most. The suite stops the members that still run. */
  stop(): Promise<void>;
}

/** Starts the member `id`, at its previous address if it had one. */
export type SuiteWorld = (id: string) => Promise<SuiteMember>;

/** A member that collects the messages it receives. */
export class MessageCollector extends EventEmitter<{ message: [PeerMessage]; lost: [string] }> {
  readonly heard: PeerMessage[] = [];
  readonly #cancel: () => void;

  constructor(transport: RaftTransport) {
    super();
    this.#cancel = transport.listen(
      (message) => {
        this.heard.push(message);
        this.emit('message', message);
      },
      (peer) => this.emit('lost', peer),
    );
  }
  async until(count: number): Promise<readonly PeerMessage[]> {
    while (this.heard.length < count) await once(this, 'message');
    return this.heard;
  }
  async untilLost(peer: string): Promise<void> {
    while ((await once(this, 'lost'))[0] !== peer);
  }
  close(): void {
    this.#cancel();
  }
}

export const heartbeat = (from: string, to: string, commit = 0): Heartbeat => ({
  kind: 'heartbeat',
  from,
  to,
  term: 1,
  commit,
});

const clock = new SystemClock();

/** Sends a message repeatedly, as raft does, until it arrives. */
export async function insist(transport: RaftTransport, message: PeerMessage, ear: MessageCollector): Promise<void> {
  const before = ear.heard.length;
  const heard = ear.until(before + 1);
  for (let over = false; !over;) {
    transport.send([message]);
    over = await Promise.race([heard.then(() => true), sleep(clock, 20).then(() => false)]);
  }
}

/** Tests that every RaftTransport must pass. */
export function transportSuite(area: string, makeWorld: (t: TestContext) => Promise<SuiteWorld>): void {
  const pair = async (t: TestContext) => {
    const start = await makeWorld(t);
    const a = await start('a');
    const b = await start('b');
    return { start, a, b, earA: new MessageCollector(a.transport), earB: new MessageCollector(b.transport) };
  };

  test(`${area}: messages arrive, in the order in which they were sent`, async (t) => {
    const { a, earB } = await pair(t);
    const sent = Array.from({ length: 500 }, (_, i) => heartbeat('a', 'b', i));
    for (let i = 0; i < sent.length; i += 7) a.transport.send(sent.slice(i, i + 7));
    assert.deepEqual(await earB.until(sent.length), sent);
  });
  test(`${area}: no message is changed`, async (t) => {
    const { a, earB } = await pair(t);
    // A transport may drop an append without entries if another append follows.
    const arbitrary = arbitraryMessage('a', 'b').filter((each) => each.kind !== 'append' || each.entries.length > 0);
    const sent = await fc.sample(arbitrary, { numRuns: 500, seed: 1 });
    a.transport.send(sent);
    assert.deepEqual((await earB.until(sent.length)).map(plain), sent.map(plain));
  });
  test(`${area}: each message goes only to its receiver`, async (t) => {
    const { start, a, b, earA, earB } = await pair(t);
    const c = await start('c');
    const earC = new MessageCollector(c.transport);
    a.transport.send([heartbeat('a', 'b'), heartbeat('a', 'c'), heartbeat('a', 'b')]);
    b.transport.send([heartbeat('b', 'a')]);
    await Promise.all([earA.until(1), earB.until(2), earC.until(1)]);
    assert.deepEqual(earC.heard, [heartbeat('a', 'c')]);
    assert.deepEqual(earA.heard, [heartbeat('b', 'a')]);
  });
  test(`${area}: nothing is delivered after listening was cancelled`, async (t) => {
    const { a, b, earB } = await pair(t);
    await insist(a.transport, heartbeat('a', 'b'), earB);
    earB.close();
    const second = new MessageCollector(b.transport);
    const before = earB.heard.length;
    await insist(a.transport, heartbeat('a', 'b'), second);
    assert.equal(earB.heard.length, before);
  });
  test(`${area}: a message to an unknown member is dropped`, async (t) => {
    const { a, earB } = await pair(t);
    a.transport.send([heartbeat('a', 'nobody'), heartbeat('a', 'b')]);
    await earB.until(1);
  });
  test(`${area}: when a process ends, members that send to it are informed`, async (t) => {
    const { a, b, earA, earB } = await pair(t);
    await insist(a.transport, heartbeat('a', 'b'), earB);
    const lost = earA.untilLost('b');
    await b.stop();
    await lost;
  });
  test(`${area}: when a process ends, members that only receive from it are informed too`, async (t) => {
    const { a, b, earA, earB } = await pair(t);
    await insist(b.transport, heartbeat('b', 'a'), earA);
    await insist(a.transport, heartbeat('a', 'b'), earB);
    const lost = earB.untilLost('a');
    await a.stop();
    await lost;
  });
  test(`${area}: a restarted member can receive and send again`, async (t) => {
    const { start, a, b, earA, earB } = await pair(t);
    await insist(a.transport, heartbeat('a', 'b'), earB);
    await b.stop();
    a.transport.send([heartbeat('a', 'b')]);
    const again = await start('b');
    await insist(a.transport, heartbeat('a', 'b', 2), new MessageCollector(again.transport));
    await insist(again.transport, heartbeat('b', 'a', 3), earA);
  });
}
