import { hasCode, swarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Dialer } from '../../../proto/rpc/transport.js';
import { locksManagers } from '../../access/ca/unlock-key.js';
import type { StoreView } from '../../store/types.js';
import { managerAddr } from './addresses.js';
import type { Admission } from './admission.js';
import type { GroupLeader, GroupMember } from './group.js';
import { majorityOf } from './quorum.js';
import { isOut, whyExpelled } from './standing.js';

interface Surroundings {
  group: GroupMember & Pick<GroupLeader, 'group'>;
  view: StoreView;
  dialer: Dialer;
  admission: Pick<Admission, 'ask'>;
  log: Log;
}

/**
 * Waits until this manager's store has everything that is committed. If there is no leader, throws an error that
 * explains why: NOT_A_MANAGER if this manager is no longer a member, even if it does not know that yet; QUORUM_LOST,
 * with the number of managers that answer, if they are too few. If enough of them answer, there will soon be a leader,
 * and the error stays RAFT_NO_QUORUM.
 */
export async function barrier(surroundings: Surroundings): Promise<void> {
  const { group, view } = surroundings;
  try {
    if (isOut(group)) throw swarmError('NOT_A_MANAGER', {}); // no leader would answer
    await group.readBarrier();
  } catch (error) {
    if (!hasCode(error, 'RAFT_NO_QUORUM')) throw error;
    const { membership } = group.status();
    const answering = await Promise.all(membership.members.map((member) => answers(surroundings, member)));
    const missing = membership.members.filter((_, at) => !answering[at]);
    const total = membership.members.length;
    const needed = majorityOf(total);
    const cluster = view.cluster();
    const isLocking = cluster !== undefined && locksManagers(cluster.spec);
    if (total - missing.length >= needed) {
      if (isOut(group) || (await whyExpelled(surroundings)) !== undefined) throw swarmError('NOT_A_MANAGER', {});
      throw error;
    }
    throw swarmError(
      'QUORUM_LOST',
      {
        answering: total - missing.length,
        total,
        needed,
        missing: missing.map((each) => nameOf(view, each)).join(', '),
        // A locked manager runs, but does not answer.
        unlock: isLocking ? ' and run "swarm unlock" on each of them (autolock is on)' : '',
      },
      { cause: error },
    );
  }
}

async function answers({ view, dialer }: Surroundings, nodeId: string): Promise<boolean> {
  if (nodeId === dialer.identity.current.nodeId) return true;
  const addr = managerAddr(view, nodeId);
  if (addr === undefined) return false;
  try {
    await dialer.probe(addr, nodeId);
    return true;
  } catch {
    return false; // the raft transport keeps trying, and logs the reason
  }
}

function nameOf(view: StoreView, id: string): string {
  const node = view.nodes.get(id);
  return (node?.spec.name || node?.description?.hostname) ?? id;
}
