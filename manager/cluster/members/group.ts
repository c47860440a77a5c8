import type { Cancel } from '../../../lib/clock.js';
import type { MemberChange, Membership } from '../../../raft/membership.js';
import type { RaftStatus } from '../../../raft/node-options.js';

/** What the folders here need from this manager's raft member. `RaftNode` implements it; tests have less. */
export interface GroupMember {
  status(): Pick<RaftStatus, 'id' | 'role' | 'leader' | 'commit' | 'membership' | 'peers'>;
  /** See RaftNode.readBarrier. */
  readBarrier(): Promise<void>;
}

/** Changes the group. Only the leader may call it. */
export interface GroupLeader extends GroupMember {
  readonly group: string;
  changeMembers(changes: readonly MemberChange[]): Promise<void>;
  transferLeadership(to: string): Promise<void>;
  onMembership(listener: (membership: Membership) => void): Cancel;
}
