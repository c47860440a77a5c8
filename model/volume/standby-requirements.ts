/**
 * The requirements for the stack file option `x-standby`, which gives a PostgreSQL service a standby: a second server
 * that can take over. The stack file loader and the managers both check them, each by converting its own form of a
 * service to a StandbyCandidate. Pure.
 */
import type { BackupPolicy } from '../../proto/types.js';
import { EXEC_LABEL, isExecOff } from '../labels.js';
import { listPlaceholderNames } from '../variables/placeholders.js';

export interface StandbyCandidate {
  /** The service is replicated, with at most one replica and no autoscaling. */
  isSingle: boolean;
  /** The service shares a network namespace with another service. */
  isInPod: boolean;
  hasOverlay: boolean;
  entrypoint: readonly string[];
  args: readonly string[];
  labels: Record<string, string>;
  isReadOnly: boolean;
  hasSubpath: boolean;
  /** The service's other local volumes, which bind the task to their node. */
  otherVolumes: readonly string[];
  /**
   * Why the managers do not track which node has the volume (because it has a driver, for example). Undefined if they
   * do.
   */
  untrackedReason: string | undefined;
  /** Several tasks write to the volume (`x-shared`). */
  isShared: boolean;
  /** If its node is lost, the volume's policy (`x-on-loss`) lets a task start on another node without the data. */
  mayStartEmpty: boolean;
  /**
   * How the volume is backed up (option `x-backup`), if at all. A standby allows only "postgres" (continuous WAL
   * archiving) and "dump" (the output of a dump command).
   */
  backupMethod: BackupPolicy['method'] | undefined;
}

export const NO_STANDBY_IN_PODS = 'the service must not share a network namespace with another one';

export const describeBlockingVolume = (name: string): string =>
  `the service also needs the volume ${name}, which a failover would leave behind`;

export const findUnmetStandbyRequirement = (candidate: StandbyCandidate): string | undefined =>
  findServiceProblem(candidate) ?? findVolumeProblem(candidate);

function findServiceProblem({
  isSingle,
  isInPod,
  hasOverlay,
  entrypoint,
  args,
  labels,
}: StandbyCandidate): string | undefined {
  if (!isSingle) return 'the service may have at most one replica: it cannot be global, a job or autoscaled';
  if (isInPod) return NO_STANDBY_IN_PODS;
  if (!hasOverlay) return 'the standby must reach the service: give that an overlay network';
  if (isExecOff(labels)) return `the managers run commands in its container: remove the label ${EXEC_LABEL}=off`;
  if (entrypoint.length > 0) return 'the standby cannot run a custom entrypoint: remove it';
  return findStandbyCommandProblem(args);
}

/** Whether the command starts the server directly. A custom script might start a standby, or only a client. */
export const startsPostgres = (args: readonly string[]): boolean => /^(postgres$|-)/.test(args[0] ?? 'postgres');

/**
 * Returns why a standby cannot run this command. The command may contain a placeholder for a "sealed" variable, a
 * secret value that only the task's node fills in. If the program's name has one, it cannot be checked.
 */
export function findStandbyCommandProblem(args: readonly string[]): string | undefined {
  const [sealedVariable] = startsPostgres(args) ? [] : listPlaceholderNames(args[0] ?? '');
  if (sealedVariable !== undefined)
    return `its command cannot be checked, since ${sealedVariable} is sealed. If it is no password, store it with "swarm stack env set --plain"`;
  if (!startsPostgres(args))
    return 'the command must be "postgres" with options, or only options, since the standby runs it too';
  // PostgreSQL ignores the case of a setting's name, and treats dashes as underscores.
  if (args.some((arg) => /^(--|-c\s*)?synchronous[_-]standby[_-]names=/i.test(arg)))
    return 'the managers set synchronous_standby_names: remove it from the command';
  return undefined;
}

/** PostgreSQL ignores the case of a setting's name, and treats dashes as underscores. */
const FILE_SETTING = /^(?:--|-c\s*)?(?:config|hba|ident)[_-]file=(.+)/i;

/** Returns the files and folders in which the command tells the server to look for its settings. */
export const listSettingsPaths = (args: readonly string[]): string[] =>
  args.flatMap((arg, index) =>
    args[index - 1] === '-D' ? arg : ((/^-D(.+)/.exec(arg) ?? FILE_SETTING.exec(arg))?.[1] ?? []),
  );

function findVolumeProblem({
  isReadOnly,
  hasSubpath,
  otherVolumes: [other],
  untrackedReason,
  isShared,
  mayStartEmpty,
  backupMethod,
}: StandbyCandidate): string | undefined {
  if (untrackedReason !== undefined) return untrackedReason;
  if (isShared) return 'only one task may write to a database, so the volume must not be shared';
  if (mayStartEmpty) return 'on-loss "empty" would start an empty database beside the standby';
  if (isReadOnly) return 'the service mounts it read-only';
  if (hasSubpath) return 'the service mounts only a part of it, but a failover replaces the whole';
  if (other !== undefined) return describeBlockingVolume(other);
  if (backupMethod !== undefined && backupMethod !== 'postgres' && backupMethod !== 'dump')
    return `its backups have the method "${backupMethod}": give the volume an x-backup with the method "postgres" or "dump"`;
  return undefined;
}
