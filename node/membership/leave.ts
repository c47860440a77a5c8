/** `swarm leave`: which nodes may leave, how they do, and what remains. */
import { TaskFolder } from '../../agent/dependencies/folder.js';
import { findHolderFolder } from '../../agent/holder/folder.js';
import { listRepositoryIds } from '../../agent/holder/repositories.js';
import { removeProxy, removeProxyFolder } from '../../agent/ingress/host.js';
import { removeAllContainers, removeAllNetworks } from '../../agent/remove-all.js';
import { getPinsFolder, PinStore } from '../../agent/shared-folders/pins.js';
import { createSqliteRecovery } from '../../agent/sqlite/recovery.js';
import { findHostData } from '../../agent/volumes/host-data.js';
import { EngineClient } from '../../engine/client.js';
import { NODE_LABEL } from '../../engine/labels.js';
import { classifyOwnContainer, isTaskContainer } from '../../engine/own-containers.js';
import { getErrorMessage, ignoreSwarmError, swarmError, type SwarmError } from '../../lib/errors.js';
import { describeHeldBackups, listLeaveWarnings } from '../../model/warnings/leave.js';
import type { LeaveRequest } from '../../proto/gen/swarm/v1/LeaveRequest.js';
import type { LeaveResponseInput } from '../../proto/gen/swarm/v1/LeaveResponse.js';
import { readCertifiedNodeId } from '../identity/files.js';
import type { SwarmMember } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import { clearNodeState, loadNodeState } from '../state/directory.js';
import type { HostMembership } from './membership.js';

/** How long a leaving manager waits until the others have removed it. Handing over the leadership takes much less. */
const STEP_DOWN_MS = 15_000;

/**
 * `member` is the running agent and manager; its `isCopy` means that this machine is a clone of another node. `blocked`
 * is set instead if they cannot start, because the state directory is locked or damaged. Throws NOT_IN_SWARM. Without
 * `force`: SWARM_LOCKED, and on a manager LAST_MANAGER, LEAVE_AS_MANAGER.
 */
export async function leaveSwarm(membership: HostMembership, { force }: LeaveRequest): Promise<LeaveResponseInput> {
  const { member, blocked, dependencies } = membership;
  if (!force) membership.assertNotBlocked();
  if (blocked) {
    const response = await leaveWithUnreadableState(dependencies, blocked);
    membership.unblock();
    return response;
  }
  if (!member) throw swarmError('NOT_IN_SWARM', {});
  if (!force && !member.isCopy) assertMayLeave(member);
  // Fail early if the engine is down. Leaving needs the engine, so otherwise a manager would be demoted, and then be
  // unable to leave.
  await dependencies.engine.info();
  const { nodeId } = member.identity.current;
  const isLastManager = member.state.role === 'manager' && !isOneOfSeveralManagers(member);
  // A clone (`isCopy`: a machine with a copied state directory) holds no data that the original node's tasks need.
  const warnings = member.isCopy ? [] : await listDataWarnings(dependencies, nodeId, isLastManager);
  // A clone needs no demotion: the raft member is the original machine.
  const needsDemotion = isOneOfSeveralManagers(member) && !member.isCopy;
  const demotionFailure = needsDemotion ? await member.stepDown(STEP_DOWN_MS) : undefined;
  const networks = await member.leave().catch(async (error: unknown) => {
    await membership.restart(member); // the node is still a member, and needs its agent back
    throw error;
  });
  membership.clearMember();
  await clearNodeState(dependencies.stateDir);
  warnings.push(...(await listBackupWarnings(dependencies, isLastManager && !member.isCopy)));
  return {
    notice: describeLeftovers({
      networks,
      ...(demotionFailure !== undefined && { countedOn: { nodeId, why: demotionFailure } }),
    }),
    warnings,
  };
}

/**
 * Warns about data that stays on this host. Call this before the containers are removed. A failure only adds a warning.
 */
async function listDataWarnings(
  dependencies: MemberDependencies,
  nodeId: string | undefined,
  isLastManager: boolean,
): Promise<string[]> {
  if (dependencies.engineAddr === undefined) return [];
  try {
    const client = new EngineClient(dependencies.engineAddr, {
      guard: dependencies.engine.unit?.guard,
      keepAlive: false,
    });
    return listLeaveWarnings(await findHostData(client, nodeId), { isLast: isLastManager });
  } catch (error) {
    return [`volumes stay on this host, but they could not be listed: ${getErrorMessage(error)}`];
  }
}

/**
 * `swarm leave --force` on a host whose membership is locked or damaged. Removes its containers, their files and
 * networks, and then its state. It cannot inform the other managers. Returns notices about what remains. Throws the
 * errors of removeAllContainers, and SECRETS_UNAVAILABLE.
 */
