/**
 * Decides which volume and backup policies a service has after a rollback, and warns about them. A rollback keeps the
 * current ones, so that it does not stop the backups, unless they cannot apply to the earlier version.
 */
import { createWarning, type Warning } from '../warnings/warning.js';
import { isSameMessage } from '../../proto/objects.js';
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { wantsRehearsals } from '../app-upgrade/rehearsal.js';
import { classifyStorage } from '../directories/storage.js';
import { mergeVolumeLabels } from '../service/field-labels.js';
import { DEFAULT_AUTO_RESTORE } from '../volume/auto-restore.js';
import { findBackupObstacle, findStandbyObstacle, lacksBackupsToRestore } from '../volume/policy-requirements.js';
import { hasExplicitPolicy, listNamedVolumeSources } from '../volume/policy.js';

/**
 * Returns `earlier` with the stack backup policy of `current`, and with the current policies of the volumes that both
 * mount. A volume whose driver options make it another kind of storage counts as another volume. If both specifications
 * are valid, so is the result.
 */
export function withCurrentPolicies(current: ServiceSpec, earlier: ServiceSpec): ServiceSpec {
  const isSameVolume = (source: string): boolean =>
    findStorageKind(current, source) === findStorageKind(earlier, source);
  const returning = earlier.volumes.filter(({ source }) => !isSameVolume(source));
  const needsStackBackup = wantsRehearsals(earlier) || returning.some(reliesOnStackBackup);
  const merged = {
    ...earlier,
    labels: mergeVolumeLabels(earlier, current, isSameVolume),
    volumes: [...current.volumes.filter(({ source }) => isSameVolume(source)), ...returning],
    stack_backup: current.stack_backup ?? (needsStackBackup ? earlier.stack_backup : null),
    backup_opt_out: current.backup_opt_out,
  };
  const volumes = merged.volumes.flatMap((policy) => {
    const possible = withPossibleStandby(merged, withPossibleBackups(merged, policy, earlier));
    return possible === policy || hasExplicitPolicy(possible) ? [possible] : [];
  });
  return { ...merged, volumes };
}

function findStorageKind({ task_template }: ServiceSpec, source: string): string | undefined {
  const mount = task_template.container_spec.mounts.find((each) => each.type === 'volume' && each.source === source);
  return mount && classifyStorage(mount).kind;
}

const findPolicy = ({ volumes }: ServiceSpec, source: string): VolumePolicy | undefined =>
  volumes.find((policy) => policy.source === source);

const reliesOnStackBackup = ({ on_loss, backup }: VolumePolicy): boolean =>
  backup ? backup.same_dump : on_loss === 'restore';

/** Falls back to the backups of `earlier`. If that leaves nothing to restore, tasks wait for a lost node. */
function withPossibleBackups(spec: ServiceSpec, policy: VolumePolicy, earlier: ServiceSpec): VolumePolicy {
  const fallback = { ...policy, backup: findPolicy(earlier, policy.source)?.backup ?? null };
  const chosen = [policy, fallback].find((each) => findBackupObstacle(withPolicy(spec, each), each) === undefined) ?? {
    ...policy,
    backup: null,
  };
  return lacksBackupsToRestore(spec, chosen) ? { ...chosen, on_loss: 'wait', ...DEFAULT_AUTO_RESTORE } : chosen;
}

const withPossibleStandby = (spec: ServiceSpec, policy: VolumePolicy): VolumePolicy =>
  findStandbyObstacle(withPolicy(spec, policy), policy) === undefined ? policy : { ...policy, standby: false };

const withPolicy = (spec: ServiceSpec, policy: VolumePolicy): ServiceSpec => ({
  ...spec,
  volumes: spec.volumes.map((each) => (each.source === policy.source ? policy : each)),
});

const STACK_FILE_KEYS: Record<Exclude<keyof VolumePolicy, 'source'>, string> = {
  standby: 'x-standby',
  backup: 'x-backup',
  on_loss: 'x-on-loss',
  restore_after: 'x-on-loss.after',
  restore_max_age: 'x-on-loss.max_age',
  shared_by_tasks: 'x-shared',
  separate_copies: 'x-shared: false',
};

/** `target` are the services in the revision to roll back to, and `current` the services whose policies are kept. */
export function listKeptPolicyWarnings(target: readonly ServiceSpec[], current: readonly ServiceSpec[]): Warning[] {
  const warnings = target.flatMap((earlier) => {
    const live = current.find(({ name }) => name === earlier.name);
    if (!live) return [];
    const mounted = listNamedVolumeSources(live.task_template);
    const sources = listNamedVolumeSources(earlier.task_template).filter((source) => mounted.includes(source));
    const result = withCurrentPolicies(live, { ...earlier, mode: live.mode });
    return [
      ...sources.flatMap((source) => listVolumeWarnings(source, earlier, live, result)),
      ...describePolicy('x-backup of the stack', earlier.stack_backup, live.stack_backup, result.stack_backup),
    ];
  });
  return [...new Set(warnings)];
}

function listVolumeWarnings(
  source: string,
  ...specs: [earlier: ServiceSpec, live: ServiceSpec, result: ServiceSpec]
): Warning[] {
  const [earlier, live, result] = specs.map((spec) => findPolicy(spec, source));
  return (Object.keys(STACK_FILE_KEYS) as (keyof typeof STACK_FILE_KEYS)[]).flatMap((field) =>
    describePolicy(`${STACK_FILE_KEYS[field]} of volume ${source}`, earlier?.[field], live?.[field], result?.[field]),
  );
}

/** `inherit` is the default of `on_loss`, and means the cluster's setting. */
const isSet = (value: unknown): boolean => Boolean(value) && value !== 'inherit';

function describePolicy(key: string, earlier: unknown, live: unknown, result: unknown): Warning[] {
  if (!isSet(live))
    return isSet(earlier) && !isSet(result)
      ? [
          createWarning(
            'rollback_omits_policy',
            `a rollback does not bring back ${key}. Deploy a stack file that has the key`,
          ),
        ]
      : [];
  if (!isSameMessage([result], [live]))
    return [
      createWarning(
        'rollback_changes_policy',
        `a rollback ${isSet(result) ? 'replaces' : 'ends'} the current ${key}, which cannot apply to the earlier version`,
      ),
    ];
  return isSameMessage([earlier], [live])
    ? []
    : [createWarning('rollback_keeps_policy', `a rollback keeps the current ${key}. Only a deploy changes the key`)];
}
