/** Decides whether a change gives an earlier image to data that a later one may have converted. Pure. */
import {
  getServiceImage,
  isSameImage,
  isStatelessClient,
  mayConvertData,
  readConvertsData,
  sharesConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { describeEarlierImage } from '../../../model/app-upgrade/text.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import type { AppUpgrade, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { judgeImage } from '../tasks/image-verdict.js';
import { findInheritedImage, listNeighbors } from './app-upgrades.js';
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
  if (!owner) return undefined;
  const { order, dataImage, upgrade } = judgeImage(view, owner, getServiceImage(spec));
  if (order === 'fits' || order === 'later') return undefined;
  // A stack's rollback runs no migration again, and one that only has a database is written for several versions.
  const isMigration = canSkipOnRollback(listNeighbors(view, spec, proposed), spec);
  if (isMigration && (isStatelessClient(spec) || isStackRollback)) return undefined;
  return { risk: describeEarlierImage(getServiceImage(spec), dataImage), upgrade };
}

/** Returns the service whose data `spec` gets, if that has another image, which may have converted it. */
function findDataOwner(view: StoreView, spec: ServiceSpec, proposed: readonly ServiceSpec[]): ServiceSpec | undefined {
  const before = view.services.byName(spec.name)?.spec;
  if (!before)
    return findInheritedImage(view, spec, proposed) === undefined ? undefined : listPredecessors(view, spec)[0];
  if (isSameImage(getServiceImage(before), getServiceImage(spec))) return undefined;
  const neighbors = listNeighbors(view, spec, proposed);
  const declared = readConvertsData(spec) ?? readConvertsData(before);
  const keepsData = declared ?? (mayConvertData(before, neighbors) && sharesConvertibleData(before, spec, neighbors));
  return keepsData ? before : undefined;
}
