/**
 * How users and commands refer to a local volume and its copies: the volumes of that name on different nodes. Tasks use
 * the true copy. Several volume records in the cluster store may have the same volume name, so a reference may include
 * the node: NODE:VOLUME.
 */
import type { Node, Volume, VolumeCopy } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { hasBoundServices } from './copies.js';

/** Names of nodes, by id. */
export type NodeNameLookup = Pick<ReadonlyMap<string, string>, 'get'>;

export const createNodeNameLookup = ({ nodes }: { nodes: Pick<ReadonlyMap<string, Node>, 'get'> }): NodeNameLookup => ({
  get: (id) => {
    const node = nodes.get(id);
    return node && (getNodeName(node) || id);
  },
});

/** A volume on some node's engine that is listed in a record of the cluster store. */
export interface KnownCopy {
  volume: Volume;
  nodeId: string;
  /** The name in the engine. */
  name: string;
  /** `true` for the true copy. Other copies are `stale`, `split` or `copied` (made by a user). */
  state: VolumeCopy['state'] | 'true';
}

/** Returns all copies of the volume, the true copy first. */
export function listKnownCopies(volume: Volume): KnownCopy[] {
  const trueCopy = { volume, nodeId: volume.node_id, name: volume.name, state: 'true' } as const;
  const others = volume.copies.map(({ node_id, name, state }) => ({
    volume,
    nodeId: node_id,
    name: name || volume.name,
    state,
  }));
  return volume.node_id === '' ? others : [trueCopy, ...others];
}

/** Returns NODE:VOLUME, as commands take it. */
export const formatCopyRef = ({ nodeId, name }: KnownCopy, names: NodeNameLookup): string =>
  `${names.get(nodeId) ?? nodeId}:${name}`;

/**
 * Of several records with the same volume name, returns those that a user most likely means. For example, a database's
 * volume may share its name with the volumes of a global service, or with those of extra replicas. So this prefers
 * volumes that tie a service to their node (`hasBoundServices`), and then volumes with data.
 */
export function selectIntendedVolumes(sameName: readonly Volume[]): readonly Volume[] {
  if (sameName.some(hasBoundServices)) return sameName.filter(hasBoundServices);
  return sameName.some(({ has_data }) => has_data) ? sameName.filter(({ has_data }) => has_data) : sameName;
}

/** Returns the reference to the volume for use in commands. `all` must include all records with the volume's name. */
export function formatVolumeRef(volume: Volume, all: readonly Volume[], names: NodeNameLookup): string {
  const others = all.filter(({ id, name }) => id !== volume.id && name === volume.name);
  const [intended, ...more] = selectIntendedVolumes([volume, ...others]);
  if (intended === volume && more.length === 0) return volume.name;
  const node = names.get(volume.node_id);
  return node === undefined ? volume.id : `${node}:${volume.name}`;
}
