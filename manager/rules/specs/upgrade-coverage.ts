/** Decides which of the data that an app upgrade may convert would be in the backup set before it. Pure. */
import {
  getServiceImage,
  holdsConvertibleData,
  isSameImage,
  listConvertibleData,
  listWrittenData,
  type ConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { findStoredImages } from '../../../model/dataset/images.js';
import { areOverlapping, isHostFolder } from '../../../model/directories/directory.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { findWrittenBackupPolicy, isExcludedTarget, resolveStackBackup } from '../../../model/stack/backup.js';
import { listCoveredFolders } from '../../../model/stack/folder-coverage.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { findUntrackedReason } from '../../../model/volume/policy.js';
import type { ServiceSpec, StackBackupPolicy, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export interface UpgradeCoverage {
  /** Undefined if the service has no stack, if that was removed, or if it has opted out. */
  policy: StackBackupPolicy | undefined;
  covered: ConvertibleData[];
  /** Such as volumes with a driver, and the databases of other stacks. Not what is excluded, or needs no conversion. */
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
    [...view.volumes.values()].filter((volume) => holdsConvertibleData(volume, data));
  const isTracked = ({ owner, mount: { source, directory } }: ConvertibleData): boolean =>
    isHostFolder(directory) && source !== ''
      ? listCoveredFolders(view, stack).some(({ path }) => isWithin(directory.path, path))
      : source === '' || findUntrackedReason(owner, source) === undefined;
  // As after a first image that could not be pulled.
  const isEmpty = (data: ConvertibleData): boolean =>
    listRecords(data).length > 0 && listRecords(data).every(({ has_data, has_driver }) => !has_data && !has_driver);
  // As the volume for the next major version of PostgreSQL.
  const isNew = (data: ConvertibleData): boolean =>
    data.mount.source !== '' &&
    !isHostFolder(data.mount.directory) &&
    isTracked(data) &&
    listRecords(data).length === 0 &&
    !view.services
      .byName(data.owner.name)
      ?.spec.task_template.container_spec.mounts.some(({ source }) => source === data.mount.source);
  // As on the way back from that version. The image has been the last one on that data.
  const isReturnedTo = ({ mount }: ConvertibleData): boolean =>
    (findStoredImages(view, spec.name)?.left_directories ?? []).some(
      (left) => areOverlapping(left, mount.directory) && isSameImage(left.image, getServiceImage(spec)),
    );
  const isCovered = (data: ConvertibleData): boolean =>
    policy !== undefined &&
    data.owner.labels[STACK_LABEL] === stack &&
    isTracked(data) &&
    !(isBuiltIn(policy) && resolveStackBackup(data.owner, view.cluster())?.excluded.includes(data.mount.source));
  const isWanted = (data: ConvertibleData): boolean => !isExcluded(data) && !isEmpty(data);
  const data = listConvertibleData(view, spec, neighbors).filter(isWanted);
  // Other written files, such as media or logs, raise no question where no set can have them.
  const covered = [...data, ...listWrittenData(view, spec).filter(isWanted)].filter(isCovered);
  const records = [
    view.stackBackups.get(stack)?.status,
    ...covered.flatMap(listRecords).map((each) => each.backup_status),
  ];
  const [obstacle] =
    isBuiltIn(policy) && covered.length > 0 ? records.flatMap((each) => each?.skip?.message ?? []) : [];
  const uncovered = data.filter((each) => !isCovered(each) && !isNew(each) && !isReturnedTo(each));
  return { policy, covered, uncovered, obstacle };
}

const isExcluded = ({ owner, mount }: ConvertibleData): boolean =>
  (owner.stack_backup?.excluded ?? owner.backup_opt_out?.sources ?? []).includes(mount.source) ||
  isExcludedTarget(owner, mount.target);
