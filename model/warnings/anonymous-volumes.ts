/** Warns in a plan of data in anonymous volumes, which no later task gets. */
import { SwarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { nodeName } from '../node/name.js';
import type { Forecast } from '../service/forecast.js';
import { isJob } from '../service/mode.js';
import { sizeText } from '../usage/disks.js';
import { anonymousTargets, howToMarkCache, isCache, KEPT_DAYS, plainTarget } from '../volume/anonymous.js';
import type { Proposal } from './proposal.js';

type Change = Proposal['services'][number];

/**
 * Says it when a service gets such a volume, and again only when tasks that have written to one are about to be
 * replaced. So a deploy that replaces no task asks no node.
 */
export async function anonymousVolumeWarnings(
  { services, forecast }: Proposal,
  { cluster, call }: ClusterAccess<'listAnonymousVolumes' | 'findImageVolumes'>,
): Promise<string[]> {
  if (!forecast) return [];
  const replaced = [...new Set(forecast.restarted.map(({ service_name }) => service_name))];
  // A job that borrows the image of a database for its client has nothing to keep.
  const withNewImage = services.filter(
    ({ spec, before }) => !isJob(spec) && imageOf(spec) !== (before ? imageOf(before) : ''),
  );
  const asked = [...new Set(withNewImage.map(({ spec }) => imageOf(spec)))];
  const [listed, found] = await Promise.all([
    replaced.length > 0
      ? orNothing(cluster.listAnonymousVolumes({ services: replaced, node_ids: [] }, call))
      : undefined,
    asked.length > 0 ? orNothing(cluster.findImageVolumes({ images: asked }, call)) : undefined,
  ]);
  const declaredFor = (change: Change): string[] | undefined =>
    withNewImage.includes(change) ? found?.images.find(({ image }) => image === imageOf(change.spec))?.targets : [];
  return services.flatMap((change) => {
    const present = (listed?.volumes ?? []).filter(({ service }) => service === change.spec.name);
    return [
      ...newVolumeWarnings(change, declaredFor(change), present),
      ...leftWarnings(change.spec, present, forecast),
    ];
  });
}

const imageOf = ({ task_template }: ServiceSpec): string => task_template.container_spec.image;

/** An older manager does not have the call. */
const orNothing = <Answer>(asked: Promise<Answer>): Promise<Answer | undefined> =>
  asked.catch((error: unknown) => {
    if (error instanceof SwarmError) return undefined;
    throw error;
  });

/** `declared`: by a new image. `present`: the volumes of the tasks that run. */
function newVolumeWarnings(
  { spec, before }: Change,
  declared: readonly string[] | undefined,
  present: readonly AnonymousVolume[],
): string[] {
  const had = [...(before ? anonymousTargets(before) : []), ...present.map(({ target }) => plainTarget(target))];
  const targets = anonymousTargets(spec, declared).filter((target) => !had.includes(target) && !isCache(spec, target));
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
    const mount = spec.task_template.container_spec.mounts.find((each) => plainTarget(each.target) === target);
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
