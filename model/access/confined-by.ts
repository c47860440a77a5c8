/**
 * Decides whether a service stays confined when an administrator or the leader changes it. It still has the holder's
 * program and mounts then, so only what the administrator adds is allowed.
 */
import type { Confinement, Service, ServiceRevision, ServiceSpec } from '../../proto/types.js';
import { isSameVersion } from '../revision/version.js';
import { forbiddenIn } from './confinement.js';

/** `restorable`: the service's history, if the change is a rollback. */
export function confinementAfter(
  stored: Service | undefined,
  next: ServiceSpec,
  restorable: readonly ServiceRevision[],
): Confinement | null {
  if (!stored) return null;
  const { spec, confinement } = stored;
  const former = restorable.findLast((revision) => isSameVersion(revision.spec, next))?.confinement;
  if (former) return confinement ?? former;
  if (!confinement || added(forbiddenIn(spec), forbiddenIn(next)).length > 0) return null;
  const volumes = new Set([...confinement.volumes, ...added(volumesOf(spec), volumesOf(next))]);
  return { ...confinement, volumes: [...volumes] };
}

const added = (before: readonly string[], after: readonly string[]): string[] =>
  after.filter((each) => !before.includes(each));

const volumesOf = ({ task_template }: ServiceSpec): string[] =>
  task_template.container_spec.mounts.flatMap(({ type, source }) => (type === 'volume' && source ? source : []));
