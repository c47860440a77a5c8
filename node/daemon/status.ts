/** What `swarm info` shows about this host. */
import type { LocalStatusInput } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { HostMembership } from '../membership/membership.js';

/**
 * Returns the status from the host's membership in a swarm:
 * - `member`: the running agent and manager, if this host is in a swarm. Its `manager.raftStatus` is the local manager's
 *   raft status.
 * - `blocked`: the error that keeps the daemon from rejoining its swarm after a start.
 * - `isChanging`: a command such as `join` or `leave` is running.
 *
 * `addressNotice` says what the administrator must do about the host's address, or is "".
 */
export function buildLocalStatus(
  { member, blocked, isChanging }: HostMembership,
  addressNotice: string,
): LocalStatusInput {
  if (!member) {
    if (isChanging) return { state: 'pending' };
    if (!blocked) return { state: 'inactive' };
    return blocked.code === 'SWARM_LOCKED' ? { state: 'locked' } : { state: 'error', error: blocked.message };
  }
  const { nodeId, clusterId, role } = member.identity.current;
  return {
    state: 'active',
    error: member.error?.message ?? (addressNotice || member.notice),
    node_id: nodeId,
    cluster_id: clusterId,
    role,
    advertise_addr: member.state.advertiseAddr,
    managers: member.state.managers,
    manager: member.manager?.raftStatus ?? null,
  };
}
