/**
 * Fetches the cluster state that the warnings about volumes need, and derives which volumes a service depends on. The
 * store's record of a volume names the node with its true (authoritative) copy. A service is "bound" to the volume if
 * its tasks must run there.
 */
import { SwarmError } from '../../lib/errors.js';
import { collect } from '../../lib/listing.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import type { Cluster, Node, OnLoss, ServiceSpec, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { matches, parseConstraint } from '../service/constraint.js';
import { localVolumes } from '../service/local-volumes.js';
import { effectivePolicy } from '../stack/backup.js';
import { isBound, onLossOf, tracksVolumes } from '../volume/binding.js';
import { isUsedBy } from '../volume/copies.js';
import { lastingName } from '../volume/names.js';
import { firstTaskOf, isChosen } from '../volume/policy.js';

export interface VolumeFacts {
  cluster: Cluster;
  volumes: readonly Volume[];
  nodes: readonly Node[];
}
export type FactsAccess = ClusterAccess<'getCluster' | 'listVolumes' | 'listNodes'>;

/** Returns undefined while some managers are too old to track volumes. In that case, no task waits for its data. */
export async function volumeFacts({ cluster: api, call }: FactsAccess): Promise<VolumeFacts | undefined> {
  const cluster = await api.getCluster({}, call);
  if (!tracksVolumes(cluster)) return undefined;
  const [{ volumes }, { nodes }] = await Promise.all([api.listVolumes({}, call), api.listNodes({ filters: {} }, call)]);
  return { cluster, volumes, nodes: await collect(nodes) };
}

export interface VolumeRecords {
  cluster: Cluster;
  /** Empty while the managers are too old to track volumes. */
  volumes: readonly Volume[];
}

export type RecordAccess = ClusterAccess<'getCluster' | 'listVolumes'>;

export async function volumeRecords({ cluster: api, call }: RecordAccess): Promise<VolumeRecords> {
  const cluster = await api.getCluster({}, call);
  return { cluster, volumes: tracksVolumes(cluster) ? (await api.listVolumes({}, call)).volumes : [] };
}

/**
 * Returns the volumes with data on the node to which an existing service is bound. A service with several tasks is not
 * bound.
 */
export const boundTo = (node: Node, volumes: readonly Volume[]): Volume[] =>
  volumes.filter(
    ({ node_id, services, in_use, has_data, has_driver }) =>
      node_id === node.id && services.length > 0 && in_use && has_data && !has_driver,
  );

/** Whether the node of the true copy has data that no other node can access. */
export const hasLocalData = ({ has_data, has_driver, missing }: Volume): boolean =>
  has_data && !has_driver && missing !== 'gone';

/** A volume whose true copy a task of the service needs. */
export interface Need {
  source: string;
  name: string;
  /** Undefined if the service has not used this volume name yet. */
  record: Volume | undefined;
  onLoss: Exclude<OnLoss, 'inherit'>;
  /** Whether the volume has a policy. Otherwise the cluster's setting applies. */
  isChosen: boolean;
}

/** Returns one entry for each mount source, or for each replica if the volume's name contains the slot. */
export function needsOf(spec: ServiceSpec, { cluster, volumes }: VolumeFacts): Need[] {
  const first = firstTaskOf(spec);
  const slots = Array.from({ length: spec.mode.replicated?.replicas || 1 }, (_, at) => at + 1);
  const sources = localVolumes(spec.task_template).filter((source) => isBound(spec, source, first));
  const records = new Map(volumes.filter((one) => isUsedBy(one, spec.name)).map((one) => [one.name, one]));
  return sources.flatMap((source) => {
    const names = new Set(slots.flatMap((slot) => lastingName(source, { ...first, slot }) ?? []));
    return [...names].flatMap((name): Need[] => {
      const record = records.get(name);
      if (record?.has_driver) return [];
      // Use the record's policy only if other services share it. Otherwise this change is about to replace it.
      const joint = record?.services.some((other) => other !== spec.name) ? record.policy : undefined;
      const policy = effectivePolicy(spec, source) ?? joint ?? makeVolumePolicy({});
      return [{ source, name, record, onLoss: onLossOf({ policy }, cluster), isChosen: isChosen(policy) }];
    });
  });
}

/** Returns the nodes that meet the service's constraints. */
export function nodesFor({ task_template: { placement } }: ServiceSpec, { nodes }: Pick<VolumeFacts, 'nodes'>): Node[] {
  try {
    const constraints = (placement?.constraints ?? []).map(parseConstraint);
    return nodes.filter((node) => matches(constraints, node));
  } catch (error) {
    if (error instanceof SwarmError) return []; // the managers reject the service with the reason
    throw error;
  }
}
