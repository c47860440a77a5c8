import * as fc from 'fast-check';
import { encodeMembership } from '../membership.js';
import type { RaftLogEntry, PeerMessage } from '../messages.js';

/** Generates objects with the usual prototype, since the assertions distinguish them from objects without one. */
const record = <T>(
  model: { [K in keyof T]: fc.Arbitrary<T[K]> },
  { requiredKeys = Object.keys(model) as (keyof T)[] }: { requiredKeys?: (keyof T)[] } = {},
) => fc.record(model, { requiredKeys, noNullPrototype: true });

const number = fc.oneof(
  fc.nat(300),
  fc.maxSafeNat().map((large) => large % 2 ** 46),
);
const id = fc.string({ minLength: 1, maxLength: 30 });
const data = fc.uint8Array({ maxLength: 300 });
/** Sorted, as a configuration lists its members. */
const ids = fc.uniqueArray(id, { maxLength: 5 }).map((all) => all.sort());
const someIds = ids.filter((all) => all.length > 0);
const kind = fc.constantFrom<RaftLogEntry['kind']>('command', 'noop', 'members');
const refusal = record({ code: fc.constantFrom('LIMIT_REACHED', 'RAFT_NOT_LEADER'), message: fc.string() });

const entriesAfter = (prevIndex: number): fc.Arbitrary<RaftLogEntry[]> =>
  fc
    .array(record({ term: number, kind, data }), { maxLength: 5 })
    .map((all) => all.map((entry, place) => ({ ...entry, index: prevIndex + 1 + place })));

/** The fields of each kind besides the envelope. A missing kind is a compile error. */
const bodies: { [K in PeerMessage['kind']]: fc.Arbitrary<object> } = {
  vote: record(
    { pre: fc.boolean(), transfer: fc.constant(true), lastIndex: number, lastTerm: number },
    { requiredKeys: ['pre', 'lastIndex', 'lastTerm'] },
  ),
  'vote-reply': record({ pre: fc.boolean(), granted: fc.boolean() }),
  append: fc
    .tuple(number, number, number)
    .chain(([prevIndex, prevTerm, commit]) =>
      entriesAfter(prevIndex).map((entries) => ({ prevIndex, prevTerm, commit, entries })),
    ),
  'append-reply': record(
    { index: number, conflict: record({ index: number, term: number }) },
    { requiredKeys: ['index'] },
  ),
  heartbeat: record({ commit: number, round: number, delay: number, rest: number }, { requiredKeys: ['commit'] }),
  'heartbeat-reply': record({ round: number, delay: number, rest: number, applied: number }, { requiredKeys: [] }),
  snapshot: record({
    snapshot: record(
      { index: number, term: number, members: ids, outgoing: someIds, learners: someIds },
      { requiredKeys: ['index', 'term', 'members'] },
    ),
    offset: number,
    data,
    total: number,
  }),
  'snapshot-reply': record({ index: number, offset: number }),
  read: record({ number }),
  'read-reply': record({ number, index: number }),
  'timeout-now': fc.constant({}),
  forward: record({ session: number, proposals: fc.array(record({ number, data }), { maxLength: 5 }) }),
  'forward-reply': record({
    session: number,
    answers: fc.array(record({ number, answer: fc.oneof(number, refusal) }), { maxLength: 5 }),
  }),
};

/**
 * Makes a message valid (see message-check.ts): terms never decrease along a log, and a chunk is within its snapshot.
 */
function sensible(message: PeerMessage): PeerMessage {
  switch (message.kind) {
    case 'vote':
      return { ...message, term: Math.max(message.term, message.lastTerm) };
    case 'append': {
      const { prevTerm, entries } = message;
      const terms = [prevTerm, ...entries.map(({ term }) => term)].sort((a, b) => a - b);
      const rising = entries.map((entry, i) => ({
        ...entry,
        term: terms[i + 1] ?? 0,
        data: entry.kind === 'members' ? encodeMembership({ members: ['a'] }) : entry.data,
      }));
      return {
        ...message,
        term: Math.max(message.term, ...terms),
        prevTerm: terms[0] ?? 0,
        entries: rising,
      };
    }
    case 'snapshot': {
      const { snapshot, offset, data, total } = message;
      const { index, members } = snapshot;
      return {
        ...message,
        term: Math.max(message.term, snapshot.term),
        snapshot: { ...snapshot, index: index + 1, members: members.length > 0 ? members : ['a'] },
        total: offset + data.length + (total % 300),
      };
    }
    default:
      return message;
  }
}

/** Generates any valid message from `from` to `to`. */
export function arbitraryMessage(from: string, to: string): fc.Arbitrary<PeerMessage> {
  const kinds = Object.entries(bodies).map(([kind, body]) =>
    fc.tuple(number, body).map(([term, rest]) => sensible({ kind, from, to, term, ...rest } as PeerMessage)),
  );
  return fc.oneof(...kinds);
}

/** Copies a message with plain bytes, for comparisons. Received messages may contain Buffers. */
export function plain(message: PeerMessage): PeerMessage {
  const bytes = (value: Uint8Array): Uint8Array => Uint8Array.from(value);
  switch (message.kind) {
    case 'append':
      return { ...message, entries: message.entries.map((entry) => ({ ...entry, data: bytes(entry.data) })) };
    case 'forward':
      return { ...message, proposals: message.proposals.map(({ number, data }) => ({ number, data: bytes(data) })) };
    case 'snapshot':
      return { ...message, data: bytes(message.data) };
    default:
      return message;
  }
}
