/**
 * Finds the networks that a running restore of a stack will need. A restore removes the services and creates them again,
 * so without this, nodes would remove their networks and create them again while the site is down. Instead they keep
 * them, or create them while the data is staged.
 */
import { listClusterNetworks, usesMesh } from '../../../../model/network/needs.js';
import { getFutureNodeId } from '../../../../model/volume/activity.js';
import type { StackOperation } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';

/** Only the nodes that get data are sure to get tasks. The ingress network is on every node. */
export function listRestoreNetworkIds(
  view: StoreView,
  { services, volumes }: StackOperation,
  { nodeId, ingressId }: { nodeId: string; ingressId: string | undefined },
): string[] {
  const getsData = volumes
    .flatMap(({ id }) => view.volumes.get(id) ?? [])
    .some((one) => getFutureNodeId(one) === nodeId);
  return services.flatMap(({ spec }) => [
    ...(ingressId !== undefined && usesMesh(spec) ? [ingressId] : []),
    ...(getsData ? listClusterNetworks(spec.task_template).map(({ target }) => target) : []),
  ]);
}
