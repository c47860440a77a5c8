/** Decides which of the data that an app upgrade may convert would be in the backup set before it. Pure. */
import {
  holdsConvertibleData,
  listConvertibleData,
  type ConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { findWrittenBackupPolicy, resolveStackBackup } from '../../../model/stack/backup.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { findUntrackedReason } from '../../../model/volume/policy.js';
import type { ServiceSpec, StackBackupPolicy, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export interface UpgradeCoverage {
  /** Undefined if the service has no stack, if that was removed, or if it has opted out. */
  policy: StackBackupPolicy | undefined;
  covered: ConvertibleData[];
  /** Such as volumes with a driver, and the databases of other stacks. Not what `x-backup: false` excludes. */
  uncovered: ConvertibleData[];
  /** Why default backups leave out covered data at present, such as a full disk. */
  obstacle: string | undefined;
}

/** The gate gives a stack the `x-backup` that comes with the upgrade before it makes the set. */
export function findUpgradePolicy(view: StoreView, spec: ServiceSpec): StackBackupPolicy | undefined {
  const services = [...view.services.byStack(spec.labels[STACK_LABEL] ?? '')];
  if (!(STACK_LABEL in spec.labels) || services.length === 0) return undefined;
  return findWrittenBackupPolicy(services) ?? resolveStackBackup(spec, view.cluster());
}

export function computeUpgradeCoverage(
  view: StoreView,
  spec: ServiceSpec,
  neighbors: readonly ServiceSpec[],
): UpgradeCoverage {
  const stack = spec.labels[STACK_LABEL] ?? '';
  const policy = findUpgradePolicy(view, spec);
  const listRecords = (data: ConvertibleData): Volume[] =>
    [...view.volumes.byName(data.mount.directory.volume), ...view.volumes.byOwner(data.owner.name)].filter((volume) =>
      holdsConvertibleData(volume, data),
    );
  // As after a first image that could not be pulled.
  const isEmpty = (data: ConvertibleData): boolean =>
    listRecords(data).length > 0 && listRecords(data).every(({ has_data, has_driver }) => !has_data && !has_driver);
  const isCovered = ({ owner, mount: { source } }: ConvertibleData): boolean =>
    policy !== undefined &&
    owner.labels[STACK_LABEL] === stack &&
    (source === '' || findUntrackedReason(owner, source) === undefined) &&
    !(isBuiltIn(policy) && resolveStackBackup(owner, view.cluster())?.excluded.includes(source));
  const data = listConvertibleData(spec, neighbors).filter((each) => !isExcluded(each) && !isEmpty(each));
  const covered = data.filter(isCovered);
  const records = [
    view.stackBackups.get(stack)?.status,
    ...covered.flatMap(listRecords).map((each) => each.backup_status),
  ];
  const [obstacle] =
    isBuiltIn(policy) && covered.length > 0 ? records.flatMap((each) => each?.skip?.message ?? []) : [];
  return { policy, covered, uncovered: data.filter((each) => !isCovered(each)), obstacle };
}

const isExcluded = ({ owner, mount }: ConvertibleData): boolean =>
  (owner.stack_backup?.excluded ?? owner.backup_opt_out?.sources ?? []).includes(mount.source);
