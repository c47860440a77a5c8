/**
 * Validates incoming raft messages, as far as that does not depend on the receiver's state. Raft trusts other managers
 * and does not guard against Byzantine faults. But a broken manager must not crash the others, so an invalid message
 * ends its stream.
 */
import { limits } from '../lib/limits.js';
import { decodeMembership, type RaftMembership } from './membership.js';
import type { AppendRequest, RaftLogEntry, InstallSnapshot, PeerMessage, ReadRequest, ReadReply } from './messages.js';

const KINDS: readonly string[] = ['command', 'noop', 'members'] satisfies RaftLogEntry['kind'][];

/** Returns a description of what is wrong with the message, or undefined. */
export function findMessageProblem(message: PeerMessage): string | undefined {
  const invalid = listNumbers(message).find((number) => !isValidNumber(number));
  if (invalid !== undefined) return `${message.kind}: ${invalid} is not a valid term, index or number`;
  if (message.kind === 'read' || message.kind === 'read-reply') return findReadProblem(message);
  if (message.kind === 'append') return findAppendProblem(message);
  if (message.kind === 'snapshot') return findSnapshotProblem(message);
  if (message.kind === 'vote' && message.lastTerm > message.term) return 'vote: the log is of a later term';
  return undefined;
}

const isValidNumber = (number: number): boolean =>
  Number.isInteger(number) && number >= 0 && number <= limits.raft_number_max;

/**
 * Returns the message's terms, indexes, sequence numbers and tick counts, none of which may be negative or huge. The
 * tick counts are `delay`, and `rest` (how long heartbeats pause while the group is idle).
 */
function listNumbers(message: PeerMessage): number[] {
  const { term } = message;
  switch (message.kind) {
    case 'vote':
      return [term, message.lastIndex, message.lastTerm];
    case 'vote-reply':
    case 'timeout-now':
      return [term];
    case 'append':
      return [term, message.prevIndex, message.prevTerm, message.commit];
    case 'append-reply':
      return [term, message.index, message.conflict?.index ?? 0, message.conflict?.term ?? 0];
    case 'heartbeat':
      return [term, message.commit, message.round ?? 0, message.delay ?? 0, message.rest ?? 0];
    case 'heartbeat-reply':
      return [term, message.round ?? 0, message.delay ?? 0, message.rest ?? 0, message.applied ?? 0];
    case 'snapshot':
      return [term, message.snapshot.index, message.snapshot.term, message.offset, message.total];
    case 'snapshot-reply':
      return [term, message.index, message.offset];
    case 'read':
      return [term];
    case 'read-reply':
      return [term, message.index];
    case 'forward':
      return [term, message.session, ...message.proposals.map(({ number }) => number)];
    case 'forward-reply':
      return [term, message.session, ...message.answers.flatMap(listAnswerNumbers)];
  }
}

function listAnswerNumbers({ number, answer }: { number: number; answer: unknown }): number[] {
  return typeof answer === 'number' ? [number, answer] : [number];
}

/**
 * Checks the sequence number of a linearizable read. A member starts its numbers at a large random value, so any safe
 * integer is valid. Only the sender interprets it.
 */
function findReadProblem({ kind, number }: ReadRequest | ReadReply): string | undefined {
  return Number.isSafeInteger(number) && number >= 0 ? undefined : `${kind}: ${number} is not a valid read number`;
}

/** Terms never decrease along a log, and none is greater than the leader's own (raft paper, 5.3, Log Matching). */
function findAppendProblem({ term, prevTerm, entries }: AppendRequest): string | undefined {
  let previousTerm = prevTerm;
  for (const entry of entries) {
    if (!KINDS.includes(entry.kind)) return `append: entry ${entry.index} is of a kind that is not known here`;
    if (!isValidNumber(entry.term) || entry.term < previousTerm)
      return `append: the term decreases at entry ${entry.index}`;
    if (entry.kind === 'members' && !isValidMembership(entry.data))
      return `append: entry ${entry.index} has no valid membership`;
    previousTerm = entry.term;
  }
  return previousTerm > term ? 'append: the log is of a later term' : undefined;
}

function findSnapshotProblem({ term, snapshot, offset, data, total }: InstallSnapshot): string | undefined {
  if (snapshot.index === 0 || snapshot.term > term) return 'snapshot: it has an invalid index or term';
  if (offset + data.length > total) return `snapshot: ${data.length} bytes at ${offset} of ${total}`;
  return snapshot.members.length === 0 ? 'snapshot: it has no valid membership' : undefined;
}

function isValidMembership(data: Uint8Array): boolean {
  let membership: RaftMembership;
  try {
    membership = decodeMembership(data);
  } catch {
    return false; // the caller reports the error
  }
  const { members, outgoing = [], learners = [] } = membership;
  return members.length > 0 && [...members, ...outgoing, ...learners].every((id) => typeof id === 'string');
}
