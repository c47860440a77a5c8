/**
 * Reads the managers' records of local volumes. A record says which nodes have a copy of the volume, and which of these
 * copies the tasks use.
 */
import { listDoubtKinds, listVolumeDoubts, createDoubtView, type VolumeDoubt } from '../../../model/volume/doubts.js';
import type { Service, Volume } from '../../../proto/types.js';
import type { App } from '../../app.js';

export const VOLUME_OPERAND_HELP = 'its name, or NODE:VOLUME if several nodes have separate data under the name';

/**
 * Returns warnings that the data of these volumes is uncertain (`VolumeDoubt`), for example because it is missing, or
 * because copies on two nodes have diverged. Pass `allVolumes` if the cluster's records are already fetched.
 */
export async function fetchVolumeDoubts(
  app: App,
  volumes: readonly Volume[],
  allVolumes?: readonly Volume[],
): Promise<VolumeDoubt[]> {
  if (volumes.every((volume) => listDoubtKinds(volume).length === 0)) return [];
  const { nodes } = await app.cluster.listNodes({});
  const cluster = await app.cluster.getCluster({});
  const clusterState = createDoubtView(
    allVolumes ?? (await listVolumes(app)),
    nodes,
    await listAllServices(app),
    cluster,
  );
  return volumes.flatMap((volume) => listVolumeDoubts(volume, clusterState));
}

export async function listAllServices({ cluster }: App): Promise<Service[]> {
  return (await cluster.listServices({})).services.flatMap(({ service }) => service ?? []);
}

export const listVolumes = async ({ cluster }: App): Promise<Volume[]> => (await cluster.listVolumes({})).volumes;
