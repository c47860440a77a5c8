/**
 * The configuration of a raft group: who votes, and who only gets the log. The log's `members` entries contain it.
 * Section numbers refer to chapter 4 of Ongaro's thesis.
 */
import { swarmError } from '../lib/errors.js';

export interface Membership {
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
export function votersOf({ members, outgoing = [] }: Membership): Set<string> {
  return new Set([...members, ...outgoing]);
}

/** Returns all members that receive the log. */
export function everybodyIn(membership: Membership): Set<string> {
  return new Set([...votersOf(membership), ...(membership.learners ?? [])]);
}

export function isJoint({ outgoing = [] }: Membership): boolean {
  return outgoing.length > 0;
}

function membershipOf(members: Iterable<string>, outgoing: Iterable<string>, learners: Iterable<string>): Membership {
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
export function changeMembership(from: Membership, changes: readonly MemberChange[]): Membership {
  const voting = new Set(from.members);
  const learning = new Set(from.learners);
  for (const { kind, id } of changes) {
    voting.delete(id);
    learning.delete(id);
    if (kind === 'voter') voting.add(id);
    if (kind === 'learner') learning.add(id);
  }
  if (voting.size === 0) throw swarmError('RAFT_LAST_MEMBER', { id: from.members.join(', ') });
  const gone = from.members.filter((id) => !voting.has(id)).length;
  const come = voting.size - (from.members.length - gone);
  return membershipOf(voting, gone + come > 1 ? from.members : [], learning);
}

/** Returns the configuration that follows a committed joint one. */
export function leaveJoint({ members, learners = [] }: Membership): Membership {
  return membershipOf(members, [], learners);
}

/** Copies only the fields of the configuration from a larger value, such as a snapshot. */
export function membershipIn({ members, outgoing = [], learners = [] }: Membership): Membership {
  return membershipOf(members, outgoing, learners);
}

export function encodeMembership(membership: Membership): Uint8Array {
  return new Uint8Array(Buffer.from(JSON.stringify(membershipIn(membership))));
}

export function decodeMembership(data: Uint8Array): Membership {
  return membershipIn(JSON.parse(Buffer.from(data).toString()) as Membership);
}
