/**
 * Finds the anonymous volumes that a change puts inside named volumes, whose backups would lack their data. A "target"
 * is a mount path in the container. Paths that a user has labeled as caches do not count.
 */
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { Mount, ServiceSpec } from '../../proto/types.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { createQuestion } from '../questions/question.js';
import { listAnonymousTargets, formatCacheAdvice, isCacheVolume, normalizeMountTarget } from '../volume/anonymous.js';
import { findShadowedMount, isWithinFolder } from '../volume/shadows.js';
import { mayRelocateData } from './images.js';
import { findMountProblem, findPostgresData } from './postgres.js';
import type { InspectedChanges } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning } from './warning.js';

export function listAnonymousVolumeRisks({ services, images }: InspectedChanges): Risk[] {
  const findImage = ({ task_template }: ServiceSpec): ImageVolumes | undefined =>
    images.get(task_template.container_spec.image);
  return services.flatMap((change) => {
    const { spec, before } = change;
    const declaredTargets = mayRelocateData(change) ? listDataTargets(spec, findImage(spec)) : [];
    // If the old image is not known, the new one stands for it, so that its volumes do not look new.
    const knownTargets = before
      ? listAnonymousTargets(before, listDataTargets(before, findImage(before) ?? findImage(spec)))
      : [];
    const addedTargets = declaredTargets.filter((target) => !knownTargets.includes(target));
    return listShadowRisks(spec, addedTargets, findImage(spec));
  });
}

/**
 * Returns the VOLUME paths of the image at which the service is likely to keep data. A database's image may declare
 * volumes that this service does not use, so for a recognized database only those count that get its data directory.
 * Its other volumes count only once a task has written to them. A misplaced mount of PostgreSQL is a finding
 * of its own, since a further volume would not help.
 */
function listDataTargets(spec: ServiceSpec, image: ImageVolumes | undefined): string[] {
  const { container_spec: container } = spec.task_template;
  if (!image || findMountProblem(container, image) !== undefined) return [];
  const targets = image.targets.map(normalizeMountTarget);
  const postgresData = findPostgresData(container, image);
  const database = recognizeContainerServer(container);
  const dataPaths = postgresData ? [postgresData] : database?.isGuess ? undefined : database?.dataPaths;
  const getsData = (target: string, path: string): boolean =>
    isWithinFolder(target, path) ||
    (isWithinFolder(path, target) &&
      !container.mounts.some((mount) => isWithinFolder(path, mount.target) && isWithinFolder(mount.target, target)));
  return targets.filter((target) => dataPaths?.some((path) => getsData(target, path)) ?? true);
}

const getMounts = ({ task_template }: ServiceSpec): Mount[] => task_template.container_spec.mounts;

/**
 * Finds a VOLUME of the image that shadows a folder of a named volume. It is known to get data only if the program is a
 * database. A moved mount loses the data if the VOLUME is only a wrong guess, so that advice needs the image itself.
 */
function listShadowRisks(spec: ServiceSpec, targets: readonly string[], image: ImageVolumes | undefined): Risk[] {
  const { container_spec: container } = spec.task_template;
  const isDatabase =
    findPostgresData(container, image) !== undefined || recognizeContainerServer(container)?.isGuess === false;
  return targets.flatMap((path) => {
    const mount = findShadowedMount(getMounts(spec), path);
    if (!mount || isCacheVolume(spec, path)) return [];
    const advice = image?.is_exact
      ? `Mount ${mount.source} at ${path} instead of ${mount.target}, or a second named volume there`
      : 'Mount a second named volume there';
    const text =
      `${spec.name}: what it writes to ${path} is not in the volume ${mount.source}, since its image has a VOLUME there. ` +
      `So the backups of ${mount.source} would lack it. ${advice}. ${formatCacheAdvice([path])}`;
    return isDatabase ? createQuestion('ANONYMOUS_DATA', [spec.name], text) : createWarning('shadowed_volume', text);
  });
}