async function leaveWithUnreadableState(
  dependencies: MemberDependencies,
  blocked: SwarmError,
): Promise<LeaveResponseInput> {
  const { stateDir, tasksDir, proxyDir, engine } = dependencies;
  const nodeId = await readCertifiedNodeId(stateDir).catch(ignoreDamagedFile);
  const { managers = [], advertiseAddr } = (await loadNodeState(stateDir).catch(ignoreDamagedFile)) ?? {};
  const isLocked = blocked.code === 'SWARM_LOCKED';
  const hasOthers = managers.some((addr) => addr !== advertiseAddr);
  const isLastManager = managers.length > 0 && !hasOthers;
  const warnings = await listDataWarnings(dependencies, nodeId, isLastManager);
  const leftovers: Leftovers = {};
  if (nodeId === undefined) {
    const containers = await engine.listContainers({});
    const taskContainers = containers.filter(
      (container) => container.labels[NODE_LABEL] !== undefined && isTaskContainer(container),
    );
    const proxies = containers.filter((container) => classifyOwnContainer(container) === 'proxy');
    leftovers.containers = [...taskContainers, ...proxies].map(({ id }) => id);
    if (proxyDir !== undefined) await removeProxyFolder(proxyDir);
  } else {
    if (proxyDir !== undefined) await removeProxy({ engine, nodeId, proxyDir });
    await removeAllContainers(engine, nodeId, dependencies.log, createSqliteRecovery(engine, dependencies));
    leftovers.networks = await removeAllNetworks({ ...dependencies, nodeId });
    if (hasOthers) leftovers.countedOn = { nodeId, why: isLocked ? 'it was locked' : 'its files are damaged' };
  }
  await new TaskFolder({ path: tasksDir }).remove();
  await new PinStore(getPinsFolder(tasksDir)).sweep(new Set());
  await clearNodeState(stateDir);
  warnings.push(...(await listBackupWarnings(dependencies, isLastManager)));
  return { notice: describeLeftovers(leftovers), warnings };
}

/** The folder stays, since it may have all that is left of a lost host's data. A failure only adds a warning. */
async function listBackupWarnings({ engine, stateDir }: MemberDependencies, isLast: boolean): Promise<string[]> {
  try {
    const folder = await findHolderFolder((await engine.info()).rootDir, stateDir);
    return (await listRepositoryIds(folder)).length > 0 ? [describeHeldBackups(folder, { isLast })] : [];
  } catch (error) {
    return [`default backups stay on this host, but they could not be listed: ${getErrorMessage(error)}`];
  }
}

/** Ignores the error for a file that is damaged or has an unknown format. */
const ignoreDamagedFile = ignoreSwarmError;

/**
 * Whether this is one of several managers, and so counts toward their quorum. `standing` is the manager's raft status.
 */
function isOneOfSeveralManagers({ manager, state }: SwarmMember): boolean {
  return manager ? manager.raftStatus.managers > 1 : state.role === 'manager';
}

/** Throws LAST_MANAGER or LEAVE_AS_MANAGER on a manager. */
function assertMayLeave({ manager, state, identity }: SwarmMember): void {
  if (state.role !== 'manager') return;
  const raftStatus = manager?.raftStatus;
  if (raftStatus?.managers === 1) throw swarmError('LAST_MANAGER', {});
  const quorumWarning = raftStatus === undefined ? 'The others count on it.' : describeQuorumAfterLeave(raftStatus);
  throw swarmError('LEAVE_AS_MANAGER', { outlook: quorumWarning, id: identity.current.nodeId });
}

/** What could not be removed. */
interface Leftovers {
  /** Names of networks on this host. */
  networks?: string;
  /** Ids of the containers, if the node no longer knows its own id. */
  containers?: string[];
  /** Set if the other managers still count this one as a member, with the reason. */
  countedOn?: { nodeId: string; why: string };
}

/** Tells the administrator how to remove what is left. "" if nothing is. */
function describeLeftovers({ networks = '', containers = [], countedOn }: Leftovers): string {
  const notices: string[] = [];
  if (countedOn)
    notices.push(
      `The other managers do not know that this node has left: ${countedOn.why.replace(/\.$/, '')}. ` +
        `Run "swarm node rm --force ${countedOn.nodeId}" on one of them.`,
    );
  if (containers.length > 0)
    notices.push(
      `${containers.length} containers of a swarm are still on this host, since the certificate that says whose they are cannot be read. ` +
        `To remove them: docker rm -f ${containers.map((id) => id.slice(0, 12)).join(' ')}`,
    );
  if (networks !== '')
    notices.push(
      `These networks are still on this host: ${networks}. They disappear when it joins a swarm again, or with "docker network rm".`,
    );
  return notices.join(' ');
}

/** Describes what happens to the managers' majority if one of `managers` leaves without being demoted first. */
export function describeQuorumAfterLeave({
  managers,
  quorum: hasQuorum,
}: {
  managers: number;
  quorum: boolean;
}): string {
  const remaining = managers - 1;
  const quorum = Math.floor(managers / 2) + 1;
  if (!hasQuorum) {
    return (
      `Fewer than ${quorum} of ${managers} managers agree now: until they do, they cannot remove this one, ` +
      'and changes that only this one has would be lost.'
    );
  }
  const summary = `It leaves ${remaining} of ${managers} managers`;
  if (remaining < quorum) {
    return (
      `${summary}, of which ${quorum} must agree: without a quorum the swarm cannot change, ` +
      'and only "swarm init --force-new-cluster" repairs it.'
    );
  }
  const margin = remaining - quorum;
  const tolerance = margin === 0 ? 'no other may fail' : `${margin} more may fail`;
  return `${summary}, of which ${quorum} must keep answering: ${tolerance} until it is removed.`;
}
