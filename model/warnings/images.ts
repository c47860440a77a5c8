/** Reads the images of the changed services once, for all rules. */
import { POSTGRES } from '../../lib/programs.js';
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { findServerDataPath, isDatabasePath, recognizeContainerServer } from '../directories/servers.js';
import { fetchImageSummaries, type ImageSummaries } from '../image/config.js';
import { inferPostgresSummary } from '../image/postgres.js';
import { getImageDigest } from '../image/reference.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import type { ProposedChanges } from './proposal.js';

type ServiceChange = ProposedChanges['services'][number];

const getContainer = ({ task_template }: ServiceSpec): ContainerSpec => task_template.container_spec;

/**
 * Whether the change may put the service's data into another mount. Jobs are left out: one may use a database's image
 * only for its client program, and then has no data to keep.
 */
export function mayRelocateData({ spec, before }: ServiceChange): boolean {
  const describe = (container: ContainerSpec): string =>
    JSON.stringify([
      container.image,
      container.mounts.map(({ target }) => target).sort(),
      findServerDataPath(POSTGRES.name, container),
    ]);
  return !isJob(spec) && (!before || describe(getContainer(spec)) !== describe(getContainer(before)));
}

/**
 * Returns the old and new images of the services whose data may move. Outside a plan, only databases need them. An
 * official PostgreSQL that cannot be read is inferred from its name.
 */
export async function fetchChangedImages(
  { services, forecast, findRegistryAuth }: ProposedChanges,
  access: ClusterAccess<'findImageVolumes'>,
  isPlan = forecast !== undefined,
): Promise<ImageSummaries> {
  const changed = services.filter((change) => mayRelocateData(change) && (isPlan || isDatabase(change.spec)));
  const images = changed.flatMap(({ spec, before }) => [spec, before ?? spec].map((one) => getContainer(one).image));
  const lookups = new Map<string, { image: string; registry_auth: string; services: string[] }>();
  for (const { spec } of changed.filter(isWorthLookup)) {
    const { image, pull_options } = getContainer(spec);
    const registry_auth = pull_options?.registry_auth || ((await findRegistryAuth?.(spec)) ?? '');
    lookups.set(image, { image, registry_auth, services: [...(lookups.get(image)?.services ?? []), spec.name] });
  }
  const found = await fetchImageSummaries(access, { images, lookups: [...lookups.values()] });
  return new Map(
    images.flatMap((image) => {
      const read = found.get(image);
      const summary = read?.is_exact ? read : (inferPostgresSummary(image) ?? read);
      return summary ? [[image, summary]] : [];
    }),
  );
}

const isDatabase = (spec: ServiceSpec): boolean =>
  recognizeContainerServer(getContainer(spec)) !== undefined ||
  getContainer(spec).mounts.some(({ target }) => isDatabasePath(target));

/**
 * Docker Hub counts a lookup as a pull, so the frequent releases of an application get none. An image without a digest
 * has no registry that answers, or the user has asked not to contact it.
 */
function isWorthLookup({ spec, before }: ServiceChange): boolean {
  const { image, never_pull } = getContainer(spec);
  if (never_pull || getImageDigest(image) === '') return false;
  return isDatabase(spec) || (!before && listLocalVolumes(spec.task_template).length > 0);
}
