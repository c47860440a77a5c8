/**
 * Rebuilds the state directory after managers are lost: from the state of this manager alone, or from a backup. The
 * directory must not be in use. Afterwards it has the state of a manager, which recover.ts then starts.
 *
 * Both ways write node.json (this node's role and addresses) last. A crash during `rebuildAsSoleManager` leaves the
 * raft log either as it was or rebuilt. If the log is rebuilt but node.json still has the old address, running the same
 * command again updates it. What a crash during `restoreCluster` leaves is removed by the next attempt.
 */
import type { Engine } from '../../agent/engine/engine.js';
import { NODE_LABEL } from '../../engine/labels.js';
import { isTaskContainer } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { issueForSelf } from '../../manager/access/ca/sign.js';
import type { ManagerKeys } from '../../manager/cluster/members/keys.js';
import type { OpenedBackup } from '../../manager/cluster/recovery/backup.js';
import { forceNewCluster, bootstrapFromBackup } from '../../manager/cluster/recovery/offline.js';
import {
  formatManagerName,
  listOtherManagers,
  type SurvivingManager,
} from '../../manager/cluster/recovery/sole-manager.js';
import type { StoreView } from '../../manager/store/types.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { RestoreOptions } from '../../proto/gen/swarm/v1/RestoreOptions.js';
import type { RestoreResponseInput } from '../../proto/gen/swarm/v1/RestoreResponse.js';
import { formatAddr, parseAddr } from '../../proto/rpc/address.js';
import type { Identity } from '../../proto/rpc/identity.js';
import type { Cluster } from '../../proto/types.js';
import { checkDataPathAddr } from '../address/data-path.js';
import { resolveAdvertiseAddress, resolveListenAddress, type InterfaceAddress } from '../address/interfaces.js';
import { findInterfaceName } from '../address/moved-host.js';
import { saveIdentity } from '../identity/files.js';
import { KeyFile } from '../keys/key-file.js';
import {
  dropKeys,
  prepareStateDirectory,
  getRaftFolder,
  removeRaftLog,
  saveNodeState,
  type NodeState,
} from '../state/directory.js';
import { createNodeState } from './new-state.js';

export interface RecoveryDependencies {
  stateDir: string;
  engine: Pick<Engine, 'listContainers'>;
  clock: Clock;
  random: Random;
  log: Log;
}

/**
 * Returns the node.json of a manager that continues alone, with the requested addresses, or else its current ones.
 * Throws RECOVERY_ON_WORKER, and errors for invalid addresses.
 */
export function buildSoleManagerState(
  state: NodeState,
  request: Pick<InitRequest, 'listen_addr' | 'advertise_addr' | 'data_path_addr' | 'data_path_port'>,
  interfaces: readonly InterfaceAddress[],
): NodeState {
  if (state.role !== 'manager') throw swarmError('RECOVERY_ON_WORKER', {});
  const { listen_addr, advertise_addr, data_path_addr, data_path_port } = request;
  checkDataPathAddr(data_path_addr, interfaces);
  const listen = listen_addr === '' ? parseAddr(state.listenAddr) : resolveListenAddress(listen_addr, interfaces);
  const advertiseAddr =
    listen_addr === '' && advertise_addr === '' && state.advertiseAddr !== ''
      ? state.advertiseAddr
      : formatAddr(resolveAdvertiseAddress(advertise_addr, listen, interfaces));
  return {
    ...state,
    listenAddr: formatAddr(listen),
    advertiseAddr,
    advertiseInterface: findInterfaceName(advertiseAddr, interfaces),
    dataPathAddr: data_path_addr || state.dataPathAddr,
    dataPathPort: data_path_port || state.dataPathPort,
    isCopy: false, // even if its state was copied from another machine
    managers: [advertiseAddr], // the others may still be in the old raft group, and must not be called
  };
}

/**
 * Returns a node.json for a manager that has lost only that file. The request must contain the addresses, as for
 * `init`. Throws for invalid addresses.
 */
export function recreateNodeState(request: InitRequest, interfaces: readonly InterfaceAddress[]): NodeState {
  const listen = resolveListenAddress(request.listen_addr, interfaces);
  checkDataPathAddr(request.data_path_addr, interfaces);
  const advertiseAddr = formatAddr(resolveAdvertiseAddress(request.advertise_addr, listen, interfaces));
  return createNodeState('manager', request, listen, advertiseAddr, [advertiseAddr]);
}

/**
 * `swarm init --force-new-cluster`. Returns as `former` the other managers that the cluster had before. Throws
 * RECOVERY_NO_STATE, RAFT_STORAGE_CORRUPT.
 */
