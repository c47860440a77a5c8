/**
 * The commands that recover a cluster after managers are lost: `swarm init --force-new-cluster` and `swarm manager
 * restore`. Each stops the `member` (this host's agent and manager), has rebuild-state.ts change the files in the state
 * directory, and starts the member again. Containers keep running. If autolock or a damaged file kept the member from
 * starting, `blocked` holds that error.
 */
import { existsSync } from 'node:fs';
import { must } from '../../lib/assert.js';
import type { Clock } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { openBackup, type OpenedBackup } from '../../manager/cluster/recovery/backup.js';
import { restoreFilesets } from '../../manager/data/backups/copied-filesets.js';
import { FilesetStore } from '../../manager/data/filesets/fileset-store.js';
import { fetchVolumeRecords } from '../../model/warnings/volume-context.js';
import { listRecoveryWarnings } from '../../model/warnings/recovery.js';
import type { BackupHeader } from '../../proto/backup-file.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { InitResponseInput } from '../../proto/gen/swarm/v1/InitResponse.js';
import type { RestoreOptions } from '../../proto/gen/swarm/v1/RestoreOptions.js';
import type { RestoreResponseInput } from '../../proto/gen/swarm/v1/RestoreResponse.js';
import { probeHost } from '../../proto/rpc/host-probe.js';
import { listOtherManagers } from '../address/known-managers.js';
import { KeyFile } from '../keys/key-file.js';
import type { SwarmMember } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import { toLogDamagedError, toRestoreError } from '../state/damage.js';
import { hasLostNodeFile, getFilesetsFolder, getRaftFolder, saveNodeState, setStateAside } from '../state/directory.js';
import { findWorkerCopyFolders, listWorkerCopyFiles, readWorkerCopy } from '../state/worker-copy.js';
import { listFormerSwarmWarnings } from './former-swarm.js';
import { INIT_WAIT_MS } from './init.js';
import type { HostMembership } from './membership.js';
import {
  buildSoleManagerState,
  rebuildAsSoleManager,
  recreateNodeState,
  restoreCluster,
  restoreOnWorker,
} from './rebuild-state.js';

/**
 * `swarm init --force-new-cluster`: makes this manager the only manager of the cluster. The member is started again
 * afterwards, even if the recovery failed.
 */
export async function forceNewSwarm(membership: HostMembership, request: InitRequest): Promise<InitResponseInput> {
  await replaceLostNodeFile(membership, request);
  membership.assertNotBlocked();
  const { member, dependencies } = membership;
  if (!member) throw swarmError('RECOVERY_NO_STATE', {});
  const state = buildSoleManagerState(member.state, request, dependencies.interfaces());
  const identity = member.identity.current;
  const others = listOtherManagers(member.state);
  const keys = member.keys ?? (await KeyFile.open(dependencies.stateDir));
  await member.stop();
  membership.clearMember();
  const { cluster, former } = await rebuildAsSoleManager(dependencies, { state, identity, keys })
    .catch((error: unknown) => {
      throw toLogDamagedError(error, identity.nodeId, others);
    })
    .finally(() => membership.resumeOrExit(keys.unlockKey));
  await assertManagerRunning(membership);
  const { worker_join_token, manager_join_token } = cluster.root_ca;
  return {
    node_id: identity.nodeId,
    worker_join_token,
    manager_join_token,
    advertise_addr: state.advertiseAddr,
    former_managers: former,
    warnings: await listVolumeWarnings(membership),
  };
}

/**
 * `swarm manager restore`: recreates the cluster from a backup file. A worker of that cluster stays the same node, with
 * its containers. If this host's own state is damaged, that state is first moved aside. Throws ALREADY_IN_SWARM,
 * MANAGER_ANSWERS, and the errors of openBackup and restoreCluster.
 */
export async function restoreSwarm(
  membership: HostMembership,
  options: RestoreOptions,
  file: Buffer,
): Promise<RestoreResponseInput> {
  const { member, blocked, dependencies } = membership;
  const worker = member?.state.role === 'worker' && !member.isCopy ? member : undefined;
  const isDamaged = hasCode(member?.error ?? blocked, member ? 'LOG_DAMAGED' : 'NODE_DAMAGED');
  if (!isDamaged && !worker) membership.assertInactive();
  const backup = await openBackup(file, { path: options.file, key: options.unlock_key, clock: dependencies.clock });
  if (worker && !backup.store.view.nodes.get(worker.identity.current.nodeId)) throw swarmError('ALREADY_IN_SWARM', {});
  await assertNoManagerAnswers(backup.header, worker?.state.managers ?? [], dependencies.clock);
  let setAsideFolder = '';
  const setDamagedStateAside = async (): Promise<string> => {
    if (!isDamaged) return '';
    await member?.stop();
    membership.clearMember();
    setAsideFolder = await setStateAside(dependencies.stateDir, dependencies.clock);
    membership.unblock();
    return setAsideFolder;
  };
  try {
    if (backup.header.workerCopy) await restoreCopiedFilesets(dependencies, backup);
    const restored = worker
      ? await replaceWorker(membership, worker, options, backup)
      : await restoreCluster(dependencies, options, backup, dependencies.interfaces(), setDamagedStateAside);
    if (!worker) await membership.resumeOrExit(backup.unlockKey);
    await assertManagerRunning(membership);
    const { nodeId } = must(membership.member, 'the member that was resumed').identity.current;
    const leftoverWarnings = await listFormerSwarmWarnings(dependencies, nodeId);
    const volumeWarnings = backup.header.workerCopy ? [] : await listVolumeWarnings(membership);
    return { ...restored, warnings: [...volumeWarnings, ...leftoverWarnings] };
  } catch (error) {
    throw toRestoreError(error, setAsideFolder);
  }
}

