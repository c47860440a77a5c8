import { shellQuote } from '../../lib/shell-quote.js';
import { formatDuration, formatSize } from '../../lib/units.js';
import { inheritedPolicy } from '../../model/stack/backup.js';
import { retentionText } from '../../model/volume/policy.js';
import type { BackupPolicy, ServiceSpec, StackBackupPolicy, VolumePolicy } from '../../proto/types.js';

/** Returns the lines of `service inspect --pretty` about `x-shared`, `x-standby`, `x-on-loss` and `x-backup`. */
export function policyLines({ volumes, stack_backup: whole }: ServiceSpec): string[] {
  const linesOf = (policy: VolumePolicy): string[] => [`${policy.source}:`, ...settingLines(policy, Boolean(whole))];
  const own = volumes.flatMap(linesOf).map((line) => ` ${line}`);
  return [...(whole ? stackLines(whole) : []), ...(own.length > 0 ? ['Volumes:', ...own] : [])];
}

function stackLines(policy: StackBackupPolicy): string[] {
  const { schedule, test_schedule, excluded } = policy;
  return [
    'Stack Backup:',
    ...backupLines({ ...inheritedPolicy(policy, ''), schedule, test_schedule }, false),
    ...(excluded.length > 0 ? [` Excluded:	${excluded.join(', ')}`] : []),
  ];
}

export const settingLines = (
  { shared_by_tasks, standby, on_loss, backup }: VolumePolicy,
  isInSets: boolean,
): string[] => [
  ...(shared_by_tasks ? [' Shared:	by all tasks, on one node'] : []),
  ...(standby ? [' Standby:	synchronous, on another node'] : []),
  ...(on_loss === 'inherit' ? [] : [` On Loss:	${on_loss}`]),
  ...(backup ? backupLines(backup, isInSets) : []),
];

function backupLines(backup: BackupPolicy, isInSets: boolean): string[] {
  const { target, method, schedule, keep, service, max_pause, timeout } = backup;
  const line = (words: readonly string[]): string => words.map(shellQuote).join(' ');
  const fields = {
    'Backup To': target,
    Method: method,
    Times: schedule || (isInSets ? 'with its stack' : 'on request'),
    Keep: retentionText(keep),
    Service: service,
    Dump: line(backup.dump),
    Load: line(backup.load),
    'Load Offline': backup.load_offline ? 'yes' : '',
    'Same Dump': backup.same_dump ? 'yes' : '',
    Ready: line(backup.ready),
    Before: line(backup.before),
    After: line(backup.after),
    'Max Pause': max_pause > 0 ? formatDuration(max_pause) : '',
    'Max Log Size': backup.max_log_size > 0 ? formatSize(backup.max_log_size) : '',
    Timeout: timeout > 0 ? formatDuration(timeout) : '',
    'Test Times': backup.test_schedule,
    'Test Query': backup.test_query && line([backup.test_query]),
  };
  return Object.entries(fields).flatMap(([title, value]) => (value === '' ? [] : [` ${title}:	${value}`]));
}
