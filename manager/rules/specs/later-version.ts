/** Decides whether a user's change gives an earlier image to data that a later one may have converted. Pure. */
import {
  getServiceImage,
  includesImage,
  isSameImage,
  mayConvertData,
  readConvertsData,
  sharesConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { isEarlierImage } from '../../../model/app-upgrade/image-order.js';
import { keepsStableVersion } from '../../../model/service/canary.js';
import type { AppUpgrade, Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { hasTaskStarted, listConcurrentImages } from '../tasks/upgrade-start.js';
import { findInheritedImage, findVersionOnData, listNeighbors } from './app-upgrades.js';
import { listPredecessors } from './predecessors.js';

export interface LaterVersion {
  image: string;
  /** The upgrade that has brought the image. Null if the service began with it, or has been removed. */
  upgrade: AppUpgrade | null;
}

/** Returns the later version that has had the data of `spec`, if any. `proposed` are all services of the change. */
export function findLaterVersion(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
): LaterVersion | undefined {
  const stored = view.services.byName(spec.name);
  if (stored) return findLaterStoredVersion(view, stored, spec, proposed);
  const inherited = findInheritedImage(view, spec, proposed);
  const [former] = listPredecessors(view, spec);
  if (inherited === undefined || !former) return undefined;
  const live = view.services.byName(former.name);
  const { image, upgrade } = live ? findVersionOnData(view, live) : { image: inherited, upgrade: null };
  return isEarlierImage(view, former, getServiceImage(spec), image) ? { image, upgrade } : undefined;
}

function findLaterStoredVersion(
  view: StoreView,
  stored: Service,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
): LaterVersion | undefined {
  const wanted = getServiceImage(spec);
  if (isSameImage(getServiceImage(stored.spec), wanted)) return undefined;
  const { image, upgrade: last } = findVersionOnData(view, stored);
  const upgrade = last && isSameImage(last.image, image) ? last : null;
  if (isSameImage(image, wanted) || !(upgrade?.has_started || hasImageStarted(view, stored, image))) return undefined;
  const isFormer = upgrade !== null && isSameImage(upgrade.former_image, wanted);
  const concurrent = [...(upgrade?.concurrent_images ?? []), ...listConcurrentImages(view, stored)];
  // The end of canaries starts nothing: the old version has kept its slots.
  if (includesImage(concurrent, wanted) || (isFormer && keepsStableVersion(stored))) return undefined;
  // The record knows the former image also after it has left the history.
  const isEarlier = isFormer ? !isEarlierImage(view, spec, image, wanted) : isEarlierImage(view, spec, wanted, image);
  const neighbors = listNeighbors(view, spec, proposed);
  return isEarlier && keepsConvertibleData(stored.spec, spec, neighbors) ? { image, upgrade } : undefined;
}

const hasImageStarted = (view: StoreView, { id }: Service, image: string): boolean =>
  view.serviceRevisions
    .byService(id)
    .some(({ outcome, spec }) => outcome === 'well' && isSameImage(getServiceImage(spec), image)) ||
  [...view.tasks.byService(id)].some(
    (task) => isSameImage(task.spec.container_spec.image, image) && hasTaskStarted(task, view),
  );

function keepsConvertibleData(before: ServiceSpec, after: ServiceSpec, neighbors: readonly ServiceSpec[]): boolean {
  const declared = readConvertsData(after) ?? readConvertsData(before);
  return declared ?? (mayConvertData(before, neighbors) && sharesConvertibleData(before, after, neighbors));
}
