/**
 * Decides whether a volume can be backed up now, and how. Backups read the volume's "true copy", the authoritative one.
 * Pure.
 */
import { nanosToMillis, type Millis } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { stoppedNote, wantsNoTasks } from '../../../model/service/stopped.js';
import { ADD_STACK_BACKUP } from '../../../model/stack/backup.js';
import { runsForPeers } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { BackupSource, ContainerCommand, Repository } from '../../../model/volume/calls/backup.js';
import { methodOf, runsCommands } from '../../../model/volume/methods/table.js';
import type { BackupPreview } from '../../../proto/gen/swarm/v1/BackupPreview.js';
import type { PreviewedVolume } from '../../../proto/gen/swarm/v1/PreviewedVolume.js';
import type { ArchiveStatus, BackupPolicy, Task, Volume } from '../../../proto/types.js';
import { predictVolumeDowntimes } from '../../rules/disruption/downtime.js';
import { whyVolumeClosed } from '../../rules/objects/containers.js';
import { isLost } from '../../rules/tasks/task.js';
import { refOf, shownNode, tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { receiverOf } from './archive/receiver.js';
import { driverOf } from './methods.js';
import { isUp, whyNoRestart } from './nodes.js';
import { ownRepository } from './repository.js';

export interface BackupPlan {
  policy: BackupPolicy;
  repository: Repository;
  /**
   * What the first pass stores. With the method `stop`, a second pass follows while the tasks are stopped, so no
   * command can run during it.
   */
  pass: { source: BackupSource; before?: ContainerCommand; after?: ContainerCommand };
}

export const maxPauseOf = ({ max_pause }: Pick<BackupPolicy, 'max_pause'>): Millis =>
  nanosToMillis(max_pause) || limits.backup_pause_default_ms;

export const timeoutOf = ({ timeout }: Pick<BackupPolicy, 'timeout'>): Millis =>
  nanosToMillis(timeout) || limits.backup_timeout_default_ms;

/** Throws BACKUP_IMPOSSIBLE. */
export function planBackup(view: StoreView, volume: Volume): BackupPlan {
  const { backup: policy } = volume.policy;
  if (!policy) throw impossible(volume, `it has no x-backup. To cover all volumes, ${ADD_STACK_BACKUP}`);
  const why = whyNotTheData(view, volume);
  if (why !== undefined) throw impossible(volume, why);
  if (methodOf(policy).stopsTasks) checkStoppable(view, volume);
  const target = view.backupTargets.byName(policy.target);
  if (!target)
    throw impossible(volume, `there is no target ${policy.target}. Create it with "swarm volume target create"`);
  return { policy, repository: ownRepository(view, target, volume.id), pass: passOf(view, volume, policy) };
}

/**
 * Returns the volume with the policy that applies in a backup set (the backup of a whole stack). A stopped service can
 * run no dump or hook, and must not fail the whole set. Its files are at rest, so they are stored instead. Databases
 * with a WAL archive are exempt, since the archive cannot use such a backup.
 */
export function asPartOfSet(view: StoreView, volume: Volume): Volume {
  const { backup } = volume.policy;
  const service = backup && view.services.byName(backup.service);
  if (!backup || !service || !wantsNoTasks(service) || !runsCommands(backup) || driverOf(backup).archiver)
    return volume;
  return { ...volume, policy: { ...volume.policy, backup: { ...backup, method: 'stop', before: [], after: [] } } };
}

export function canBackUp(view: StoreView, volume: Volume): boolean {
  try {
    planBackup(view, volume);
    return true;
  } catch (error) {
    if (hasCode(error, 'BACKUP_IMPOSSIBLE')) return false;
    throw error;
  }
}

/** Throws BACKUP_IMPOSSIBLE if the volume's tasks could not start again, so that a pause would become an outage. */
export function checkStoppable(view: StoreView, volume: Volume): void {
  const why = whyNoRestart(view, volume);
  if (why !== undefined) throw impossible(volume, why);
}

/**
 * Returns why the true copy may not have the right data. A backup of wrong data would be chosen by the next restore,
 * and would make good backups expire.
 */
function whyNotTheData(view: StoreView, volume: Volume): string | undefined {
  const { has_driver, has_data, survey, missing, node_id, copies, backup_status: status } = volume;
  if (has_driver) return 'it was created with a driver or options, so back it up where its data is stored';
  if (!has_data || node_id === '') return 'no task has started on it yet';
  if (survey !== 'done') return 'the nodes have yet to say which of them have it';
  if (!isUp(view, node_id)) return `its node ${shownNode(view, node_id)} is not ready`;
  if (missing !== 'present')
    return `its data is missing on ${shownNode(view, node_id)}. "swarm status" says what to do`;
  // With the other causes of a split (diverged) copy, the true copy certainly continues the data that was backed up.
  const split = copies.find(
    ({ state, cause, since }) =>
      state === 'split' && ['forked', 'guessed'].includes(cause) && since > status.last_good_at,
  );
  if (!split || status.last_good_at === '') return undefined;
  const ref = refOf(view, volume);
  return `it was split after its last backup, and ${shownNode(view, split.node_id)} may have the better data. Decide with "swarm volume use ${ref} NODE"`;
}

function passOf(view: StoreView, volume: Volume, policy: BackupPolicy): BackupPlan['pass'] {
  const inTask = (command: string[]): ContainerCommand => ({
    containerId: containerOf(runnerOf(view, volume, policy)),
    command,
  });
  const archive = (): ArchiveStatus => {
    const { archive: status } = volume.backup_status;
    if (status?.task_id === runnerOf(view, volume, policy).id && status.generation === volume.generation) return status;
    throw impossible(volume, status?.failure || 'its database has only just started. Try again in a moment');
  };
  const password = Buffer.from(receiverOf(view, volume.id).secret?.spec.data ?? []).toString();
  return {
    source: driverOf(policy).source({ volume, policy, inTask, archive, password }),
    ...(policy.before.length > 0 && { before: inTask(policy.before) }),
    ...(policy.after.length > 0 && { after: inTask(policy.after) }),
  };
}

export const containerOf = ({ status }: Task): string => status.container_status?.container_id ?? '';

/** Returns the task of the service that runs with the true copy. */
export const servingTask = (view: StoreView, volume: Volume, service: string): Task | undefined =>
  tasksOn(view, volume).find(
    (task) =>
      task.service_name === service &&
      !task.run &&
      isWanted(task) &&
      runsForPeers(task) &&
      !isLost(task, view) &&
      containerOf(task) !== '',
  );

/** Returns the task in which the commands of the policy run. */
function runnerOf(view: StoreView, volume: Volume, { service }: BackupPolicy): Task {
  const closed = whyVolumeClosed(view, volume.name);
  if (closed) throw impossible(volume, `its backup runs commands in a container, but ${closed}`);
  const task = servingTask(view, volume, service);
  if (task) return task;
  if (view.services.byName(service)?.stopped)
    throw impossible(volume, `its backup runs commands in a task, but ${stoppedNote([service])}`);
  const node = shownNode(view, volume.node_id);
  throw impossible(volume, `its backup runs commands in a task of ${service}, but none runs with it on ${node}`);
}

const impossible = ({ name }: Volume, why: string): Error => swarmError('BACKUP_IMPOSSIBLE', { name, why });

/** Previews the backup of volumes that are backed up as of the same moment. */
export function previewBackupTo(view: StoreView, target: string, volumes: readonly Volume[]): BackupPreview {
  const stopping = volumes.filter(({ policy: { backup } }) => backup && methodOf(backup).stopsTasks);
  return {
    target,
    volumes: volumes.map((volume) => previewedVolume(view, volume)),
    downtimes: predictVolumeDowntimes(view, 'backup', stopping),
  };
}

const previewedVolume = (view: StoreView, { name, node_id, policy }: Volume): PreviewedVolume => ({
  name,
  node: shownNode(view, node_id),
  method: policy.backup?.method ?? '',
});
