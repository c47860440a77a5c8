/**
 * Validates a volume's policy against its other settings, and against the services that mount it. The policy consists
 * of `x-backup`, `x-on-loss` (what to do if the volume's node is lost), `x-shared` (several tasks use the same data)
 * and `x-standby`. A volume is untracked if the cluster cannot record which node has its data. A `Project` is a parsed
 * stack file. If it `isTemplate`, its variables are not interpolated, so checks that need their values are skipped.
 */
import { suggestWord } from '../../lib/suggestion.js';
import { getBackupMethod } from '../../model/volume/methods/table.js';
import { SHARED_NEVER_EMPTY } from '../../model/volume/policy.js';
import { findUnmetStandbyRequirement } from '../../model/volume/standby-requirements.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { convertEntrypoint } from '../convert/container.js';
import { hasOverlayNetwork, hasSingleReplica } from '../convert/postgres-volumes.js';
import { optsOutOfBackups } from '../convert/stack-backup.js';
import { fillPlainValues } from '../convert/variables.js';
import {
  explainUntrackedVolume,
  hasBackupCommands,
  listLongRunningUsers,
  listVolumeKeys,
} from '../convert/volume-policies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { expandOnLoss, NEEDS_TARGET, type BackupConfig } from '../schema/volume-policy.js';

/** Reports at a YAML path, which also becomes the prefix of the message. */
interface ProblemReporter {
  /** Whether a problem has already been reported for this path. */
  isRefused: (path: string) => boolean;
  addProblem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: Warning) => void;
}

const UNMOUNTED_WARNING = createWarning('unmounted_volume', 'it has no effect, since no service mounts the volume');

const isMounted = ({ services }: Project, key: string): boolean =>
  Object.values(services).some((service) => listVolumeKeys(service).includes(key));

export function checkVolumePolicies(project: Project, reporter: ProblemReporter): void {
  for (const [key, volume] of Object.entries(project.volumes)) {
    const { 'x-backup': backup, 'x-shared': isShared } = volume;
    const { action: onLoss } = expandOnLoss(volume['x-on-loss']);
    if (volume['x-standby']) checkStandby(project, key, reporter);
    if (!onLoss && !backup && !isShared) continue;
    const [lossPath, backupPath] = [`volumes.${key}.x-on-loss`, `volumes.${key}.x-backup`];
    const untrackedReason = explainUntrackedVolume(volume);
    const noBackupReason = backup ? undefined : (untrackedReason ?? explainMissingStackBackup(project, key));
    if (onLoss === 'restore' && noBackupReason !== undefined && !reporter.isRefused(backupPath))
      reporter.addProblem('MISSING', lossPath, `"restore" needs backups: ${noBackupReason}`);
    if (backup && !backup.to && !project.backup && !reporter.isRefused(`${backupPath}.to`))
      reporter.addProblem('MISSING', backupPath, NEEDS_TARGET);
    if (onLoss === 'empty' && isShared) reporter.addProblem('VALUE', lossPath, SHARED_NEVER_EMPTY);
    if (backup && untrackedReason !== undefined)
      reporter.addProblem('VALUE', backupPath, `the volume cannot be backed up: ${untrackedReason}`);
    if (!isMounted(project, key))
      reporter.warn(backup ? backupPath : onLoss ? lossPath : `volumes.${key}.x-shared`, UNMOUNTED_WARNING);
    else if (backup) checkBackupService(project, key, backup, reporter);
  }
}

function checkStandby(project: Project, key: string, { addProblem, warn }: ProblemReporter): void {
  const path = `volumes.${key}.x-standby`;
  if (!isMounted(project, key)) return warn(path, UNMOUNTED_WARNING);
  const reason = project.source.isTemplate ? undefined : findStandbyProblem(project, key);
  if (reason !== undefined) addProblem('VALUE', path, `the volume cannot have a standby: ${reason}`);
}

