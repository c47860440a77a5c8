/** Reads from the revisions of a service and of its stack in which order it has had its images. Pure. */
import { parseTime } from '../../lib/clock.js';
import type { Service, ServiceRevision, ServiceSpec, StackRevision } from '../../proto/types.js';
import { getImageDigest } from '../image/reference.js';
import { compareTagVersions } from '../image/tag-version.js';
import { STACK_LABEL } from '../labels.js';
import { getServiceImage, isSameImage } from './definition.js';
import { isRevisionHeldAtGate } from './state.js';

interface ImageHistoryView {
  services: { byName(name: string): Service | undefined };
  serviceRevisions: { byService(serviceId: string): readonly ServiceRevision[] };
  stackRevisions: { byStack(stack: string): readonly StackRevision[] };
}

/**
 * Whether `image` is an earlier one than `other`: by the versions in their tags, or else because the service has first
 * got it before. That alone would misjudge a version that has failed once, and comes again after one in between.
 */
export function isEarlierImage(view: ImageHistoryView, spec: ServiceSpec, image: string, other: string): boolean {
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
