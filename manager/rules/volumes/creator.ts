/**
 * Decides which stack a volume belongs to (its "creator"), and which services may mount it. A `VolumeConsumer` is a
 * service that mounts the volume. Pure.
 */
import { isForeignVolume, hasStackPrefix } from '../../../model/access/volume-owners.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { resolveNodeIndependentVolumeName } from '../../../model/volume/names.js';
import type { Mount, Volume } from '../../../proto/types.js';
import type { VolumeConsumer } from './policy.js';

/** Returns a service's mounts of the volume. `sample` is one of its tasks. */
const listMounts = ({ sample }: VolumeConsumer, name: string): Mount[] =>
  sample.spec.container_spec.mounts.filter(
    ({ type, source }) => type === 'volume' && resolveNodeIndependentVolumeName(source, sample) === name,
  );

/**
 * Returns the stack whose stack file defines the volume, or "". That stack counts as the creator until a node reports a
 * stack label on the volume. No node ever does if Compose or a user has created the volume.
 *
 * The volume's name must begin with the stack's name. Otherwise a restricted user (role `deploy`) could become the
 * owner of a volume that is only shared with their stack.
 */
export function findCreatorStack(consumers: readonly VolumeConsumer[], name: string): string {
  const stacks = consumers.flatMap((consumer) => {
    const stack = consumer.service.spec.labels[STACK_LABEL];
    const isDefined = listMounts(consumer, name).some(
      ({ volume_options }) => volume_options?.labels[STACK_LABEL] === stack,
    );
    return isDefined && hasStackPrefix(name, stack) ? stack : [];
  });
  return stacks.sort((a, b) => b.length - a.length)[0] ?? '';
}

/**
 * Whether the service may mount the volume. A service that a restricted user has deployed (it has a `confinement`) may
 * not mount the volumes of other stacks, and nodes reject its tasks. Such a service must not reach the data through
 * backups or restore tests either, nor delete backups.
 */
export const mayMount = (consumer: VolumeConsumer, { name, creator }: Pick<Volume, 'name' | 'creator'>): boolean =>
  !listMounts(consumer, name).some(({ source }) =>
    isForeignVolume({ name, source, creator }, consumer.service.confinement, consumer.service.spec.labels),
  );
