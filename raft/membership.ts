/**
 * The configuration of a raft group: who votes, and who only gets the log. The log's `members` entries contain it.
 * Section numbers refer to chapter 4 of Ongaro's thesis.
 */
import { swarmError } from '../lib/errors.js';

export interface RaftMembership {
  /** The voters. */
  readonly members: readonly string[];
  /**
   * The previous voters, while several voters change at once (joint consensus, 4.3). Decisions also need a majority of
   * them.
   */
  readonly outgoing?: readonly string[];
  /**
   * Members that receive the log but do not vote (4.2.1). A learner that is also in `outgoing` votes until the joint
   * configuration ends.
   */
  readonly learners?: readonly string[];
}

/** The new role of one member, or its removal. */
export interface MemberChange {
  readonly kind: 'voter' | 'learner' | 'remove';
  readonly id: string;
}

/** Returns all voters, of both halves of a joint configuration. */
export function getVoters({ members, outgoing = [] }: RaftMembership): Set<string> {
  return new Set([...members, ...outgoing]);
}

/** Returns all members that receive the log. */
export function getAllMembers(membership: RaftMembership): Set<string> {
  return new Set([...getVoters(membership), ...(membership.learners ?? [])]);
}

export function isJoint({ outgoing = [] }: RaftMembership): boolean {
  return outgoing.length > 0;
}

function createMembership(
  members: Iterable<string>,
  outgoing: Iterable<string>,
  learners: Iterable<string>,
): RaftMembership {
  const [voting, leaving, learning] = [members, outgoing, learners].map((ids) => [...ids].sort());
  return {
    members: voting ?? [],
    ...(leaving?.length && { outgoing: leaving }),
    ...(learning?.length && { learners: learning }),
  };
}

/**
 * Returns the configuration that results from the changes. If at most one voter is added or removed, it is a simple
 * one, since any two majorities share a member (4.1). Otherwise, it is a joint one (4.3). Throws RAFT_LAST_MEMBER if no
 * voter would remain.
 */
export function changeMembership(current: RaftMembership, changes: readonly MemberChange[]): RaftMembership {
  const voting = new Set(current.members);
  const learning = new Set(current.learners);
  for (const { kind, id } of changes) {
    voting.delete(id);
    learning.delete(id);
    if (kind === 'voter') voting.add(id);
    if (kind === 'learner') learning.add(id);
  }
  if (voting.size === 0) throw swarmError('RAFT_LAST_MEMBER', { id: current.members.join(', ') });
  const removedCount = current.members.filter((id) => !voting.has(id)).length;
  const addedCount = voting.size - (current.members.length - removedCount);
  return createMembership(voting, removedCount + addedCount > 1 ? current.members : [], learning);
}

/** Returns the configuration that follows a committed joint one. */
export function leaveJoint({ members, learners = [] }: RaftMembership): RaftMembership {
  return createMembership(members, [], learners);
}

/** Copies only the fields of the configuration from a larger value, such as a snapshot. */
export function extractMembership({ members, outgoing = [], learners = [] }: RaftMembership): RaftMembership {
  return createMembership(members, outgoing, learners);
}

export function encodeMembership(membership: RaftMembership): Uint8Array {
  return new Uint8Array(Buffer.from(JSON.stringify(extractMembership(membership))));
}

export function decodeMembership(data: Uint8Array): RaftMembership {
  return extractMembership(JSON.parse(Buffer.from(data).toString()) as RaftMembership);
}
