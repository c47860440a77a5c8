/**
 * Warns, in the plan (dry run) of a deploy, about data in anonymous volumes, which a task's successor does not get.
 * Each changed service has its new `spec` and its spec `before`. The `forecast` says which tasks the deploy would
 * replace, and is absent outside a plan. A "target" is a mount path in the container. Paths that a user has labeled as
 * caches get no warning.
 */
import { SwarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { Mount, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { getNodeName } from '../node/name.js';
import type { ChangeForecast } from '../service/forecast.js';
import { formatRoundedBytes } from '../usage/disks.js';
import {
  listAnonymousTargets,
  formatCacheAdvice,
  isCacheVolume,
  RETENTION_DAYS_TEXT,
  normalizeMountTarget,
} from '../volume/anonymous.js';
import { findShadowedMount, isWithinFolder } from '../volume/shadows.js';
import { mayRelocateData } from './images.js';
import { describeMountProblem, findPostgresData } from './postgres.js';
import type { InspectedChanges } from './proposal.js';
import { createWarning } from './warning.js';

/**
 * Warns when a service gets an anonymous volume, and again only when tasks that have written to one are about to be
 * replaced. So a deploy that replaces no task queries no node.
 */
export async function listAnonymousVolumeWarnings(
  { services, forecast, images }: InspectedChanges,
  { cluster, call }: ClusterAccess<'listAnonymousVolumes'>,
): Promise<string[]> {
  if (!forecast) return [];
  const replacedServices = [...new Set(forecast.restarted.map(({ service_name }) => service_name))];
  const volumesResponse =
    replacedServices.length > 0
      ? await ignoreSwarmError(cluster.listAnonymousVolumes({ services: replacedServices, node_ids: [] }, call))
      : undefined;
  const findImage = ({ task_template }: ServiceSpec): ImageVolumes | undefined =>
    images.get(task_template.container_spec.image);
  return services.flatMap((change) => {
    const { spec, before } = change;
    const existingVolumes = (volumesResponse?.volumes ?? []).filter(({ service }) => service === spec.name);
    const declaredTargets = mayRelocateData(change) ? listDataTargets(spec, findImage(spec)) : [];
    // The paths at which the previous spec already had anonymous volumes. They are taken from the spec as well as from
    // the nodes, since the volumes of a node that answers too late would otherwise look new.
    const knownTargets = before ? listAnonymousTargets(before, listDataTargets(before, findImage(before))) : [];
    return [
      ...listShadowWarnings(spec, declaredTargets, existingVolumes, findImage(spec)?.is_exact ?? false),
      ...listNewVolumeWarnings(spec, declaredTargets, [
        ...knownTargets,
        ...existingVolumes.map(({ target }) => normalizeMountTarget(target)),
      ]),
      ...listLeftBehindWarnings(spec, existingVolumes, forecast),
    ];
  });
}

/**
 * Returns the VOLUME paths of the image at which the service is likely to keep data. A database's image may declare
 * volumes that this service does not use, so for a recognized database only those count that get its data directory.
 * Its other volumes get a warning only once a task has written to them. A misplaced mount of PostgreSQL has a warning
 * of its own, since a further volume would not help.
 */
function listDataTargets(spec: ServiceSpec, image: ImageVolumes | undefined): string[] {
  const { container_spec: container } = spec.task_template;
  if (!image || describeMountProblem(container, image) !== undefined) return [];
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

/** Turns a failed call into undefined, since older managers do not support it. */
const ignoreSwarmError = <Answer>(request: Promise<Answer>): Promise<Answer | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof SwarmError) return undefined;
    throw error;
  });

/**
 * Warns about a VOLUME of the image that shadows a folder of a named volume. If running tasks write nothing there,
 * their data is elsewhere, as with PGDATA, and there is no warning. A moved mount loses the data if the VOLUME is only
 * a wrong guess, so that advice needs a fact: the image itself (`isImageRead`), or a task's writes.
 */
