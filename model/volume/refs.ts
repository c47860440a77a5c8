/** How people and commands name a volume and its copies. */
import type { Volume, VolumeCopy } from '../../proto/types.js';

/** Names of nodes, by id. */
export type Names = ReadonlyMap<string, string>;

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

/** Returns how a command names the volume. `all`: the records of the cluster. */
export function volumeRef(volume: Volume, all: readonly Volume[], names: Names): string {
  const isAlone = !all.some(
    ({ id, name, services }) => id !== volume.id && name === volume.name && services.length > 0,
  );
  const node = names.get(volume.node_id);
  if (isAlone) return volume.name;
  return node === undefined ? volume.id : `${node}:${volume.name}`;
}

/** Returns a line for each volume that is split. */
export function splitLines(volumes: readonly Volume[], all: readonly Volume[], names: Names): string[] {
  return volumes.flatMap((volume) => {
    const split = copiesOf(volume).filter(({ state }) => state === 'split');
    if (split.length === 0) return [];
    const refs = split.map((copy) => copyRef(copy, names)).join(' and ');
    const home = names.get(volume.node_id);
    const lacking = home === undefined ? 'its tasks lack' : `the copy in use on ${home} lacks`;
    return [
      `The volume ${volume.name} is split: ${refs} may have data that ${lacking}. Choose the copy to go on with: "swarm volume use ${volumeRef(volume, all, names)} NODE"`,
    ];
  });
}
