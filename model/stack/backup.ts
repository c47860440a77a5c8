/**
 * Decides how a stack is backed up: by the top-level `x-backup` of its file, by default, or both. Either schedules
 * "backup sets": backups of the whole stack as of one point in time. The backup tool restic stores them in
 * repositories at a backup target. A policy is the stored form of backup settings. Pure.
 */
import { limits } from '../../lib/limits.js';
import { REHEARSAL_SUFFIX } from '../../lib/stack-patterns.js';
import { makeBackupPolicy, makeVolumePolicy } from '../../proto/blank.js';
import type {
  BackupPolicy,
  BackupRetention,
  Cluster,
  Service,
  ServiceSpec,
  StackBackupPolicy,
  VolumePolicy,
} from '../../proto/types.js';
import { BACKUP_EXCLUDE_LABEL, COPY_LABEL, STACK_LABEL } from '../labels.js';
import { isTargetListed } from '../service/label-settings.js';
import { isCacheVolume } from '../volume/anonymous.js';
import { BUILT_IN_TARGET } from '../volume/built-in.js';
import { isFrequentSchedule } from '../volume/frequent-schedule.js';
import type { BackupMethodName } from '../volume/methods/method.js';
import { buildDefaultRetention } from '../volume/retention.js';

/**
 * The default retention of backup sets. It is shorter than that of a volume's own backups, since a database's WAL must
 * be kept for as long as the oldest backup set.
 */
const DEFAULT_RETENTION = { last: 3, daily: 7, weekly: 4 };

export const ADD_STACK_BACKUP_ADVICE =
  'add "x-backup: {to: TARGET}" at the top of the stack file, and use "swarm stack deploy"';

export const getBackupSetRetention = ({
  keep,
  schedule,
}: Pick<StackBackupPolicy, 'keep' | 'schedule'>): BackupRetention =>
  keep ?? buildDefaultRetention(DEFAULT_RETENTION, schedule);

/**
 * Returns the top-level `x-backup` of a stack, given its services. Each service's spec stores a copy of the policy.
 * These copies differ if a deploy has left out a service, so the most recently changed service wins.
 */
export const findWrittenBackupPolicy = (services: Iterable<Service>): StackBackupPolicy | undefined =>
  [...services].filter(({ spec }) => spec.stack_backup).sort((a, b) => b.spec_version.index - a.spec_version.index)[0]
    ?.spec.stack_backup ?? undefined;

/** Returns the effective policy of a stack: its `x-backup`, or else the default one, unless it has opted out. */
export function findStackBackupPolicy(
  services: Iterable<Service>,
  cluster: Cluster | undefined,
): StackBackupPolicy | undefined {
  const all = [...services];
  return findWrittenBackupPolicy(all) ?? findDefaultBackupPolicy(all, cluster);
}

/** Returns the policy of the stack's default backups. They go on beside an `x-backup` that is rarer than they are. */
export function findDefaultBackupPolicy(
  services: Iterable<Service>,
  cluster: Cluster | undefined,
): StackBackupPolicy | undefined {
  const all = [...services];
  const isWanted = makesDefaultBackups(cluster) && all.every(({ spec }) => wantsDefaultBackups(spec));
  const isReplaced = isFrequentSchedule(findWrittenBackupPolicy(all)?.schedule ?? '');
  return all[0] && isWanted && !isReplaced ? buildDefaultPolicy(all[0].spec, []) : undefined;
}

/** Whether a volume's own `x-backup` loses no more than default backups would. PostgreSQL's WAL is archived all the time. */
export const replacesDefaultBackups = ({ method, schedule }: BackupPolicy): boolean =>
  method === 'postgres' || isFrequentSchedule(schedule);

/** Returns the sources of the service's mounts that have opted out of default backups, or are labeled as caches. */
export const listUnwantedSources = (spec: ServiceSpec): string[] => [
  ...(spec.stack_backup?.excluded ?? spec.backup_opt_out?.sources ?? []),
  ...listExcludedSources(spec),
  ...spec.task_template.container_spec.mounts.flatMap(({ source, target }) =>
    isCacheVolume(spec, target) ? source : [],
  ),
];

/**
 * Like `findStackBackupPolicy`, as far as one service can tell, and with its excluded mounts. Secondary backups do not
 * count, so the default policy also excludes what has its own target.
 */
export const resolveStackBackup = (spec: ServiceSpec, cluster: Cluster | undefined): StackBackupPolicy | undefined =>
  makesDefaultBackups(cluster) ? findWantedBackupPolicy(spec) : findSpecBackupPolicy(spec);

function findSpecBackupPolicy(spec: ServiceSpec): StackBackupPolicy | undefined {
  const [{ stack_backup: policy }, listed] = [spec, listExcludedSources(spec)];
  return policy && listed.length > 0 ? { ...policy, excluded: [...policy.excluded, ...listed] } : (policy ?? undefined);
}

/** The same for a swarm that makes default backups. */
export function findWantedBackupPolicy(spec: ServiceSpec): StackBackupPolicy | undefined {
  if (spec.stack_backup || !wantsDefaultBackups(spec)) return findSpecBackupPolicy(spec);
  const own = spec.volumes.flatMap(({ source, backup }) => (backup ? source : []));
  return buildDefaultPolicy(spec, [...listUnwantedSources(spec), ...own]);
}