function listShadowWarnings(
  spec: ServiceSpec,
  declaredTargets: readonly string[],
  existingVolumes: readonly AnonymousVolume[],
  isImageRead: boolean,
): string[] {
  const knownTargets = existingVolumes.map(({ target }) => normalizeMountTarget(target));
  const written = existingVolumes
    .filter(({ is_written }) => is_written)
    .map(({ target }) => normalizeMountTarget(target));
  const paths = new Set([
    ...declaredTargets.map(normalizeMountTarget).filter((path) => !knownTargets.includes(path)),
    ...written,
  ]);
  return [...paths].flatMap((path) => {
    const mount = findShadowedMount(getMounts(spec), path);
    if (!mount || isCacheVolume(spec, path)) return [];
    const advice =
      isImageRead || written.includes(path)
        ? `Mount ${mount.source} at ${path} instead of ${mount.target}, or a second named volume there`
        : 'Mount a second named volume there';
    return createWarning(
      'shadowed_volume',
      `${spec.name}: what it writes to ${path} is not in the volume ${mount.source}, since its image has a VOLUME there. ` +
        `Each task starts without that data, and backups fail. ${advice}. ${formatCacheAdvice([path])}`,
    );
  });
}

/**
 * `declaredTargets` are the VOLUME paths of a new image, and `knownTargets` the paths at which the service already has
 * anonymous volumes.
 */
function listNewVolumeWarnings(
  spec: ServiceSpec,
  declaredTargets: readonly string[],
  knownTargets: readonly string[],
): string[] {
  const targets = listAnonymousTargets(spec, declaredTargets).filter(
    (target) =>
      !knownTargets.includes(target) && !isCacheVolume(spec, target) && !findShadowedMount(getMounts(spec), target),
  );
  if (targets.length === 0) return [];
  const explicit = listAnonymousTargets(spec);
  const places = targets.map((target) => (explicit.includes(target) ? target : `${target} (a VOLUME of its image)`));
  return [
    createWarning(
      'new_anonymous_volume',
      `${spec.name}: each task gets a new anonymous volume at ${places.join(', ')}, so an update or a restart begins without its data. ` +
        `To keep the data, mount a named volume there. ${formatCacheAdvice(targets)}`,
    ),
  ];
}

/** Warns about the data that tasks have written to anonymous volumes, and that their replacements will not get. */
function listLeftBehindWarnings(
  spec: ServiceSpec,
  existingVolumes: readonly AnonymousVolume[],
  { nodes }: ChangeForecast,
): string[] {
  const written = existingVolumes.filter(({ is_written, target }) => is_written && !isCacheVolume(spec, target));
  const getVolumeNodeName = ({ node_id }: AnonymousVolume): string => {
    const node = nodes.get(node_id);
    return node ? getNodeName(node) : node_id;
  };
  return [...Map.groupBy(written, ({ target }) => normalizeMountTarget(target))].flatMap(([target, volumes]) => {
    const [largest] = volumes.toSorted((a, b) => b.written_bytes - a.written_bytes);
    if (!largest) return [];
    const node = getVolumeNodeName(largest);
    const mount = getMounts(spec).find((entry) => normalizeMountTarget(entry.target) === target);
    const named = mount?.type === 'volume' ? mount.source : '';
    const copy = `"swarm volume cp ${node}:${largest.name} ${node}:${named || 'NAME'}"`;
    const bytes = volumes.reduce((sum, { written_bytes }) => sum + written_bytes, 0);
    const remedy = named
      ? `To take it along, first stop the service and run ${copy}`
      : `To take it along, first stop the service, run ${copy}, and mount that volume there. ${formatCacheAdvice([target])}`;
    return (
      `${spec.name}: its new tasks start without the data${bytes > 0 ? ` (${formatRoundedBytes(bytes)})` : ''} in the anonymous volume at ${target}, ` +
      `which stays on ${formatShortList([...new Set(volumes.map(getVolumeNodeName))])} for ${RETENTION_DAYS_TEXT}. ${remedy}`
    );
  });
}
