/**
 * Finds the networks that a running restore of a stack will need. A restore removes the services and creates them again,
 * so without this, nodes would remove their networks and create them again while the site is down. Instead they keep
 * them, or create them while the data is staged.
 */
import { listClusterNetworks, usesMesh } from '../../../../model/network/needs.js';
import { getFutureNodeId } from '../../../../model/volume/activity.js';
import type { StackBackup, StackOperation } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';

/** Returns the stack's operation, if that is about to create services. */
export const findPlannedRestore = ({ operation }: StackBackup): StackOperation | undefined =>
  operation && operation.services.length > 0 && !operation.data_only && operation.phase !== 'removing'
    ? operation
    : undefined;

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
