/** Decides whether a change gives an earlier image to a store that a later one has opened. Pure. */
import {
  getServiceImage,
  isSameImage,
  isStatelessClient,
  mayConvertData,
  readConvertsData,
} from '../../../model/app-upgrade/definition.js';
import { hasStore, listStores, sharesStore } from '../../../model/app-upgrade/stores.js';
import { describeEarlierImage } from '../../../model/app-upgrade/text.js';
import { findStoredImages, isEarlierImage } from '../../../model/dataset/images.js';
import { areOverlapping } from '../../../model/directories/directory.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import type { AppUpgrade, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listAppDirectories, listNeighbors, mayHaveFiles } from '../tasks/app-data.js';
import { judgeImage } from '../tasks/image-verdict.js';
import { findInheritedImage } from './app-upgrades.js';
import { listPredecessors } from './predecessors.js';

export interface LaterVersion {
  /** A clause that names both images. */
  risk: string;
  /** The upgrade that has brought the later image. Null if the service began with it, or has been removed. */
  upgrade: AppUpgrade | null;
}

/** Returns the later version that has had the data of `spec`, if any. `proposed` are all services of the change. */
export function findLaterVersion(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
  isStackRollback: boolean,
): LaterVersion | undefined {
  const owner = findDataOwner(view, spec, proposed);
  const verdict = owner && judgeImage(view, owner, getServiceImage(spec));
  const { dataImage, upgrade } =
    verdict?.order === 'earlier' || verdict?.order === 'unknown'
      ? verdict
      : { dataImage: findLaterImageOfLeftData(view, spec, proposed), upgrade: null };
  if (dataImage === undefined) return undefined;
  // A stack's rollback runs no migration again, and one that only has a database is written for several versions.
  const isMigration = canSkipOnRollback(listNeighbors(view, spec, proposed), spec);
  if (isMigration && (isStatelessClient(view, spec) || isStackRollback)) return undefined;
  return { risk: describeEarlierImage(getServiceImage(spec), dataImage), upgrade };
}

/** Returns a later image that has opened a store to which the service returns. */
function findLaterImageOfLeftData(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
): string | undefined {
  const before = view.services.byName(spec.name)?.spec;
  const image = getServiceImage(spec);
  const later = (before ? [before] : listPredecessors(view, spec))
    .flatMap(({ name }) => findStoredImages(view, name) ?? [])
    .flatMap(({ images, left_directories }) =>
      left_directories.filter((left) => isEarlierImage(images, image, left.image)),
    );
  if (later.length === 0) return undefined;
  const neighbors = listNeighbors(view, spec, proposed);
  if (!mayConvertData(view, spec, neighbors)) return undefined;
  const accepted = before && isSameImage(getServiceImage(before), image) ? listAppDirectories(view, before) : [];
  const entered = listStores(view, spec, neighbors)
    .filter((data) => mayHaveFiles(view, data))
    .map(({ mount }) => mount.directory)
    .filter((directory) => !accepted.some((each) => areOverlapping(each, directory)));
  return later.find((left) => entered.some((directory) => areOverlapping(left, directory)))?.image;
}

/** Returns the service whose stores `spec` gets, if that has another image, which may have converted it. */
function findDataOwner(view: StoreView, spec: ServiceSpec, proposed: readonly ServiceSpec[]): ServiceSpec | undefined {
  const before = view.services.byName(spec.name)?.spec;
  if (!before) {
    const inheritsStore = findInheritedImage(view, spec, proposed) !== undefined && hasStore(view, spec);
    return inheritsStore ? listPredecessors(view, spec)[0] : undefined;
  }
  if (isSameImage(getServiceImage(before), getServiceImage(spec))) return undefined;
  const neighbors = listNeighbors(view, spec, proposed);
  const declared = readConvertsData(spec) ?? readConvertsData(before);
  const keepsData = declared ?? (mayConvertData(view, before, neighbors) && sharesStore(view, before, spec, neighbors));
  return keepsData ? before : undefined;
}
