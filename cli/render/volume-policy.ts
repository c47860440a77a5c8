import { shellQuote } from '../../lib/shell-quote.js';
import { formatDuration, formatSize } from '../../lib/units.js';
import { buildInheritedPolicy } from '../../model/stack/backup.js';
import { formatRetention } from '../../model/volume/policy.js';
import type { BackupPolicy, ServiceSpec, StackBackupPolicy, VolumePolicy } from '../../proto/types.js';

/**
 * Returns the lines of `service inspect --pretty` about the volume options of stack files: `x-shared` (all tasks share
 * one copy), `x-standby`, `x-on-loss` (what to do if the volume's node is lost; 'inherit' means the default) and
 * `x-backup`.
 */
export function formatVolumePolicies({
  volumes,
  stack_backup: stackBackup,
  backup_opt_out: optOut,
}: ServiceSpec): string[] {
  const formatVolume = (policy: VolumePolicy): string[] => [
    `${policy.source}:`,
    ...formatVolumeSettings(policy, Boolean(stackBackup)),
  ];
  const volumeLines = volumes.flatMap(formatVolume).map((line) => ` ${line}`);
  return [
    ...(stackBackup ? formatStackBackup(stackBackup) : []),
    ...(optOut ? [`No Backup:	${optOut.stack ? 'the whole stack' : optOut.sources.join(', ')}`] : []),
    ...(volumeLines.length > 0 ? ['Volumes:', ...volumeLines] : []),
  ];
}

/**
 * Formats the backup settings of a whole stack, by converting them to the backup policy that its volumes inherit. That
 * policy normally names the volume's service. Here the name is "", since no single volume is meant.
 */
function formatStackBackup(policy: StackBackupPolicy): string[] {
  const { schedule, test_schedule, excluded } = policy;
  return [
    'Stack Backup:',
    ...formatBackupPolicy({ ...buildInheritedPolicy(policy, ''), schedule, test_schedule }, false),
    ...(excluded.length > 0 ? [` Excluded:	${excluded.join(', ')}`] : []),
  ];
}

export const formatVolumeSettings = (
  { shared_by_tasks, separate_copies, standby, on_loss, restore_after, restore_max_age, backup }: VolumePolicy,
  isInStackBackup: boolean,
): string[] => [
  ...(shared_by_tasks ? [' Shared:	by all tasks, on one node'] : []),
  ...(separate_copies ? [' Shared:	no, each node has its own copy'] : []),
  ...(standby ? [' Standby:	synchronous, on another node'] : []),
  ...(on_loss === 'inherit' ? [] : [` On Loss:	${on_loss}`]),
  ...(restore_after > 0 ? [` Restore After:	${formatDuration(restore_after)}`] : []),
  ...(restore_max_age > 0 ? [` Restore Max Age:	${formatDuration(restore_max_age)}`] : []),
  ...(backup ? formatBackupPolicy(backup, isInStackBackup) : []),
];

/**
 * Formats the options of `x-backup` that are set; a duration or size of 0 means unset. `target` names the backup
 * storage, and `method` says how the data is read, for example by a dump command. The `test_` options configure regular
 * test restores.
 */
function formatBackupPolicy(backup: BackupPolicy, isInStackBackup: boolean): string[] {
  const { target, method, schedule, keep, service, max_pause, timeout } = backup;
  const formatCommand = (args: readonly string[]): string => args.map(shellQuote).join(' ');
  const fields = {
    'Backup To': target,
    Method: method,
    Times: schedule || (isInStackBackup ? 'with its stack' : 'on request'),
    Keep: formatRetention(keep),
    Service: service,
    Dump: formatCommand(backup.dump),
    Load: formatCommand(backup.load),
    'Load Offline': backup.load_offline ? 'yes' : '',
    'Same Dump': backup.same_dump ? 'yes' : '',
    Ready: formatCommand(backup.ready),
    Before: formatCommand(backup.before),
    After: formatCommand(backup.after),
    'Max Pause': max_pause > 0 ? formatDuration(max_pause) : '',
    'Max Freeze': backup.max_freeze > 0 ? formatDuration(backup.max_freeze) : '',
    'Max Log Size': backup.max_log_size > 0 ? formatSize(backup.max_log_size) : '',
    Timeout: timeout > 0 ? formatDuration(timeout) : '',
    'Test Times': backup.test_schedule,
    'Test Query': backup.test_query && formatCommand([backup.test_query]),
  };
  return Object.entries(fields).flatMap(([title, value]) => (value === '' ? [] : [` ${title}:	${value}`]));
}
