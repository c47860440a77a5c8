/** A raft read barrier that diagnoses its own failure, so that users learn why the cluster has no leader. */
import { hasCode, swarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import { isNodeTooOld } from '../../../model/features/too-old.js';
import { createDaemonTooOldError } from '../../../proto/rpc/feature-level.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { isAutolockEnabled } from '../../access/ca/unlock-key.js';
import type { StoreView } from '../../store/types.js';
import { findManagerAddr } from './addresses.js';
import type { RaftJoinClient } from './join-client.js';
import type { GroupLeader, GroupMember } from './group.js';
import { computeMajority } from './quorum.js';
import { isRemovedInLocalLog, fetchExpulsionReason } from './expulsion.js';

interface BarrierDependencies {
  /** This manager's handle on the raft group. */
  group: GroupMember & Pick<GroupLeader, 'group'>;
  view: StoreView;
  dialer: ManagerDialer;
  joinClient: Pick<RaftJoinClient, 'requestJoin'>;
  log: Log;
}

/**
 * Waits until this manager's store has everything that is committed. If there is no leader, throws an error that
 * explains why:
 * - NOT_A_MANAGER: this manager was removed from the raft group. Its own log or the other managers say so.
 * - DAEMON_TOO_OLD: too few managers have been upgraded from a version that is older than the last release.
 * - QUORUM_LOST: too few managers answer. The error has their number.
 * - RAFT_NO_QUORUM: enough managers answer, so there will soon be a leader.
 */
export async function readBarrierWithDiagnosis(dependencies: BarrierDependencies): Promise<void> {
  const { group, view } = dependencies;
  try {
    if (isRemovedInLocalLog(group)) throw swarmError('NOT_A_MANAGER', {}); // no leader would answer
    await group.readBarrier();
  } catch (error) {
    if (!hasCode(error, 'RAFT_NO_QUORUM')) throw error;
    const { membership } = group.status();
    const total = membership.members.length;
    const needed = computeMajority(total);
    const tooOld = membership.members.filter((member) => isManagerTooOld(dependencies, member));
    if (total - tooOld.length < needed) throw createDaemonTooOldError(formatNames(view, tooOld));
    const reachable = await Promise.all(membership.members.map((member) => isManagerReachable(dependencies, member)));
    const missing = membership.members.filter((member, index) => !reachable[index] || tooOld.includes(member));
    const cluster = view.cluster();
    const isAutolockOn = cluster !== undefined && isAutolockEnabled(cluster.spec);
    if (total - missing.length >= needed) {
      if (isRemovedInLocalLog(group) || (await fetchExpulsionReason(dependencies)) !== undefined)
        throw swarmError('NOT_A_MANAGER', {});
      throw error;
    }
    throw swarmError(
      'QUORUM_LOST',
      {
        answering: total - missing.length,
        total,
        needed,
        missing: formatNames(view, missing),
        // With autolock, a restarted manager does not answer until it is unlocked.
        unlock: isAutolockOn ? ' and run "swarm unlock" on each of them (autolock is on)' : '',
      },
      { cause: error },
    );
  }
}

function isManagerTooOld({ view, dialer }: BarrierDependencies, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && nodeId !== dialer.identity.current.nodeId && isNodeTooOld(node);
}

async function isManagerReachable({ view, dialer }: BarrierDependencies, nodeId: string): Promise<boolean> {
  if (nodeId === dialer.identity.current.nodeId) return true;
  const addr = findManagerAddr(view, nodeId);
  if (addr === undefined) return false;
  try {
    await dialer.probe(addr, nodeId);
    return true;
  } catch {
    return false; // the raft transport keeps trying, and logs the reason
  }
}

const formatNames = (view: StoreView, ids: readonly string[]): string =>
  ids.map((id) => getNameOrId(view, id)).join(', ');

function getNameOrId(view: StoreView, id: string): string {
  const node = view.nodes.get(id);
  return (node?.spec.name || node?.description?.hostname) ?? id;
}
