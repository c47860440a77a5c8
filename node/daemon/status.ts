/** What `swarm info` shows about this host. */
import type { LocalStatusInput } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { HostMembership } from '../membership/membership.js';

/**
 * `member` is the running agent and manager, if this host is in a swarm. `blocked` is the error that keeps a stored
 * membership from being resumed. `isChanging`: a command such as `join` or `leave` is running. `addressNotice`: what
 * the administrator must do about the host's address, or "". In the result, `manager` is the local manager's raft
 * status.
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
    manager: member.manager?.standing ?? null,
  };
}
