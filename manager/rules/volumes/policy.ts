/** Computes the policy of a volume's record from the policies of its services and their stacks. Pure. */
import { STACK_LABEL } from '../../../model/labels.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { inheritedPolicy, isCovered } from '../../../model/stack/backup.js';
import { isSharedBy } from '../../../model/volume/binding.js';
import { lastingName, writesTo, type Mounter } from '../../../model/volume/names.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import type { OnLoss, Service, ServiceSpec, VolumePolicy } from '../../../proto/types.js';

export interface VolumeUser {
  service: Service;
  /** One of the service's tasks that mounts the volume, or the task that the service would create. */
  sample: Mounter;
}

/** The safest choice first. */
const ON_LOSS: readonly OnLoss[] = ['wait', 'restore', 'empty'];

/**
 * Returns the combined policy of all services that use the volume. A job's policy has the lowest priority, since no
 * commands can run in its tasks.
 */
export function policyOf(users: readonly VolumeUser[], name: string): VolumePolicy {
  const ordered = users.toSorted((a, b) => Number(isJob(a.service.spec)) - Number(isJob(b.service.spec)));
  const asked = ordered.flatMap(({ service: { spec }, sample }) =>
    spec.volumes
      .filter(({ source }) => localVolumes(spec.task_template).includes(source) && lastingName(source, sample) === name)
      .map(({ source, on_loss, backup, standby }) => ({
        standby,
        on_loss,
        isShared: isSharedBy(spec, source),
        backup: backup && { ...backup, service: backup.service || spec.name },
      })),
  );
  const [inherited = null] = coveringSpecs(ordered, name).flatMap((spec) =>
    spec.stack_backup ? inheritedPolicy(spec.stack_backup, spec.name) : [],
  );
  return makeVolumePolicy({
    on_loss: ON_LOSS.find((choice) => asked.some(({ on_loss }) => on_loss === choice)) ?? 'inherit',
    backup: asked.find(({ backup }) => backup)?.backup ?? inherited,
    shared_by_tasks: asked.some(({ isShared }) => isShared),
    standby: asked.some(({ standby }) => standby),
  });
}

/** Returns the stacks whose backup sets include the volume. */
export const stacksOf = (users: readonly VolumeUser[], name: string): string[] =>
  [...new Set(coveringSpecs(users, name).flatMap(({ labels }) => labels[STACK_LABEL] ?? []))].sort();

/**
 * Returns the services whose stack's backups cover the volume. If any service writes to it, only writers count: a stack
 * that only reads must neither stop the writers nor restore older data over theirs.
 */
function coveringSpecs(users: readonly VolumeUser[], name: string): ServiceSpec[] {
  const writers = users.filter(({ sample }) => writesTo(sample, name));
  const covers = ({ service: { spec }, sample }: VolumeUser): boolean =>
    localVolumes(spec.task_template).some((source) => isCovered(spec, source) && lastingName(source, sample) === name);
  return (writers.length > 0 ? writers : users).filter(covers).map(({ service }) => service.spec);
}
