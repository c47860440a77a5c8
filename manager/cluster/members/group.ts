import type { Cancel } from '../../../lib/clock.js';
import type { MemberChange, RaftMembership } from '../../../raft/membership.js';
import type { RaftStatus } from '../../../raft/node-options.js';

/**
 * The managers form a raft group. This is the part of this manager's own raft node that the manager's code needs.
 * `RaftNode` implements it; tests use smaller fakes.
 */
export interface GroupMember {
  status(): Pick<RaftStatus, 'id' | 'role' | 'leader' | 'commit' | 'membership' | 'peers'>;
  /** Resolves once this manager's store has everything that was committed before the call. */
  readBarrier(): Promise<void>;
}

/** Adds the methods that change the raft group. Only the leader may call them. */
export interface GroupLeader extends GroupMember {
  /** The id of the raft group. */
  readonly group: string;
  changeMembers(changes: readonly MemberChange[]): Promise<void>;
  transferLeadership(to: string): Promise<void>;
  onMembership(listener: (membership: RaftMembership) => void): Cancel;
}