/** The member is started again afterwards, as a worker if the restore has failed. */
async function replaceWorker(
  membership: HostMembership,
  worker: SwarmMember,
  options: RestoreOptions,
  backup: OpenedBackup,
): Promise<RestoreResponseInput> {
  const { dependencies } = membership;
  const state = buildSoleManagerState({ ...worker.state, role: 'manager' }, options, dependencies.interfaces());
  await worker.stop();
  membership.clearMember();
  return restoreOnWorker(dependencies, backup, worker.identity.current.nodeId, state).finally(() =>
    membership.resumeOrExit(backup.unlockKey),
  );
}

/** An open port counts, since a slow manager is not a lost one. Throws MANAGER_ANSWERS. */
async function assertNoManagerAnswers(
  { workerCopy }: BackupHeader,
  knownManagers: readonly string[],
  clock: Clock,
): Promise<void> {
  const addrs = [...knownManagers, ...(workerCopy ? [workerCopy.managerAddr, ...workerCopy.workerAddrs] : [])];
  const results = await Promise.all(addrs.map((addr) => probeHost(addr, clock)));
  const addr = addrs[results.indexOf('open')];
  if (addr !== undefined) throw swarmError('MANAGER_ANSWERS', { addr });
}

async function restoreCopiedFilesets(
  dependencies: MemberDependencies,
  { store, cluster }: OpenedBackup,
): Promise<void> {
  const filesets = new FilesetStore(getFilesetsFolder(dependencies.stateDir), dependencies.clock);
  // The backup may be one that was set aside, with its filesets.
  for (const folder of await findWorkerCopyFolders(dependencies))
    await restoreFilesets(store.view, cluster.recovery_key, folder, filesets);
}

/** Returns the backup for `swarm manager restore` without a file. Throws WORKER_COPY_MISSING. */
export async function readCurrentWorkerCopy({ member, dependencies }: HostMembership): Promise<Buffer> {
  const refuse = async (why: string): Promise<never> => {
    const files = await listWorkerCopyFiles(dependencies);
    throw swarmError('WORKER_COPY_MISSING', {
      why,
      files: files.map((file) => `. An earlier one is ${file}`).join(''),
    });
  };
  if (member?.state.role !== 'worker') return refuse('it is not a worker');
  if (member.state.managers.length > 1)
    return refuse('its swarm has several managers, of which any can continue by "swarm init --force-new-cluster"');
  const file = await readWorkerCopy(dependencies, member.identity.current.clusterId);
  return file ?? refuse('its manager has sent none, as in a swarm without a recovery key');
}

/**
 * Warns about tasks that wait for their volumes after the recovery. Never throws: the recovery is complete by now, and
 * must not fail because of its warnings.
 */
async function listVolumeWarnings(membership: HostMembership): Promise<string[]> {
  try {
    const call = { caller: { kind: 'local' as const }, signal: new AbortController().signal };
    return listRecoveryWarnings(await fetchVolumeRecords({ cluster: membership.requireManager().api, call }));
  } catch (error) {
    return [`cannot tell whether tasks wait for their volumes: ${getErrorMessage(error)}. "swarm status" shows it`];
  }
}

/**
 * Recreates node.json (the node's role and addresses) for a manager that has lost only that file, and resumes the
 * manager.
 */
async function replaceLostNodeFile(membership: HostMembership, request: InitRequest): Promise<void> {
  const { stateDir, interfaces } = membership.dependencies;
  if (!membership.blocked || !hasLostNodeFile(stateDir) || !existsSync(getRaftFolder(stateDir))) return;
  await saveNodeState(stateDir, recreateNodeState(request, interfaces()));
  membership.unblock();
  await membership.resumeOrBlock();
}

/**
 * Throws if the manager has not started after a recovery. That can happen although the stored state is good, for
 * example if its address is taken.
 */
async function assertManagerRunning(membership: HostMembership): Promise<void> {
  const member = must(membership.member, 'the member that was resumed');
  if (!member.manager) throw member.error ?? swarmError('NOT_A_MANAGER', {});
  await member.waitUntilConnected(INIT_WAIT_MS);
}
