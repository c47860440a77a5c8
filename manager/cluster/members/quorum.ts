/** Checks whether the managers keep their quorum if one of them is demoted or removed. */
import { swarmError } from '../../../lib/errors.js';
import type { Node } from '../../../proto/types.js';
import type { RaftMembership } from '../../../raft/membership.js';
import type { StoreView } from '../../store/types.js';
import type { GroupMember } from './group.js';

export interface Voter {
  readonly id: string;
  readonly reachable: boolean;
}

/** Why the removal of one voter would cost the quorum. The fields fill the message of QUORUM_AT_RISK. */
export interface QuorumLoss {
  readonly total: number;
  readonly unreachable: number;
  /** The number of voters after the removal. `left` counts those of them that are reachable. */
  readonly remaining: number;
  readonly left: number;
  readonly needed: number;
}

export function computeQuorumLoss(voters: readonly Voter[], removedId: string): QuorumLoss | undefined {
  const others = voters.filter(({ id }) => id !== removedId);
  if (others.length === voters.length) return undefined; // not a voter, so the quorum is unaffected
  const left = others.filter(({ reachable }) => reachable).length;
  const needed = computeMajority(others.length);
  if (left >= needed) return undefined;
  const unreachable = voters.filter(({ reachable }) => !reachable).length;
  return { total: voters.length, unreachable, remaining: others.length, left, needed };
}

export function computeMajority(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * Whether the raft group still needs this voter, although its node was removed. That is so if the voters that stay are
 * not a majority by themselves, such as one of two: they could not even commit this voter's removal. During a
 * membership change (joint consensus), the old voters (`outgoing`) need a majority too.
 */
export function isRemovedVoterNeeded(
  id: string,
  raftGroup: RaftMembership,
  isRemoved: (id: string) => boolean,
): boolean {
  return [raftGroup.members, raftGroup.outgoing ?? []].some(
    (voters) =>
      voters.includes(id) && voters.filter((voter) => !isRemoved(voter)).length < computeMajority(voters.length),
  );
}

/**
 * Throws MANAGER_LAST if no other manager would be left. Throws QUORUM_AT_RISK if the remaining voters that answer
 * would not be a majority of the remaining ones, except with `force`: then the cluster can decide nothing until enough
 * of them answer again.
 */
export function checkMajorityWithout(
  view: StoreView,
  raftGroup: GroupMember,
  node: Node,
  { what, force, remedy }: { what: 'demote' | 'remove'; force: boolean; remedy: string },
): void {
  const voters = listStayingVoters(view, raftGroup);
  if (voters.length > 0 && voters.every(({ id }) => id === node.id)) throw swarmError('MANAGER_LAST', { what });
  const loss = force ? undefined : computeQuorumLoss(voters, node.id);
  if (loss) throw swarmError('QUORUM_AT_RISK', { ...loss, id: node.id, remedy });
}

/** Returns the voters, except those that are already being removed. */
function listStayingVoters(view: StoreView, raftGroup: GroupMember): Voter[] {
  const { membership, leader } = raftGroup.status();
  return membership.members.flatMap((id) => {
    const node = view.nodes.get(id);
    if (node?.spec.role !== 'manager') return [];
    return [{ id, reachable: id === leader || node.manager_status?.reachability === 'reachable' }];
  });
}
