/** Reads from the revisions of a service and of its stack which images its data has had, and in which order. Pure. */
import { parseTime } from '../../../lib/clock.js';
import { getServiceImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { findRenames } from '../../../model/directories/renames.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { compareTagVersions } from '../../../model/image/tag-version.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the last specifications of the services that a new one continues: itself before its removal, or the same
 * program on the same data under another name.
 */
export function listPredecessors(view: StoreView, spec: ServiceSpec): ServiceSpec[] {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined) return [];
  const live = [...view.services.byStack(stack)].map((service) => service.spec);
  const applied = view.stackRevisions
    .byStack(stack)
    .filter((revision) => revision.state !== 'applying' && !isRevisionHeldAtGate(revision));
  const isPredecessor = (other: ServiceSpec): boolean =>
    other.name === spec.name || findRenames([other], [spec]).length > 0;
  const latest = [...applied.map(({ services }) => services), live].findLast((specs) => specs.some(isPredecessor));
  return latest?.filter(isPredecessor) ?? [];
}

/**
 * Whether `image` is an earlier one than `other`: by the versions in their tags, or else because the service has first
 * got it before. That alone would misjudge a version that has failed once, and comes again after one in between.
 */
export function isEarlierImage(view: StoreView, spec: ServiceSpec, image: string, other: string): boolean {
  const order = compareTagVersions(image, other);
  if (order !== 0) return order < 0;
  const { admitted = [], held = [] } = Object.groupBy(
    view.stackRevisions
      .byStack(spec.labels[STACK_LABEL] ?? '')
      .flatMap((revision) =>
        revision.services
          .filter(({ name }) => name === spec.name)
          .map((each) => ({ created_at: revision.created_at, spec: each, isHeld: isRevisionHeldAtGate(revision) })),
      ),
    ({ isHeld }) => (isHeld ? 'held' : 'admitted'),
  );
  const given = [...view.serviceRevisions.byService(view.services.byName(spec.name)?.id ?? ''), ...admitted].sort(
    (a, b) => parseTime(a.created_at) - parseTime(b.created_at),
  );
  // An image that has never got past its gate is still to come.
  const images = [...given, ...held].map((version) => getServiceImage(version.spec));
  // A tag that was once deployed without a digest does not stand for its later images.
  const findFirst = (wanted: string): number =>
    images.findIndex((each) => isSameImage(each, wanted) && (getImageDigest(each) !== '' || !getImageDigest(wanted)));
  return findFirst(image) >= 0 && findFirst(image) < findFirst(other);
}
