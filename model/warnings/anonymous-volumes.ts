/**
 * Warns, in the plan (dry run) of a deploy, about data in anonymous volumes, which a task's successor does not get.
 * Each changed service has its new `spec` and its spec `before`. The `forecast` says which tasks the deploy would
 * replace, and is absent outside a plan. A "target" is a mount path in the container. Paths that a user has labeled as
 * caches get no warning.
 */
import { SwarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { formatShortList } from '../../lib/short-list.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Mount, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { recognizeServer } from '../directories/servers.js';
import { parsePostgresMajor, getPostgresVolumePath } from '../image/postgres.js';
import { getNodeName } from '../node/name.js';
import type { ChangeForecast } from '../service/forecast.js';
import { isJob } from '../service/mode.js';
import { formatRoundedBytes } from '../usage/disks.js';
import {
  listAnonymousTargets,
  formatCacheLabelAdvice,
  isCacheVolume,
  RETENTION_DAYS_TEXT,
  normalizeMountTarget,
} from '../volume/anonymous.js';
import { findShadowedMount } from '../volume/shadows.js';
import type { ProposedChanges } from './proposal.js';

/**
 * Warns when a service gets an anonymous volume, and again only when tasks that have written to one are about to be
 * replaced. So a deploy that replaces no task queries no node.
 */
export async function listAnonymousVolumeWarnings(
  { services, forecast }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listAnonymousVolumes' | 'findImageVolumes'>,
): Promise<string[]> {
  if (!forecast) return [];
  const replacedServices = [...new Set(forecast.restarted.map(({ service_name }) => service_name))];
  // Jobs are left out: one may use a database's image only for its client program, and then has no data to keep.
  const changed = services.filter(({ spec, before }) => !isJob(spec) && (!before || mayGainVolumes(spec, before)));
  const images = [...new Set(changed.flatMap(({ spec, before }) => [spec, before ?? spec].map(getImage)))];
  const [volumesResponse, imagesResponse] = await Promise.all([
    replacedServices.length > 0
      ? ignoreSwarmError(cluster.listAnonymousVolumes({ services: replacedServices, node_ids: [] }, call))
      : undefined,
    images.length > 0 ? ignoreSwarmError(cluster.findImageVolumes({ images }, call)) : undefined,
  ]);
  const listDeclaredTargets = (spec: ServiceSpec): string[] => {
    const image = getImage(spec);
    const targets = imagesResponse?.images.find((entry) => entry.image === image)?.targets ?? guessImageVolumes(image);
    return targets.filter((target) => mayHoldData(spec, normalizeMountTarget(target)));
  };
  return services.flatMap((change) => {
    const { spec, before } = change;
    const existingVolumes = (volumesResponse?.volumes ?? []).filter(({ service }) => service === spec.name);
    const declaredTargets = changed.includes(change) ? listDeclaredTargets(spec) : [];
    // The paths at which the previous spec already had anonymous volumes. They are taken from the spec as well as from
    // the nodes, since the volumes of a node that answers too late would otherwise look new.
    const knownTargets = before ? listAnonymousTargets(before, listDeclaredTargets(before)) : [];
    return [
      ...listShadowWarnings(spec, declaredTargets, existingVolumes),
      ...listNewVolumeWarnings(spec, declaredTargets, [
        ...knownTargets,
        ...existingVolumes.map(({ target }) => normalizeMountTarget(target)),
      ]),
      ...listLeftBehindWarnings(spec, existingVolumes, forecast),
    ];
  });
}

/**
 * Whether the service is likely to keep data at `target`, a VOLUME of its image. A database's image may declare volumes
 * that this service does not use, so for a recognized database only its data paths count. Its other volumes get a
 * warning only once a task has written to them. `isGuess` means that only the environment variables suggest a database,
 * so its data paths are not trusted.
 */
function mayHoldData({ task_template: { container_spec: container } }: ServiceSpec, target: string): boolean {
  const database = recognizeServer({ ...container, words: [...container.command, ...container.args] });
  if (!database || database.isGuess) return true;
  return database.dataPaths.some((path) => `${path}/`.startsWith(`${target}/`) || target.startsWith(`${path}/`));
}

const getImage = ({ task_template }: ServiceSpec): string => task_template.container_spec.image;

const getMounts = ({ task_template }: ServiceSpec): Mount[] => task_template.container_spec.mounts;

/**
 * Whether the change may add anonymous volumes: the image is new, or a mount was removed that may have covered a VOLUME
 * of the image.
 */
const mayGainVolumes = (spec: ServiceSpec, before: ServiceSpec): boolean =>
  getImage(spec) !== getImage(before) ||
  getMounts(before).some(({ target }) => !getMounts(spec).some((mount) => mount.target === target));

/** Returns the VOLUME paths of well-known images, since at a first deploy no node has the image yet. */
function guessImageVolumes(image: string): string[] {
  const major = parsePostgresMajor(image);
  return typeof major === 'number' ? [getPostgresVolumePath(major)] : [];
}

/** Turns a failed call into undefined, since older managers do not support these calls. */
const ignoreSwarmError = <Answer>(request: Promise<Answer>): Promise<Answer | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof SwarmError) return undefined;
    throw error;
  });

/**
 * Warns about a VOLUME of the image that shadows a folder of a named volume. If running tasks write nothing there,
 * their data is elsewhere, as with PGDATA, and there is no warning.
 */
function listShadowWarnings(
  spec: ServiceSpec,
  declaredTargets: readonly string[],
  existingVolumes: readonly AnonymousVolume[],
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
    return (
      `${spec.name}: what it writes to ${path} is not in the volume ${mount.source}, since its image has a VOLUME there. ` +
      `Each task starts without that data, and backups fail. Mount ${mount.source} at ${path} instead of ${mount.target}, ` +
      `or a second named volume there. ${formatCacheLabelAdvice([path])}`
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
    `${spec.name}: each task gets a new anonymous volume at ${places.join(', ')}, so an update or a restart begins without its data. ` +
      `To keep the data, mount a named volume there. ${formatCacheLabelAdvice(targets)}`,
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
  return [...groupBy(written, ({ target }) => normalizeMountTarget(target))].flatMap(([target, volumes]) => {
    const [largest] = volumes.toSorted((a, b) => b.written_bytes - a.written_bytes);
    if (!largest) return [];
    const node = getVolumeNodeName(largest);
    const mount = getMounts(spec).find((entry) => normalizeMountTarget(entry.target) === target);
    const named = mount?.type === 'volume' ? mount.source : '';
    const copy = `"swarm volume cp ${node}:${largest.name} ${node}:${named || 'NAME'}"`;
    const bytes = volumes.reduce((sum, { written_bytes }) => sum + written_bytes, 0);
    const remedy = named
      ? `To take it along, first stop the service and run ${copy}`
      : `To take it along, first stop the service, run ${copy}, and mount that volume there. ${formatCacheLabelAdvice([target])}`;
    return (
      `${spec.name}: its new tasks start without the data${bytes > 0 ? ` (${formatRoundedBytes(bytes)})` : ''} in the anonymous volume at ${target}, ` +
      `which stays on ${formatShortList([...new Set(volumes.map(getVolumeNodeName))])} for ${RETENTION_DAYS_TEXT}. ${remedy}`
    );
  });
}