export async function rebuildAsSoleManager(
  { stateDir, clock, random, log }: RecoveryDependencies,
  { state, identity, keys }: { state: NodeState; identity: Identity; keys: ManagerKeys },
): Promise<{ cluster: Cluster; former: string[] }> {
  const { nodeId, certificatePem } = identity;
  const survivor = { nodeId, addr: state.advertiseAddr, certificatePem };
  const rebuilt = await forceNewCluster({ dir: getRaftFolder(stateDir), keys, clock, random }, survivor);
  log.warn({ former: rebuilt.former }, 'the cluster continues with this manager alone');
  await saveNodeState(stateDir, state);
  return rebuilt;
}

/**
 * `swarm manager restore` on a host without a usable membership. Validates the addresses before it changes anything.
 * `setDamagedStateAside` moves this node's damaged state out of the way, and returns the folder where it is now.
 */
export async function restoreCluster(
  dependencies: RecoveryDependencies,
  options: RestoreOptions,
  backup: OpenedBackup,
  interfaces: readonly InterfaceAddress[],
  setDamagedStateAside: () => Promise<string>,
): Promise<RestoreResponseInput> {
  const { stateDir, engine, random, log } = dependencies;
  const listen = resolveListenAddress(options.listen_addr, interfaces);
  checkDataPathAddr(options.data_path_addr, interfaces);
  const addr = formatAddr(resolveAdvertiseAddress(options.advertise_addr, listen, interfaces));
  const formerId = await findFormerNodeId(engine, backup.store.view, log);
  const survivor = { nodeId: formerId ?? generateId(random), addr, availability: options.availability };

  const set_aside = await setDamagedStateAside();
  await prepareStateDirectory(stateDir);
  const { identity, keys, response } = await createManagerFiles(dependencies, backup, survivor);
  await saveIdentity(stateDir, identity, keys.cipher);
  await saveNodeState(stateDir, createNodeState('manager', options, listen, addr, [addr]));
  return { ...response, same_node: formerId !== undefined, set_aside };
}

/**
 * `swarm manager restore` on a worker, which keeps its agent's state. The certificate is written last: with its old
 * one, the node starts as a worker again, and removes the rest.
 */
export async function restoreOnWorker(
  dependencies: RecoveryDependencies,
  backup: OpenedBackup,
  nodeId: string,
  state: NodeState,
): Promise<RestoreResponseInput> {
  const { stateDir, log } = dependencies;
  await dropKeys(stateDir, log);
  await removeRaftLog(stateDir);
  const survivor = { nodeId, addr: state.advertiseAddr, isWorker: true };
  const { identity, keys, response } = await createManagerFiles(dependencies, backup, survivor);
  await saveNodeState(stateDir, state);
  await saveIdentity(stateDir, identity, keys.cipher);
  return { ...response, same_node: true };
}

/** Writes the keys and the raft log of the only manager. The caller stores its identity. */
async function createManagerFiles(
  { stateDir, clock, random }: RecoveryDependencies,
  { header, store, cluster, unlockKey }: OpenedBackup,
  node: Pick<SurvivingManager, 'nodeId' | 'addr' | 'availability' | 'isWorker'>,
): Promise<{ identity: Identity; keys: KeyFile; response: RestoreResponseInput }> {
  const { nodeId, addr } = node;
  const lostManagerId = header.workerCopy && header.node !== nodeId ? header.node : '';
  const response = {
    node_id: nodeId,
    advertise_addr: addr,
    former_managers: listOtherManagers(store.view, nodeId).map(formatManagerName),
    // The id "" excludes none.
    known_addrs: listOtherManagers(store.view, '').flatMap(({ manager_status: status }) => status?.addr || []),
    lost_manager_id: lostManagerId,
  };
  const identity = await issueForSelf({ cluster, nodeId, now: clock.now(), random });
  const keys = await KeyFile.open(stateDir, unlockKey);
  const survivor = { ...node, certificatePem: identity.certificatePem, lostManagerId };
  await bootstrapFromBackup({ dir: getRaftFolder(stateDir), keys, clock, random }, survivor, store);
  return { identity, keys, response };
}

/**
 * Finds the node that this host was, by the containers on its engine. The host then continues as that node, and its
 * containers keep running. Any other host becomes a new node: the node that made the backup may be alive, and two
 * machines must never act as one node.
 */
async function findFormerNodeId(
  engine: Pick<Engine, 'listContainers'>,
  view: StoreView,
  log: Log,
): Promise<string | undefined> {
  try {
    // An image that `docker commit` made from a task's container keeps the labels, so other containers may carry the
    // labels of another node.
    const containers = (await engine.listContainers({})).filter(isTaskContainer);
    const ids = containers.map(({ labels }) => labels[NODE_LABEL] ?? '');
    return ids.find((id) => view.nodes.get(id));
  } catch (error) {
    log.warn(
      { reason: getErrorMessage(error) },
      'the engine does not answer: this host becomes a new node of its swarm',
    );
    return undefined;
  }
}
