import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn, nextTurn, SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { CODING_BYTES } from '../lib/pieces.js';
import { SeededRandom } from '../lib/random.js';
import { APPLY_SLICE } from './applier.js';
import type { RaftNodeOptions } from './node-options.js';
import { RaftNode } from './node.js';
import type { StorageWrite } from './storage.js';
import { MemoryStorage } from './storage-memory.js';
import { throwUncaught } from './testing/fatal.js';
import { Journal } from './testing/journal.js';
import { MemoryNetwork } from './transport-memory.js';

const open = (over: Partial<RaftNodeOptions<number>>): Promise<RaftNode<number>> =>
  RaftNode.open({
    onFatal: throwUncaught,
    ...{ id: 'a', storage: new MemoryStorage(), stateMachine: new Journal() },
    ...{ clock: new SimClock(), random: new SeededRandom(1), log: silentLog, ...over },
  });
const lines = Array.from({ length: 20 }, (_, i) => `line ${i}`);

/** Each command takes 0.4 slices by its clock. Counts the commands of each turn. */
class SlowJournal extends Journal {
  readonly clock = Object.assign(new SimClock(), { monotonic: () => 0.4 * APPLY_SLICE * this.lines.length });
  mostInTurn = 0;
  #inTurn = 0;

  override apply(index: number, data: Uint8Array): number {
    if (this.#inTurn === 0) runAtEndOfTurn(() => (this.#inTurn = 0));
    this.mostInTurn = Math.max(this.mostInTurn, ++this.#inTurn);
    return super.apply(index, data);
  }
}

test('node: many proposals at once, and a long log at a start, are applied in slices', async () => {
  const storage = new MemoryStorage();
  const [first, second] = [new SlowJournal(), new SlowJournal()];
  const node = await open({ storage, stateMachine: first, clock: first.clock, bootstrap: ['a'] });
  await Promise.all(lines.map((line) => node.propose(Buffer.from(line))));
  await node.close();
  await (await open({ storage, stateMachine: second, clock: second.clock })).close();
  for (const journal of [first, second]) assert.deepEqual([journal.lines, journal.mostInTurn], [lines, 3]);
});

test('node: the slices continue while a later write hangs', async () => {
  let release = (): void => undefined;
  class Hanging extends MemoryStorage {
    override async save(write: StorageWrite): Promise<void> {
      if (write.entries.some(({ data }) => Buffer.from(data).toString() === 'hangs'))
        await new Promise<void>((resolve) => (release = resolve));
      else if (write.entries.length === lines.length) last = node.propose(Buffer.from('hangs'));
      await super.save(write);
    }
  }
  let last: Promise<number> | undefined;
  const stateMachine = new SlowJournal();
  const node = await open({ storage: new Hanging(), stateMachine, clock: stateMachine.clock, bootstrap: ['a'] });
  await Promise.all(lines.map((line) => node.propose(Buffer.from(line))));
  assert.deepEqual(stateMachine.lines, lines);
  release();
  assert.equal(await last, lines.length + 1);
  await node.close();
});

/** Its snapshots take five turns. JSON ignores the spaces. */
class LargeJournal extends Journal {
  override snapshot(): Iterable<Uint8Array> {
    return [...super.snapshot(), Buffer.alloc(5 * CODING_BYTES, ' ')];
  }
}

test('node: entries are committed while a snapshot is encoded, and follow it in the stored log', async () => {
  const storage = new MemoryStorage();
  const node = await open({ storage, stateMachine: new LargeJournal(), bootstrap: ['a'], snapshotEntries: 3 });
  for (const line of ['1', '2', '3', '4']) await node.propose(Buffer.from(line));
  const compactions = (): number => node.compaction.count;
  assert.equal(compactions(), 0);
  while (compactions() === 0) await nextTurn();
  await node.close();
  const stored = await storage.load();
  assert.equal(
    Buffer.concat(stored?.snapshot.data ?? [])
      .toString()
      .trim(),
    '["1","2"]',
  );
  assert.deepEqual(
    stored?.entries.map(({ data }) => Buffer.from(data).toString()),
    ['3', '4'],
  );
});

test("node: a snapshot under way is dropped if a leader's overtakes it", async () => {
  const [storage, stateMachine, network] = [new MemoryStorage(), new LargeJournal(), new MemoryNetwork()];
  const members = ['a', 'b'];
  const node = await open({
    storage,
    stateMachine,
    transport: network.transport('a'),
    bootstrap: members,
    snapshotEntries: 1,
  });
  const leader = network.transport('b');
  leader.listen(
    () => undefined,
    () => undefined,
  );
  const envelope = { from: 'b', to: 'a', term: 2 };
  const entries = [{ index: 2, term: 2, kind: 'command', data: Buffer.from('early') } as const];
  leader.send([{ ...envelope, kind: 'append', prevIndex: 1, prevTerm: 1, entries, commit: 2 }]);
  while (stateMachine.lines.length === 0) await nextTurn();
  const data = Buffer.from('["early","late"]');
  leader.send([
    { ...envelope, kind: 'snapshot', snapshot: { index: 9, term: 2, members }, offset: 0, data, total: data.length },
  ]);
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  await node.close();
  assert.deepEqual([stateMachine.lines, (await storage.load())?.snapshot.index], [['early', 'late'], 9]);
  assert.equal(node.compaction.count, 0);
});
