/** Validates a service's volume policies: what happens when a volume's node is lost, and how it is backed up. */
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { nameSuggestion } from '../../../lib/suggestion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isJob } from '../../../model/service/mode.js';
import { nextTime } from '../../../model/service/schedule.js';
import { inheritedPolicy, isCovered, ADD_STACK_BACKUP } from '../../../model/stack/backup.js';
import type { OwnKey } from '../../../model/volume/methods/method.js';
import { commandsOf, uselessKeys, methodOf, METHODS_TEXT, runsCommands } from '../../../model/volume/methods/table.js';
import { namedVolumes, SHARED_NEVER_EMPTY, whyUntracked } from '../../../model/volume/policy.js';
import type { BackupPolicy, BackupTarget, ServiceSpec, StackBackupPolicy, VolumePolicy } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { atLeastZero, isServiceName, knownWord, problem } from './problem.js';
import { checkForVolumes } from './target-password.js';

/** Throws for a policy that could not be carried out. A policy that merely has no effect gets a warning instead. */
export function checkVolumePolicies(spec: ServiceSpec): void {
  const seen = new Set<string>();
  for (const policy of spec.volumes) {
    knownWord('on-loss', policy.on_loss);
    const fault = seen.has(policy.source) ? 'it has two policies' : faultOf(spec, policy);
    if (fault !== undefined) throw problem(`volume ${policy.source}: ${fault}`);
    seen.add(policy.source);
  }
  const fault = spec.stack_backup && stackFault(spec, spec.stack_backup);
  if (fault) throw problem(`x-backup: ${fault}`);
}

function stackFault({ name, labels }: ServiceSpec, policy: StackBackupPolicy): string | undefined {
  const { schedule, test_schedule, max_pause, timeout } = policy;
  if (!labels[STACK_LABEL]) return 'the service belongs to no stack';
  atLeastZero('max_pause', max_pause);
  atLeastZero('timeout', timeout);
  return settingsFault({ ...inheritedPolicy(policy, name), schedule, test_schedule });
}

export function checkTargets(view: StoreView, { volumes, stack_backup: whole }: ServiceSpec): void {
  for (const { source, backup } of volumes)
    if (backup) checkForVolumes(view, targetOf(view, `volume ${source}`, backup.target), `volume ${source}`);
  if (!whole) return;
  const target = targetOf(view, 'x-backup', whole.target);
  checkForVolumes(view, target, 'x-backup');
  if (target.recovery_keys.length === 0)
    throw problem(
      `x-backup: the target ${whole.target} needs a recovery key, which seals the secrets of a stack. ` +
        `Make one with "(umask 077; head -c 24 /dev/urandom | base64 > recovery.key)", keep it outside the cluster, ` +
        `and use "swarm volume target update --recovery-key-file recovery.key ${whole.target}"`,
    );
}

function targetOf({ backupTargets: targets }: StoreView, user: string, name: string): BackupTarget {
  const target = targets.byName(name);
  if (target) return target;
  const names = [...targets.values()].map(({ spec }) => spec.name);
  const remedy = nameSuggestion(name, names) || `. Create it with "swarm volume target create ${name} ADDRESS"`;
  throw problem(`${user}: there is no backup target ${name}${remedy}`);
}

function faultOf(spec: ServiceSpec, policy: VolumePolicy): string | undefined {
  const { source, on_loss, backup } = policy;
  if (!namedVolumes(spec.task_template).includes(source)) return 'it has a policy, but the service does not mount it';
  if (policy.shared_by_tasks && on_loss === 'empty') return SHARED_NEVER_EMPTY;
  if (!backup)
    return on_loss === 'restore' && !isCovered(spec, source)
      ? `"restore" needs backups: ${ADD_STACK_BACKUP}`
      : undefined;
  const why = whyUntracked(spec, source);
  if (why !== undefined) return `it cannot be backed up: ${why}`;
  knownWord('method', backup.method);
  atLeastZero('max_pause', backup.max_pause);
  atLeastZero('timeout', backup.timeout);
  atLeastZero('max_log_size', backup.max_log_size);
  return settingsFault(backup) ?? keysFault(backup) ?? commandsFault(spec, backup);
}

function settingsFault({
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
    for (const times of [schedule, test_schedule]) if (times !== '') nextTime(times, 0);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function keysFault(backup: BackupPolicy): string | undefined {
  const has = (key: OwnKey): boolean =>
    [backup[key]].flat().some((value) => value !== 0 && value !== '' && value !== false);
  const quoted = (keys: readonly string[]): string => keys.map((key) => `"${key}"`).join(' and ');
  const needed = commandsOf(methodOf(backup)).map(([key]) => key);
  if (!needed.every(has)) return `the method "${backup.method}" needs the commands ${quoted(needed)}`;
  const foreign = uselessKeys(backup.method)
    .map(({ key }) => key)
    .filter(has);
  return foreign.length > 0 ? `the method "${backup.method}" has no use for ${quoted(foreign)}` : undefined;
}

function commandsFault(spec: ServiceSpec, backup: BackupPolicy): string | undefined {
  const { service, ready } = backup;
  const method = methodOf(backup);
  if (service !== '' && service !== spec.name)
    return isServiceName(service) ? undefined : `"${service}" is not the name of a service`;
  if (runsCommands(backup) && isJob(spec)) return 'the commands of its backups cannot run in a job: name a service';
  const isUnchecked = spec.task_template.container_spec.healthcheck?.test[0] === 'NONE';
  if (method.needsReady && !backup.load_offline && ready.length === 0 && isUnchecked)
    return 'the health check is off, so a restore needs the command "ready" to know when "load" can run';
  return method.fault?.(spec, backup);
}
