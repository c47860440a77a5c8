/**
 * The commands that recover a cluster after managers are lost: `swarm init --force-new-cluster` and `swarm manager
 * restore`. Each stops the `member` (this host's agent and manager), has rebuild-state.ts change the files in the state
 * directory, and starts the member again. Containers keep running. If autolock or a damaged file kept the member from
 * starting, `blocked` holds that error.
 */
import { existsSync } from 'node:fs';
import { must } from '../../lib/assert.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { fetchVolumeRecords } from '../../model/warnings/volume-context.js';
import { listRecoveryWarnings } from '../../model/warnings/recovery.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { InitResponseInput } from '../../proto/gen/swarm/v1/InitResponse.js';
import type { RestoreOptions } from '../../proto/gen/swarm/v1/RestoreOptions.js';
import type { RestoreResponseInput } from '../../proto/gen/swarm/v1/RestoreResponse.js';
import { parseUnlockKey } from '../../proto/unlock-key.js';
import { listOtherManagers } from '../address/known-managers.js';
import { KeyFile } from '../keys/key-file.js';
import { toLogDamagedError, toRestoreError } from '../state/damage.js';
import { hasLostNodeFile, getRaftFolder, saveNodeState, setStateAside } from '../state/directory.js';
import { listFormerSwarmWarnings } from './former-swarm.js';
import { INIT_WAIT_MS } from './init.js';
import type { HostMembership } from './membership.js';
import { buildSoleManagerState, rebuildAsSoleManager, recreateNodeState, restoreCluster } from './rebuild-state.js';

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
 * `swarm manager restore`: recreates the cluster from a backup file. If this host's own state is damaged, that state is
 * first moved aside. Throws ALREADY_IN_SWARM, and the errors of restoreCluster.
 */
export async function restoreSwarm(
  membership: HostMembership,
  options: RestoreOptions,
  file: Buffer,
): Promise<RestoreResponseInput> {
  const { member, blocked, dependencies } = membership;
  const isDamaged = hasCode(member?.error ?? blocked, member ? 'LOG_DAMAGED' : 'NODE_DAMAGED');
  if (!isDamaged) membership.assertInactive();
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
    const restored = await restoreCluster(dependencies, options, file, dependencies.interfaces(), setDamagedStateAside);
    await membership.resumeOrExit(options.unlock_key === '' ? undefined : parseUnlockKey(options.unlock_key));
    await assertManagerRunning(membership);
    const { nodeId } = must(membership.member, 'the member that was resumed').identity.current;
    const leftoverWarnings = await listFormerSwarmWarnings(dependencies, nodeId);
    return { ...restored, warnings: [...(await listVolumeWarnings(membership)), ...leftoverWarnings] };
  } catch (error) {
    throw toRestoreError(error, setAsideFolder);
  }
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
