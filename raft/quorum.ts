/**
 * Majority arithmetic for raft's elections and commits. Section numbers refer to the raft paper, and "thesis" to
 * Ongaro's dissertation.
 */
import type { RaftMembership } from './membership.js';

/** Returns the number of votes or acknowledgements that decide: more than half of the members. */
export function getMajoritySize(members: number): number {
  return Math.floor(members / 2) + 1;
}

/** Returns the highest index that a majority has reached, given the highest index of each member (5.3, 5.4). */
export function computeMajorityIndex(matches: readonly number[]): number {
  const descending = [...matches].sort((a, b) => b - a);
  return descending[getMajoritySize(matches.length) - 1] ?? 0;
}

export type VoteResult = 'won' | 'lost' | 'pending';

/** Counts the votes received so far. Votes of non-members do not count. */
export function countVotes(members: readonly string[], votes: ReadonlyMap<string, boolean>): VoteResult {
  const needed = getMajoritySize(members.length);
  const yes = members.filter((id) => votes.get(id) === true).length;
  const no = members.filter((id) => votes.get(id) === false).length;
  if (members.length > 0 && yes >= needed) return 'won';
  return members.length - no < needed ? 'lost' : 'pending';
}

/** Returns the groups that must each agree: one, or the new and the old one in joint consensus (thesis, 4.3). */
function getVoterSets({ members, outgoing = [] }: RaftMembership): readonly (readonly string[])[] {
  return outgoing.length > 0 ? [members, outgoing] : [members];
}

/** `computeMajorityIndex` for a configuration, which may be joint. `getMatch` returns the highest index of a member. */
export function computeQuorumIndex(membership: RaftMembership, getMatch: (id: string) => number): number {
  return Math.min(...getVoterSets(membership).map((ids) => computeMajorityIndex(ids.map(getMatch))));
}

/** `countVotes` for a configuration, which may be joint. */
export function computeElectionResult(membership: RaftMembership, votes: ReadonlyMap<string, boolean>): VoteResult {
  const results = getVoterSets(membership).map((ids) => countVotes(ids, votes));
  if (results.includes('lost')) return 'lost';
  return results.includes('pending') ? 'pending' : 'won';
}

/** Whether the members for which `has` returns true are a quorum. */
export function isQuorum(membership: RaftMembership, has: (id: string) => boolean): boolean {
  return computeQuorumIndex(membership, (id) => (has(id) ? 1 : 0)) === 1;
}
