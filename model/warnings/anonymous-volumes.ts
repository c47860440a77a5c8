/** Warns in a deploy plan about data in anonymous volumes, which a task's successor does not get. */
import { SwarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Mount, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { recognizeServer } from '../directories/servers.js';
import { postgresMajorOf, postgresVolumeOf } from '../image/postgres.js';
import { nodeName } from '../node/name.js';
import type { Forecast } from '../service/forecast.js';
import { isJob } from '../service/mode.js';
import { sizeText } from '../usage/disks.js';
import { anonymousTargets, howToMarkCache, isCache, KEPT_DAYS, plainTarget } from '../volume/anonymous.js';
import { shadowedMount } from '../volume/shadows.js';
import type { Proposal } from './proposal.js';

/**
 * Warns when a service gets an anonymous volume, and again only when tasks that have written to one are about to be
 * replaced. So a deploy that replaces no task queries no node.
 */
export async function anonymousVolumeWarnings(
  { services, forecast }: Proposal,
  { cluster, call }: ClusterAccess<'listAnonymousVolumes' | 'findImageVolumes'>,
): Promise<string[]> {
  if (!forecast) return [];
  const replaced = [...new Set(forecast.restarted.map(({ service_name }) => service_name))];
  // A job that uses a database's image only for its client has no data to keep.
  const changed = services.filter(({ spec, before }) => !isJob(spec) && (!before || mayGainVolumes(spec, before)));
  const asked = [...new Set(changed.flatMap(({ spec, before }) => [spec, before ?? spec].map(imageOf)))];
  const [listed, found] = await Promise.all([
    replaced.length > 0
      ? orNothing(cluster.listAnonymousVolumes({ services: replaced, node_ids: [] }, call))
      : undefined,
    asked.length > 0 ? orNothing(cluster.findImageVolumes({ images: asked }, call)) : undefined,
  ]);
  const listDeclared = (spec: ServiceSpec): string[] => {
    const image = imageOf(spec);
    const targets = found?.images.find((each) => each.image === image)?.targets ?? knownVolumesOf(image);
    return targets.filter((target) => mayHoldData(spec, plainTarget(target)));
  };
  return services.flatMap((change) => {
    const { spec, before } = change;
    const present = (listed?.volumes ?? []).filter(({ service }) => service === spec.name);
    const declared = changed.includes(change) ? listDeclared(spec) : [];
    // A node that answers late lists none of its volumes, which must not make them look new.
    const had = before ? anonymousTargets(before, listDeclared(before)) : [];
    return [
      ...shadowWarnings(spec, declared, present),
      ...newVolumeWarnings(spec, declared, [...had, ...present.map(({ target }) => plainTarget(target))]),
      ...leftWarnings(spec, present, forecast),
    ];
  });
}

/**
 * The image of a database may declare volumes for roles or settings that this service does not use. They count only
 * once a task has written to them.
 */
function mayHoldData({ task_template: { container_spec: container } }: ServiceSpec, target: string): boolean {
  const server = recognizeServer({ ...container, words: [...container.command, ...container.args] });
  if (!server || server.isGuess) return true;
  return server.dataPaths.some((path) => `${path}/`.startsWith(`${target}/`) || target.startsWith(`${path}/`));
}

const imageOf = ({ task_template }: ServiceSpec): string => task_template.container_spec.image;

const mountsOf = ({ task_template }: ServiceSpec): Mount[] => task_template.container_spec.mounts;

/** A removed mount may uncover a VOLUME of the image. */
const mayGainVolumes = (spec: ServiceSpec, before: ServiceSpec): boolean =>
  imageOf(spec) !== imageOf(before) ||
  mountsOf(before).some(({ target }) => !mountsOf(spec).some((mount) => mount.target === target));

/** Returns the VOLUME paths of well-known images, since at a first deploy no node has the image yet. */
function knownVolumesOf(image: string): string[] {
  const major = postgresMajorOf(image);
  return typeof major === 'number' ? [postgresVolumeOf(major)] : [];
}

/** Older managers do not support these calls. */
const orNothing = <Answer>(asked: Promise<Answer>): Promise<Answer | undefined> =>
  asked.catch((error: unknown) => {
    if (error instanceof SwarmError) return undefined;
    throw error;
  });

/**
 * Warns about a VOLUME of the image that shadows a folder of a named volume. If running tasks write nothing there,
 * their data is elsewhere, as with PGDATA, and there is no warning.
 */
function shadowWarnings(spec: ServiceSpec, declared: readonly string[], present: readonly AnonymousVolume[]): string[] {
  const had = present.map(({ target }) => plainTarget(target));
  const written = present.filter(({ is_written }) => is_written).map(({ target }) => plainTarget(target));
  const paths = new Set([...declared.map(plainTarget).filter((path) => !had.includes(path)), ...written]);
  return [...paths].flatMap((path) => {
    const mount = shadowedMount(mountsOf(spec), path);
    if (!mount || isCache(spec, path)) return [];
    return (
      `${spec.name}: what it writes to ${path} is not in the volume ${mount.source}, since its image has a VOLUME there. ` +
      `Each task starts without that data, and backups fail. Mount ${mount.source} at ${path} instead of ${mount.target}, ` +
      `or a second named volume there. ${howToMarkCache([path])}`
    );
  });
}

/**
 * `declared` are the VOLUME paths of a new image, and `knownTargets` the paths at which the service already has
 * anonymous volumes.
 */
function newVolumeWarnings(spec: ServiceSpec, declared: readonly string[], had: readonly string[]): string[] {
  const targets = anonymousTargets(spec, declared).filter(
    (target) => !had.includes(target) && !isCache(spec, target) && !shadowedMount(mountsOf(spec), target),
  );
  if (targets.length === 0) return [];
  const own = anonymousTargets(spec);
  const places = targets.map((target) => (own.includes(target) ? target : `${target} (a VOLUME of its image)`));
  return [
    `${spec.name}: each task gets a new anonymous volume at ${places.join(', ')}, so an update or a restart begins without its data. ` +
      `To keep the data, mount a named volume there. ${howToMarkCache(targets)}`,
  ];
}

function leftWarnings(spec: ServiceSpec, present: readonly AnonymousVolume[], { nodes }: Forecast): string[] {
  const written = present.filter(({ is_written, target }) => is_written && !isCache(spec, target));
  const nodeOf = ({ node_id }: AnonymousVolume): string => {
    const node = nodes.get(node_id);
    return node ? nodeName(node) : node_id;
  };
  return [...groupBy(written, ({ target }) => plainTarget(target))].flatMap(([target, volumes]) => {
    const [largest] = volumes.toSorted((a, b) => b.written_bytes - a.written_bytes);
    if (!largest) return [];
    const node = nodeOf(largest);
    const mount = mountsOf(spec).find((each) => plainTarget(each.target) === target);
    const named = mount?.type === 'volume' ? mount.source : '';
    const copy = `"swarm volume cp ${node}:${largest.name} ${node}:${named || 'NAME'}"`;
    const bytes = volumes.reduce((sum, { written_bytes }) => sum + written_bytes, 0);
    const remedy = named
      ? `To take it along, first stop the service and run ${copy}`
      : `To take it along, first stop the service, run ${copy}, and mount that volume there. ${howToMarkCache([target])}`;
    return (
      `${spec.name}: its new tasks start without the data${bytes > 0 ? ` (${sizeText(bytes)})` : ''} in the anonymous volume at ${target}, ` +
      `which stays on ${someOf([...new Set(volumes.map(nodeOf))])} for ${KEPT_DAYS}. ${remedy}`
    );
  });
}
