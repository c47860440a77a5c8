/**
 * Validates a service's volume policies: what happens when a volume's node is lost, and how it is backed up. `on_loss`
 * is 'wait' for the node, 'restore' from a backup, or start 'empty' elsewhere. `stack_backup` (`x-backup` in a stack
 * file) is the policy for backing up the whole stack. A backup's `target` is the place that stores it, and its `method`
 * says how the data is read.
 */
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { suggestName } from '../../../lib/suggestion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import {
  ADD_STACK_BACKUP_ADVICE,
  buildInheritedPolicy,
  explainMissingStackBackups,
  makesDefaultBackups,
} from '../../../model/stack/backup.js';
import { findAutoRestoreProblem } from '../../../model/volume/auto-restore.js';
import { findFreezeProblem } from '../../../model/volume/methods/freeze.js';
import type { MethodSpecificKey } from '../../../model/volume/methods/method.js';
import {
  listMethodCommands,
  listUnusableKeys,
  getBackupMethod,
  METHODS_TEXT,
} from '../../../model/volume/methods/table.js';
import { findBackupObstacle, lacksBackupsToRestore } from '../../../model/volume/policy-requirements.js';
import { listNamedVolumeSources, SHARED_NEVER_EMPTY } from '../../../model/volume/policy.js';
import type { BackupPolicy, BackupTarget, ServiceSpec, StackBackupPolicy, VolumePolicy } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { checkNotNegative, isDottedName, checkKnownEnum, specError } from './errors.js';
import { checkTargetUsableForVolumes } from './target-password.js';

/** Throws for a policy that could not be carried out. A policy that merely has no effect gets a warning instead. */
export function checkVolumePolicies(spec: ServiceSpec): void {
  const seen = new Set<string>();
  for (const policy of spec.volumes) {
    checkKnownEnum('on-loss', policy.on_loss);
    const problem = seen.has(policy.source)
      ? 'it has two policies'
      : (findAutoRestoreProblem(policy) ?? findPolicyProblem(spec, policy));
    if (problem !== undefined) throw specError(`volume ${policy.source}: ${problem}`);
    seen.add(policy.source);
  }
  const problem = spec.stack_backup && findStackBackupProblem(spec, spec.stack_backup);
  if (problem) throw specError(`x-backup: ${problem}`);
}

function findStackBackupProblem({ name, labels }: ServiceSpec, policy: StackBackupPolicy): string | undefined {
  const { schedule, test_schedule, max_pause, timeout } = policy;
  if (!labels[STACK_LABEL]) return 'the service belongs to no stack';
  checkNotNegative('max_pause', max_pause);
  checkNotNegative('timeout', timeout);
  if (!['unset', 'freeze'].includes(policy.method)) return 'the method of a whole stack can only be "freeze"';
  const inherited = { ...buildInheritedPolicy(policy, name), schedule, test_schedule };
  return findSettingsProblem(inherited) ?? findMethodKeysProblem(inherited) ?? findFreezeProblem(inherited);
}

/** A service that relies on default backups can still be changed after they were turned off. */
function checkDefaultBackups(view: StoreView, spec: ServiceSpec): void {
  if (spec.stack_backup || makesDefaultBackups(view.cluster())) return;
  const listRelying = ({ volumes }: ServiceSpec): string[] =>
    volumes.filter(({ on_loss, backup }) => on_loss === 'restore' && !backup).map(({ source }) => source);
  const stored = view.services.byName(spec.name)?.spec;
  const before = stored && !stored.stack_backup ? listRelying(stored) : [];
  const added = listRelying(spec).find((source) => !before.includes(source));
  if (added !== undefined)
    throw specError(`volume ${added}: "restore" needs backups, but ${explainMissingStackBackups([], view.cluster())}`);
}

