/**
 * Decides whether a volume can be backed up now, and how. The volume's backup policy (`x-backup` in a stack file) names
 * a backup target, where the tool restic stores the data, and a "method": for example, store the files while the tasks
 * are stopped (`stop`), or store the output of a dump command.
 *
 * Several nodes may have a copy of a local volume. Backups read the true copy, on the node `volume.node_id`. Pure.
 */
import { millisToNanos, nanosToMillis, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { describeStoppedServices, shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { ADD_STACK_BACKUP_ADVICE } from '../../../model/stack/backup.js';
import { isRunningOrWaitingForPort } from '../../../model/task/readiness.js';
import { isAfter, isDesiredToRun } from '../../../model/task/state.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import type { BackupSource, ContainerExecRequest, ResticRepository } from '../../../model/volume/calls/backup.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { getSharedMaxFreeze, isFrozenForBackups } from '../../../model/volume/methods/freeze.js';
import { getBackupMethod, runsCommands } from '../../../model/volume/methods/table.js';
import type { BackupPreview } from '../../../proto/gen/swarm/v1/BackupPreview.js';
import type { FreezeForecast } from '../../../proto/gen/swarm/v1/FreezeForecast.js';
import type { PreviewedVolume } from '../../../proto/gen/swarm/v1/PreviewedVolume.js';
import type { ArchiveStatus, BackupPolicy, Service, Task, Volume, VolumeCopy } from '../../../proto/types.js';
import { predictVolumeDowntimes } from '../../rules/disruption/downtime.js';
import { explainVolumeCopyDenial } from '../../rules/objects/containers.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { formatStoredVolumeRef, formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { findReceiver } from './archive/receiver.js';
import { findAnyTarget } from './built-in/target.js';
import { computeFreezeLimit } from './freeze-round.js';
import { getMethodDriver } from './methods.js';
import { isNodeUp, explainRestartObstacle } from './nodes.js';
import { getOwnRepository } from './repository.js';

export interface BackupPlan {
  policy: BackupPolicy;
  repository: ResticRepository;
  /**
   * What the first pass over the data stores, and the user's hook commands that run before and after it. With the
   * method `stop`, a second pass follows while the tasks are stopped, so no command can run during that one.
   */
  pass: { source: BackupSource; before?: ContainerExecRequest; after?: ContainerExecRequest };
  /** Why a database that has outgrown the method `freeze` cannot get a base backup instead. */
  baseBackupObstacle?: string;
}

/** Returns for how long a backup may keep the volume's tasks stopped. 0 in the policy selects the default. */
export const getMaxPause = ({ max_pause }: Pick<BackupPolicy, 'max_pause'>): Millis =>
  nanosToMillis(max_pause) || limits.backup_pause_default_ms;

export const getBackupTimeout = ({ timeout }: Pick<BackupPolicy, 'timeout'>): Millis =>
  nanosToMillis(timeout) || limits.backup_timeout_default_ms;

/** Throws BACKUP_IMPOSSIBLE. */
export function planBackup(view: StoreView, volume: Volume): BackupPlan {
  const { policy, repository } = planDestination(view, volume);
  return { policy, repository, pass: buildFirstPass(view, volume, policy) };
}

/** Like `planBackup`, but accepts a volume whose task is still starting, since a user's backup waits for that. */
export const planRequestedBackup = (view: StoreView, volume: Volume): Omit<BackupPlan, 'pass'> =>
  isCommandTaskStarting(view, volume) ? planDestination(view, volume) : planBackup(view, volume);

function planDestination(view: StoreView, volume: Volume): Omit<BackupPlan, 'pass'> {
  const { backup: policy } = volume.policy;
  if (!policy)
    throw createImpossibleError(volume, `it has no x-backup. To cover all volumes, ${ADD_STACK_BACKUP_ADVICE}`);
  const reason = explainDoubtfulData(view, volume);
  if (reason !== undefined) throw createImpossibleError(volume, reason);
  if (getBackupMethod(policy).stopsTasks) checkStoppable(view, volume);
  const target = findAnyTarget(view, policy.target);
  if (!target)
    throw createImpossibleError(
      volume,
      `there is no target ${policy.target}. Create it with "swarm backup-target create"`,
    );
  return { policy, repository: getOwnRepository(view, target, volume.id) };
}

/**
 * Returns the volume with the policy that applies in a backup set. If the service is stopped, no dump or hook can run
 * in it, but that must not fail the backup of the whole stack. The files of a stopped service do not change, so the
 * policy switches to the method `stop`, which stores the files. A database with a WAL archive keeps its policy, since
 * the archive cannot use a backup of files.
 */
export function withBackupSetPolicy(view: StoreView, volume: Volume): Volume {
  const { backup } = volume.policy;
  const service = backup && view.services.byName(backup.service);
  if (!backup || !service || !shouldHaveNoTasks(service) || !runsCommands(backup) || getMethodDriver(backup).archiver)
    return volume;
  return { ...volume, policy: { ...volume.policy, backup: { ...backup, method: 'stop', before: [], after: [] } } };
}

type BackupPlanner = (view: StoreView, volume: Volume) => unknown;

/** Returns the error with which `plan` refuses the volume, if it does. */
export function findBackupRefusal(
  view: StoreView,
  volume: Volume,
  plan: BackupPlanner = planBackup,
): SwarmError | undefined {
  try {
    plan(view, volume);
    return undefined;
  } catch (error) {
    if (error instanceof SwarmError && error.code === 'BACKUP_IMPOSSIBLE') return error;
    throw error;
  }
}

export const canBackUp = (view: StoreView, volume: Volume): boolean => findBackupRefusal(view, volume) === undefined;

/**
 * Throws BACKUP_IMPOSSIBLE if the volume's tasks could not start again after the backup has stopped them. The tasks
 * would then stay down after the backup, instead of stopping only briefly.
 */
export function checkStoppable(view: StoreView, volume: Volume): void {
  const reason = explainRestartObstacle(view, volume);
  if (reason !== undefined) throw createImpossibleError(volume, reason);
}

/**
 * Returns why the true copy may not have the right data. Such data must not be backed up: the next restore would choose
 * that backup, and good backups would expire in its favour. `survey` is 'done' once all nodes have said whether they
 * have the volume. The field `missing` has the value 'present' as long as the volume's node really has the data.
 */
function explainDoubtfulData(view: StoreView, volume: Volume): string | undefined {
  const { has_driver, has_data, survey, missing, node_id } = volume;
  if (has_driver) return 'it was created with a driver or options, so back it up where its data is stored';
  if (!has_data || node_id === '') return 'no task has started on it yet';
  if (survey !== 'done') return 'the nodes have yet to say which of them have it';
  if (!isNodeUp(view, node_id)) return `its node ${formatNodeName(view, node_id)} is not ready`;
  if (missing !== 'present')
    return `its data is missing on ${formatNodeName(view, node_id)}. "swarm status" says what to do`;
  const split = findBlockingSplit(view, volume);
  if (!split) return undefined;
  const ref = formatStoredVolumeRef(view, volume);
  return `it was split after its last backup, and ${formatNodeName(view, split.node_id)} may have the better data. Decide with "swarm volume use ${ref} NODE"`;
}

/**
 * Returns a copy that may have better data than the true copy. That is so if tasks have run on both (`forked`), if the
 * managers had to pick one of several copies (`guessed`), or if tasks have gone on without the copy's successor.
 * Otherwise the true copy certainly continues the data that was backed up. With `x-on-loss: empty`, the user has
 * already decided for whatever copy the tasks use.
 */
export function findBlockingSplit(view: StoreView, volume: Volume): VolumeCopy | undefined {
  const { last_good_at: lastGoodAt } = volume.backup_status;
  if (lastGoodAt === '' || resolveOnLossPolicy(volume, view.cluster()) === 'empty') return undefined;
  return volume.copies.find(
    ({ state, cause, since, successor }) =>
      state === 'split' && (['forked', 'left', 'guessed'].includes(cause) || successor !== null) && since > lastGoodAt,
  );
}

function buildFirstPass(view: StoreView, volume: Volume, policy: BackupPolicy): BackupPlan['pass'] {
  const toTaskCommand = (command: string[]): ContainerExecRequest => ({
    containerId: getTaskContainerId(getCommandTask(view, volume, policy)),
    command,
  });
  /**
   * Returns the status of the database's WAL archive. Throws unless that status describes the current task and the
   * volume's current data (`generation`).
   */
  const getArchive = (): ArchiveStatus => {
    const { archive: status } = volume.backup_status;
    if (status?.task_id === getCommandTask(view, volume, policy).id && status.generation === volume.generation)
      return status;
    throw createImpossibleError(volume, status?.failure || 'its database has only just started. Try again in a moment');
  };
  /**
   * The password of the role with which PostgreSQL's WAL is received for archiving, or "" if the volume has no WAL
   * receiver.
   */
  const password = Buffer.from(findReceiver(view, volume.id).secret?.spec.data ?? []).toString();
  return {
    source: getMethodDriver(policy).getSource({ volume, policy, inTask: toTaskCommand, archive: getArchive, password }),
    ...(policy.before.length > 0 && { before: toTaskCommand(policy.before) }),
    ...(policy.after.length > 0 && { after: toTaskCommand(policy.after) }),
  };
}

export const getTaskContainerId = ({ status }: Task): string => status.container_status?.container_id ?? '';

/**
 * Returns the task of the service that runs with the true copy. One-off tasks of `swarm run` (`task.run`) do not count.
 */
export const findServingTask = (view: StoreView, volume: Volume, service: string): Task | undefined =>
  listTasksOnTrueCopy(view, volume).find(
    (task) =>
      task.service_name === service &&
      !task.run &&
      isDesiredToRun(task) &&
      isRunningOrWaitingForPort(task) &&
      !isOnLostNode(task, view) &&
      getTaskContainerId(task) !== '',
  );

/**
 * Whether the task in which the backup's commands run is about to serve, as after a move or a restore. A task that
 * follows a crash does not count, and neither does a database whose WAL archive has reported a failure.
 */
export function isCommandTaskStarting(view: StoreView, volume: Volume): boolean {
  const { backup: policy } = volume.policy;
  const service = policy && view.services.byName(policy.service);
  if (!policy || !service || !runsCommands(policy) || shouldHaveNoTasks(service)) return false;
  if (explainVolumeCopyDenial(view, volume.name)) return false;
  const serving = findServingTask(view, volume, policy.service);
  if (!serving)
    return [...view.tasks.byService(service.id)].some(
      (task) =>
        !task.run &&
        task.crashes === 0 &&
        isDesiredToRun(task) &&
        !isAfter(task.status.state, 'running') &&
        !isRunningOrWaitingForPort(task),
    );
  const { archive } = volume.backup_status;
  const isArchived = archive?.task_id === serving.id && archive.generation === volume.generation;
  return getMethodDriver(policy).archiver !== undefined && !isArchived && !archive?.failure;
}

/** Returns the task in which the commands of the policy run. */
function getCommandTask(view: StoreView, volume: Volume, { service }: BackupPolicy): Task {
  const denial = explainVolumeCopyDenial(view, volume.name);
  if (denial) throw createImpossibleError(volume, `its backup runs commands in a container, but ${denial}`);
  const task = findServingTask(view, volume, service);
  if (task) return task;
  const idleness = explainIdleService(view.services.byName(service));
  if (idleness) throw createImpossibleError(volume, `its backup runs commands in a task, but ${idleness}`);
  const node = formatNodeName(view, volume.node_id);
  throw createImpossibleError(
    volume,
    `its backup runs commands in a task of ${service}, but none runs with it on ${node}`,
  );
}

/** Returns why the service has no task on a user's request, and how to get one. */
function explainIdleService(service: Service | undefined): string | undefined {
  if (!service) return undefined;
  const { name, mode } = service.spec;
  if (service.stopped) return describeStoppedServices([name]);
  return mode.replicated?.replicas === 0
    ? `${name} is scaled to 0. Use "swarm service scale ${name}=1" to start it`
    : undefined;
}

const createImpossibleError = (volume: Volume, reason: string): Error =>
  swarmError('BACKUP_IMPOSSIBLE', { name: formatRecordName(volume), why: reason });

/** Previews the backup of volumes that are backed up as of the same moment. */
export function buildBackupPreview(view: StoreView, target: string, volumes: readonly Volume[]): BackupPreview {
  const stopping = volumes.filter(({ policy: { backup } }) => backup && getBackupMethod(backup).stopsTasks);
  const frozen = volumes.filter(isFrozenForBackups);
  return {
    target,
    volumes: volumes.map((volume) => toPreviewedVolume(view, volume, frozen)),
    downtimes: predictVolumeDowntimes(view, 'backup', stopping),
    missing_volumes: [],
  };
}

function toPreviewedVolume(view: StoreView, volume: Volume, frozen: readonly Volume[]): PreviewedVolume {
  const { node_id, policy } = volume;
  const name = formatRecordName(volume);
  const freeze = frozen.includes(volume) ? forecastFreeze(view, volume, frozen) : null;
  return { name, node: formatNodeName(view, node_id), method: policy.backup?.method ?? '', freeze };
}

/** `frozen` are all volumes of the round. */
function forecastFreeze(
  view: StoreView,
  { node_id, backup_status }: Volume,
  frozen: readonly Volume[],
): FreezeForecast {
  const maxFreeze = getSharedMaxFreeze(frozen.flatMap(({ policy }) => policy.backup ?? []));
  const { duration } = computeFreezeLimit(
    view,
    frozen.filter((other) => other.node_id === node_id),
    maxFreeze,
  );
  return {
    copy_bytes: backup_status.last_bytes,
    expected_pause: backup_status.last_freeze,
    max_pause: millisToNanos(duration),
  };
}
