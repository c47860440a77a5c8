/**
 * Fetches the cluster state that the warnings about volumes need, and derives which volumes a service depends on. The
 * managers' record of a volume names the node with its true copy. A service is "bound" to the volume if its tasks must
 * run there. A volume with a driver binds no service, since every node may reach its data.
 */
import { SwarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import type { Cluster, Node, OnLoss, ServiceSpec, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { matchesConstraints, parseConstraint } from '../service/constraint.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { getEffectiveVolumePolicy } from '../stack/backup.js';
import { isBoundToVolume, resolveOnLossPolicy } from '../volume/binding.js';
import { isServiceBoundTo } from '../volume/copies.js';
import { resolveNodeIndependentVolumeName } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';

export interface VolumeWarningContext {
  cluster: Cluster;
  volumes: readonly Volume[];
  nodes: readonly Node[];
}
/** The API client (`cluster`), and the context (`call`) to pass to each of its methods. */
export type VolumeContextAccess = ClusterAccess<'getCluster' | 'listVolumes' | 'listNodes'>;

export async function fetchVolumeContext({ cluster: api, call }: VolumeContextAccess): Promise<VolumeWarningContext> {
  const cluster = await api.getCluster({}, call);
  const [{ volumes }, { nodes }] = await Promise.all([api.listVolumes({}, call), api.listNodes({ filters: {} }, call)]);
  return { cluster, volumes, nodes: await collectItems(nodes) };
}

export interface VolumeRecords {
  cluster: Cluster;
  volumes: readonly Volume[];
}

export type VolumeRecordAccess = ClusterAccess<'getCluster' | 'listVolumes'>;

export async function fetchVolumeRecords({ cluster: api, call }: VolumeRecordAccess): Promise<VolumeRecords> {
  const cluster = await api.getCluster({}, call);
  return { cluster, volumes: (await api.listVolumes({}, call)).volumes };
}

/**
 * Returns the volumes that have their data on the node, and that an existing service is bound to. A service whose tasks
 * each use their own copy is not bound.
 */
export const listBoundVolumesOnNode = (node: Node, volumes: readonly Volume[]): Volume[] =>
  volumes.filter(
    ({ node_id, services, in_use, has_data, has_driver }) =>
      node_id === node.id && services.length > 0 && in_use && has_data && !has_driver,
  );

/**
 * Whether the node of the true copy has data that no other node can access. `missing` is `gone` if the node has lost
 * the volume.
 */
export const hasLocalData = ({ has_data, has_driver, missing }: Volume): boolean =>
  has_data && !has_driver && missing !== 'gone';

/** Whether a new mount of the volume may find data, on any node or behind its driver. */
export const mayHaveBeenFilled = ({ has_data, has_driver, copies }: Volume): boolean =>
  has_data || has_driver || copies.length > 0;

/** A volume whose true copy a task of the service needs. */
export interface RequiredVolume {
  source: string;
  name: string;
  /** Undefined if the service has not used this volume name yet. */
  record: Volume | undefined;
  /** What the task does if it cannot run on the volume's node: `wait`, `restore` a backup, or start `empty`. */
  onLoss: Exclude<OnLoss, 'inherit'>;
}

/** Returns one entry for each mount source, or for each replica if the volume's name contains the slot. */
export function listRequiredVolumes(spec: ServiceSpec, { cluster, volumes }: VolumeWarningContext): RequiredVolume[] {
  const first = buildFirstSlotTask(spec);
  const slots = Array.from({ length: spec.mode.replicated?.replicas || 1 }, (_, index) => index + 1);
  const sources = listLocalVolumes(spec.task_template).filter((source) => isBoundToVolume(spec, source, first));
  const records = new Map(
    volumes.filter((volume) => isServiceBoundTo(volume, spec.name)).map((volume) => [volume.name, volume]),
  );
  return sources.flatMap((source) => {
    const names = new Set(slots.flatMap((slot) => resolveNodeIndependentVolumeName(source, { ...first, slot }) ?? []));
    return [...names].flatMap((name): RequiredVolume[] => {
      const record = records.get(name);
      if (record?.has_driver) return [];
      // The stored policy counts only if other services use the volume too. Otherwise the proposed specification is
      // about to replace that policy.
      const sharedPolicy = record?.services.some((other) => other !== spec.name) ? record.policy : undefined;
      const policy = getEffectiveVolumePolicy(spec, source) ?? sharedPolicy ?? makeVolumePolicy({});
      return [{ source, name, record, onLoss: resolveOnLossPolicy({ policy }, cluster) }];
    });
  });
}

/** Returns the nodes that meet the service's constraints. */
export function listAllowedNodes(
  { task_template: { placement } }: ServiceSpec,
  { nodes }: Pick<VolumeWarningContext, 'nodes'>,
): Node[] {
  try {
    const constraints = (placement?.constraints ?? []).map(parseConstraint);
    return nodes.filter((node) => matchesConstraints(constraints, node));
  } catch (error) {
    if (error instanceof SwarmError) return []; // the managers reject the service with the reason
    throw error;
  }
}
