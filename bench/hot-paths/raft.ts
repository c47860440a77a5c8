/** Raft without disk and network. */
import assert from 'node:assert/strict';
import { must } from '../../lib/assert.js';
import { SeededRandom } from '../../lib/random.js';
import type { RaftBatch, RaftBatchInput } from '../../proto/gen/swarm/v1/RaftBatch.js';
import { getCodec } from '../../proto/messages.js';
import { RaftCore } from '../../raft/core.js';
import type { AppendRequest, RaftLogEntry } from '../../raft/messages.js';
import { CORE_CONFIG } from '../../raft/node.js';
import { decodeRun, encodeRun } from '../../raft/storage-codec.js';
import { fromWire, toWire } from '../../raft/wire.js';
import { times, trialOf, type Case, type Trial } from './case.js';

const MEMBERS = ['a', 'b', 'c'];
const COMMAND = Buffer.alloc(256, 'command');
const batches = getCodec<RaftBatchInput, RaftBatch>('RaftBatch');

const entriesOf = (count: number): RaftLogEntry[] =>
  times(count, (at) => ({ index: at + 2, term: 1, kind: 'command', data: COMMAND }));

/** Three members with a leader, whose logs begin with `logged` entries. */
class Group {
  /** Entries that the members have applied since the election, in sum. */
  applied = 0;
  readonly leader: RaftCore;
  readonly #cores: Map<string, RaftCore>;

  constructor(logged: readonly RaftLogEntry[]) {
    const stored = {
      hardState: { term: 1, vote: '', commit: 1 + logged.length },
      snapshot: { index: 1, term: 1, members: MEMBERS, data: [] },
      entries: logged,
    };
    const random = new SeededRandom(1);
    this.#cores = new Map(MEMBERS.map((id) => [id, new RaftCore({ ...CORE_CONFIG, id, random }, stored)]));
    this.leader = must(this.#cores.get('a'), 'the first member');
    this.leader.campaign();
    this.settle();
    this.applied = 0;
  }

  settle(): void {
    const cores = [...this.#cores.values()];
    for (let core; (core = cores.find((each) => each.hasReady));) {
      const ready = core.ready();
      this.applied += ready.committed.length;
      core.advance(ready);
      for (const message of ready.messages) this.#cores.get(message.to)?.step(message);
    }
  }
}

function committing({ logged = 0, rounds = 1, proposals = 1 }): Trial {
  const entries = entriesOf(logged);
  let group: Group;
  return {
    prepare: () => (group = new Group(entries)),
    run: () => {
      for (let round = 0; round < rounds; round++) {
        for (let count = 0; count < proposals; count++) group.leader.propose(COMMAND);
        group.settle();
      }
    },
    check: () => assert.equal(group.applied, MEMBERS.length * rounds * proposals),
  };
}

function roundTrip(size: number, through: (entries: RaftLogEntry[]) => readonly RaftLogEntry[]): Trial {
  const entries = entriesOf(size);
  return trialOf(
    () => through(entries),
    (decoded) =>
      assert.deepEqual(
        decoded.map((entry) => ({ ...entry, data: Buffer.from(entry.data) })),
        entries,
      ),
  );
}

function throughWire(entries: RaftLogEntry[]): readonly RaftLogEntry[] {
  const append: AppendRequest = {
    kind: 'append',
    from: 'a',
    to: 'b',
    term: 1,
    prevIndex: 1,
    prevTerm: 1,
    commit: 1,
    entries,
  };
  const [wire] = batches.decode(batches.encode({ messages: [toWire(append)] })).messages;
  const message = wire && fromWire('a', 'b', wire);
  return message?.kind === 'append' ? message.entries : [];
}

export const raftCases: Case[] = [
  {
    name: 'raft: three members commit n entries at once',
    size: 1000,
    job: 'linear',
    setUp: (proposals) => committing({ proposals }),
  },
  {
    name: 'raft: 500 single commits after a log of n',
    size: 2000,
    job: 'constant',
    setUp: (logged) => committing({ logged, rounds: 500 }),
  },
  {
    name: 'raft: n entries to the wire and back',
    size: 100,
    job: 'linear',
    setUp: (size) => roundTrip(size, throughWire),
  },
  {
    name: "raft: n entries to the disk's format and back",
    size: 100,
    job: 'linear',
    setUp: (size) => roundTrip(size, (entries) => decodeRun(2, encodeRun(entries))),
  },
];