/** Returns why a stack has no policy, and how it gets one. */
export function explainMissingStackBackups(services: readonly Service[], cluster: Cluster | undefined): string {
  if (services.some(({ spec }) => COPY_LABEL in spec.labels))
    return `it is a copy of another stack. To back it up, ${ADD_STACK_BACKUP_ADVICE}`;
  if (makesDefaultBackups(cluster))
    return 'its stack file has "x-backup: false" at the top. Remove that, and use "swarm stack deploy"';
  const command = cluster?.spec.default_backups_off ? 'swarm update --default-backups' : 'swarm upgrade';
  return `the swarm makes no default backups. Use "${command}", or ${ADD_STACK_BACKUP_ADVICE}`;
}

/** Whether `x-backup-exclude` names this mount target. */
export const isExcludedTarget = ({ labels }: ServiceSpec, target: string): boolean =>
  isTargetListed(labels[BACKUP_EXCLUDE_LABEL], target);

const listExcludedSources = (spec: ServiceSpec): string[] =>
  spec.task_template.container_spec.mounts.flatMap(({ source, target }) =>
    source !== '' && isExcludedTarget(spec, target) ? source : [],
  );

export const makesDefaultBackups = (cluster: Cluster | undefined): boolean =>
  cluster !== undefined && !cluster.spec.default_backups_off;

/** A copy of a stack has nothing that its original lacks. */
const wantsDefaultBackups = ({ labels, backup_opt_out }: ServiceSpec): boolean =>
  Boolean(labels[STACK_LABEL]) && !(COPY_LABEL in labels) && !backup_opt_out?.stack;

/** The stack's name chooses its minutes, so that the stacks of a swarm do not all begin at once. */
function buildDefaultPolicy({ labels }: ServiceSpec, excluded: string[]): StackBackupPolicy {
  const { default_backup_minutes: step } = limits;
  const first =
    new TextEncoder().encode(labels[STACK_LABEL]).reduce((hash, byte) => (hash * 31 + byte) % 65_521, 0) % step;
  return {
    ...{ target: BUILT_IN_TARGET, method: 'freeze', schedule: `${first}-59/${step} * * * *`, excluded },
    keep: { last: 12, hourly: 24, daily: 7, weekly: 0, monthly: 0, yearly: 0 },
    ...{ max_pause: 0, max_freeze: 0, timeout: 0, test_schedule: '' },
  };
}

/** Whether the top-level `x-backup` includes the local volume with this mount source. */
export const isCoveredByStackBackup = (spec: ServiceSpec, source: string): boolean =>
  findSpecBackupPolicy(spec)?.excluded.includes(source) === false;

/** Returns the method of the covered volumes that have no policy of their own. */
export const getInheritedMethod = ({ method }: Pick<StackBackupPolicy, 'method'>): BackupMethodName =>
  method === 'unset' ? 'stop' : method;

/** Returns the policy of a covered volume that has none of its own. It has no schedule, since the stack's applies. */
export function buildInheritedPolicy(policy: StackBackupPolicy, service: string): BackupPolicy {
  const { target, max_pause, max_freeze, timeout } = policy;
  const [method, keep] = [getInheritedMethod(policy), getBackupSetRetention(policy)];
  return makeBackupPolicy({ method, target, keep, max_pause, max_freeze, timeout, service });
}

/** Returns the service's policy for the volume with this mount source, including backups inherited from the stack. */
export function getEffectiveVolumePolicy(spec: ServiceSpec, source: string): VolumePolicy | undefined {
  const explicit = spec.volumes.find((policy) => policy.source === source);
  if (explicit?.backup || !spec.stack_backup || !isCoveredByStackBackup(spec, source)) return explicit;
  return makeVolumePolicy({ ...explicit, source, backup: buildInheritedPolicy(spec.stack_backup, spec.name) });
}

export const specUsesBackupTarget = ({ stack_backup, volumes }: ServiceSpec, target: string): boolean =>
  stack_backup?.target === target || volumes.some(({ backup }) => backup?.target === target);

/** Returns the name of the temporary stack in which a restore of `stack` is tested. */
export const formatRehearsalStackName = (stack: string): string => stack + REHEARSAL_SUFFIX;

/** Returns the name of the original, if `stack` is such a temporary stack. */
export const parseRehearsalStackName = (stack: string): string | undefined =>
  stack.endsWith(REHEARSAL_SUFFIX) ? stack.slice(0, -REHEARSAL_SUFFIX.length) : undefined;

/** Cannot collide with a volume, since no volume name begins with "_". */
const REPOSITORY_PREFIX = '_stack.';

/** Returns the id that takes the place of a volume id in the path of the repository with a stack's backup sets. */
export const formatBackupSetRepositoryId = (stack: string): string => REPOSITORY_PREFIX + stack;

/** Returns the stack's name if `volumeId` names a repository of backup sets. */
export const parseBackupSetRepositoryId = (volumeId: string): string | undefined =>
  volumeId.startsWith(REPOSITORY_PREFIX) ? volumeId.slice(REPOSITORY_PREFIX.length) : undefined;
