/** How people and commands name a volume and its copies. */
import type { Node, Volume, VolumeCopy } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { isFollowed } from './copies.js';

/** Names of nodes, by id. */
export type Names = Pick<ReadonlyMap<string, string>, 'get'>;

export const namesIn = ({ nodes }: { nodes: Pick<ReadonlyMap<string, Node>, 'get'> }): Names => ({
  get: (id) => {
    const node = nodes.get(id);
    return node && (nodeName(node) || id);
  },
});

/** A volume of an engine that a record knows. */
export interface KnownCopy {
  volume: Volume;
  nodeId: string;
  /** In the engine. */
  name: string;
  state: VolumeCopy['state'] | 'true';
}

/** Returns the true copy first. */
export function copiesOf(volume: Volume): KnownCopy[] {
  const own = { volume, nodeId: volume.node_id, name: volume.name, state: 'true' } as const;
  const others = volume.copies.map(({ node_id, name, state }) => ({
    volume,
    nodeId: node_id,
    name: name || volume.name,
    state,
  }));
  return volume.node_id === '' ? others : [own, ...others];
}

/** Returns NODE:VOLUME, as commands take it. */
export const copyRef = ({ nodeId, name }: KnownCopy, names: Names): string => `${names.get(nodeId) ?? nodeId}:${name}`;

/**
 * Returns those of the records of one name that a user means by it. The tasks of a global service may mount the volume
 * of a database too, and further replicas have their own. The user means the database's.
 */
export function meantOf(named: readonly Volume[]): readonly Volume[] {
  if (named.some(isFollowed)) return named.filter(isFollowed);
  return named.some(({ has_data }) => has_data) ? named.filter(({ has_data }) => has_data) : named;
}

/** Returns how a command names the volume. `all`: the records of the cluster, or those of its name. */
export function volumeRef(volume: Volume, all: readonly Volume[], names: Names): string {
  const others = all.filter(({ id, name }) => id !== volume.id && name === volume.name);
  const [meant, ...more] = meantOf([volume, ...others]);
  if (meant === volume && more.length === 0) return volume.name;
  const node = names.get(volume.node_id);
  return node === undefined ? volume.id : `${node}:${volume.name}`;
}