/** Returns why the backups of the whole stack do not cover the volume, or undefined if they do. */
const explainMissingStackBackup = (project: Project, key: string): string | undefined =>
  project.volumes[key]?.['x-backup'] === false || optsOutOfBackups(project) ? 'remove "x-backup: false"' : undefined;

/**
 * A backup's commands run in a task of one service. Checks that this service is named or is the only candidate, and
 * that it is suitable. A restore of a database dump runs the backup's `load` command once the server is ready. So it
 * needs a health check or a `ready` command, unless `load_offline` says that `load` runs without the server.
 */
function checkBackupService(
  project: Project,
  key: string,
  backup: BackupConfig,
  { addProblem, isRefused }: ProblemReporter,
): void {
  const path = `volumes.${key}.x-backup`;
  const candidates = listLongRunningUsers(key, project);
  const { service = candidates.length === 1 ? candidates[0] : undefined } = backup;
  if (service === undefined) {
    if (!hasBackupCommands(backup) || isRefused(`${path}.service`)) return;
    const reason =
      candidates.length > 0
        ? `${candidates.join(' and ')} mount the volume: name the one that runs the commands in "service"`
        : 'its commands need a service that keeps running, but only jobs mount the volume';
    return addProblem('MISSING', path, reason);
  }
  if (project.source.isTemplate) return;
  if (!candidates.includes(service))
    return addProblem('REFERENCE', `${path}.service`, explainInvalidBackupService(project, key, service));
  const { disable, test } = project.services[service]?.healthcheck ?? {};
  if (getBackupMethod(backup).needsReady && !backup.ready && !backup.load_offline && (disable || test?.[0] === 'NONE'))
    addProblem('MISSING', path, `the health check of ${service} is off, so "ready" must say when "load" can run`);
}

function explainInvalidBackupService({ services }: Project, key: string, name: string): string {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  if (!service) return `there is no service "${name}"${suggestWord(name, Object.keys(services))}`;
  return listVolumeKeys(service).includes(key)
    ? `${name} does not keep running, so no command can run in its task`
    : `${name} does not mount the volume`;
}

/**
 * Returns why the mounted volume `key` cannot have `x-standby`, or undefined if it can. The checks of inherited backup
 * policies and of bind mounts are left to the managers. A pod is a group of services that share a network namespace.
 */
function findStandbyProblem(project: Project, key: string): string | undefined {
  const { services, volumes } = project;
  const longRunningServices = listLongRunningUsers(key, project);
  if (longRunningServices.length > 1) return `${longRunningServices.join(' and ')} mount it, but only the database may`;
  const [name = ''] = longRunningServices;
  const service = services[name];
  if (!service) return 'only jobs mount it';
  const volume = volumes[key] ?? {};
  const writableKeys = listVolumeKeys({ volumes: service.volumes?.filter(({ read_only }) => !read_only) ?? [] });
  return findUnmetStandbyRequirement({
    isSingle: hasSingleReplica(service),
    isInPod:
      service.network_mode?.startsWith('service:') === true ||
      Object.values(services).some(({ network_mode }) => network_mode === `service:${name}`),
    hasOverlay: hasOverlayNetwork(service, project),
    entrypoint: convertEntrypoint(service),
    args: fillPlainValues(service, project).command ?? [],
    labels: service.deploy?.labels ?? {},
    isReadOnly: !writableKeys.includes(key),
    hasSubpath: (service.volumes ?? []).some((mount) => mount.source === key && mount.volume?.subpath),
    otherVolumes: listVolumeKeys(service).filter(
      (other) => other !== key && !explainUntrackedVolume(volumes[other] ?? {}),
    ),
    untrackedReason: explainUntrackedVolume(volume),
    isShared: volume['x-shared'] === true,
    mayStartEmpty: volume['x-on-loss'] === 'empty',
    backupMethod: volume['x-backup'] ? volume['x-backup'].method : undefined,
  });
}