export function checkBackupTargets(view: StoreView, spec: ServiceSpec): void {
  const { volumes, stack_backup: stackBackup } = spec;
  checkDefaultBackups(view, spec);
  for (const { source, backup } of volumes)
    if (backup)
      checkTargetUsableForVolumes(view, resolveTarget(view, `volume ${source}`, backup.target), `volume ${source}`);
  if (!stackBackup) return;
  const target = resolveTarget(view, 'x-backup', stackBackup.target);
  checkTargetUsableForVolumes(view, target, 'x-backup');
  if (target.recovery_keys.length === 0)
    throw specError(
      `x-backup: the target ${stackBackup.target} needs a recovery key, which seals the secrets of a stack. ` +
        `Make one with "(umask 077; head -c 24 /dev/urandom | base64 > recovery.key)", keep it outside the cluster, ` +
        `and use "swarm backup-target update --recovery-key-file recovery.key ${stackBackup.target}"`,
    );
}

function resolveTarget({ backupTargets: targets }: StoreView, subject: string, name: string): BackupTarget {
  const target = targets.byName(name);
  if (target) return target;
  const names = [...targets.values()].map(({ spec }) => spec.name);
  const remedy = suggestName(name, names) || `. Create it with "swarm backup-target create ${name} ADDRESS"`;
  throw specError(`${subject}: there is no backup target ${name}${remedy}`);
}

/**
 * Returns why the policy is invalid, or undefined. `source` is the volume's name, and `shared_by_tasks` says that
 * several tasks use the same copy of the volume.
 */
function findPolicyProblem(spec: ServiceSpec, policy: VolumePolicy): string | undefined {
  const { source, on_loss, backup } = policy;
  if (!listNamedVolumeSources(spec.task_template).includes(source))
    return 'it has a policy, but the service does not mount it';
  if (policy.shared_by_tasks && policy.separate_copies) return 'it cannot be both shared and copied for each replica';
  if (policy.shared_by_tasks && on_loss === 'empty') return SHARED_NEVER_EMPTY;
  if (lacksBackupsToRestore(spec, policy)) return `"restore" needs backups: ${ADD_STACK_BACKUP_ADVICE}`;
  if (!backup) return undefined;
  checkKnownEnum('method', backup.method);
  checkNotNegative('max_pause', backup.max_pause);
  checkNotNegative('timeout', backup.timeout);
  checkNotNegative('max_log_size', backup.max_log_size);
  return (
    findSettingsProblem(backup) ??
    findMethodKeysProblem(backup) ??
    findFreezeProblem(backup) ??
    findServiceNameProblem(backup) ??
    findBackupObstacle(spec, policy)
  );
}

const findServiceNameProblem = ({ service }: BackupPolicy): string | undefined =>
  service === '' || isDottedName(service) ? undefined : `"${service}" is not the name of a service`;

function findSettingsProblem({
  target,
  method,
  keep,
  schedule,
  test_schedule,
  test_query,
}: BackupPolicy): string | undefined {
  if (target === '') return 'its backups need a target';
  if (method === 'unset') return `its backups need a method: ${METHODS_TEXT}`;
  if (keep && Object.values(keep).every((count) => count === 0)) return '"keep" would keep no backup';
  if (Buffer.byteLength(test_query) > limits.restore_test_query_bytes_max)
    return `"test_query" has more than ${limits.restore_test_query_bytes_max} bytes`;
  try {
    for (const cron of [schedule, test_schedule]) if (cron !== '') computeNextScheduledTime(cron, 0);
    return undefined;
  } catch (error) {
    return getErrorMessage(error);
  }
}

/**
 * Finds settings (keys of the policy) that the backup method needs and that are missing, or that are set although the
 * method does not use them.
 */
function findMethodKeysProblem(backup: BackupPolicy): string | undefined {
  const isSet = (key: MethodSpecificKey): boolean =>
    [backup[key]].flat().some((value) => value !== 0 && value !== '' && value !== false);
  const quoteKeys = (keys: readonly string[]): string => keys.map((key) => `"${key}"`).join(' and ');
  const needed = listMethodCommands(getBackupMethod(backup)).map(([key]) => key);
  if (!needed.every(isSet)) return `the method "${backup.method}" needs the commands ${quoteKeys(needed)}`;
  const unused = listUnusableKeys(backup.method)
    .map(({ key }) => key)
    .filter(isSet);
  return unused.length > 0 ? `the method "${backup.method}" has no use for ${quoteKeys(unused)}` : undefined;
}
