/** What the top-level `x-backup` of a stack covers. docs/internals/backup-sets.md has the design. Pure. */
import { makeBackupPolicy, makeBackupRetention, makeVolumePolicy } from '../../proto/blank.js';
import type {
  BackupPolicy,
  BackupRetention,
  Service,
  ServiceSpec,
  StackBackupPolicy,
  VolumePolicy,
} from '../../proto/types.js';

/** Shorter than that of a volume, since the WAL of a database stays as long as the oldest set. */
const DEFAULT_KEEP = makeBackupRetention({ last: 3, daily: 7, weekly: 4 });

export const ADD_STACK_BACKUP = 'add "x-backup: {to: TARGET}" at the top of the stack file';

export const setsToKeep = ({ keep }: Pick<StackBackupPolicy, 'keep'>): BackupRetention => keep ?? DEFAULT_KEEP;

/** `services`: those of one stack. They differ if a deploy has left out one, so the last change counts. */
export const stackPolicyOf = (services: Iterable<Service>): StackBackupPolicy | undefined =>
  [...services]
    .sort((a, b) => b.spec_version.index - a.spec_version.index)
    .flatMap(({ spec }) => spec.stack_backup ?? [])[0];

/** Whether the stack's sets include the local volume of this mount. */
export const isCovered = ({ stack_backup: policy }: ServiceSpec, source: string): boolean =>
  policy !== null && !policy.excluded.includes(source);

/** The policy of a covered volume that has none of its own. It has no schedule, since its stack has. */
export function inheritedPolicy(policy: StackBackupPolicy, service: string): BackupPolicy {
  const { target, max_pause, timeout } = policy;
  return makeBackupPolicy({ method: 'stop', target, keep: setsToKeep(policy), max_pause, timeout, service });
}

/** Returns what the service asks for the volume of this source, with the backups that it inherits from its stack. */
export function effectivePolicy(spec: ServiceSpec, source: string): VolumePolicy | undefined {
  const own = spec.volumes.find((policy) => policy.source === source);
  if (own?.backup || !spec.stack_backup || !isCovered(spec, source)) return own;
  return makeVolumePolicy({ ...own, source, backup: inheritedPolicy(spec.stack_backup, spec.name) });
}

export const usesTarget = ({ stack_backup, volumes }: ServiceSpec, target: string): boolean =>
  stack_backup?.target === target || volumes.some(({ backup }) => backup?.target === target);

/** The name of the copy in which a restore of the stack is tested. */
export const rehearsalOf = (stack: string): string => `${stack}-rehearsal`;

/** No name of a volume begins with "_". */
const PREFIX = '_stack.';

/** Stands for a volume's id in the repository of a stack's sets. */
export const setsRepositoryOf = (stack: string): string => PREFIX + stack;

export const stackOfRepository = (volumeId: string): string | undefined =>
  volumeId.startsWith(PREFIX) ? volumeId.slice(PREFIX.length) : undefined;
