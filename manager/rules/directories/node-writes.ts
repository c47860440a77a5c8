/**
 * Looks up the write records that nodes have reported. A write record says that a service has run on a node with a
 * writable volume or host folder.
 */
import { groupBy } from '../../../lib/group-by.js';
import { formatDirectory, isHostFolder } from '../../../model/directories/directory.js';
import type { NodeWriteRecord } from '../../../model/directories/older-data.js';
import { getHostPathState, isMissingOrEmpty } from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Cached per node object, because every placement and every write of a specification reads the records. */
const indexCache = new WeakMap<Node, WriteIndex>();

interface WriteIndex {
  byDirectory: ReadonlyMap<string, NodeWriteRecord[]>;
  byService: ReadonlyMap<string, NodeWriteRecord[]>;
  byStack: ReadonlyMap<string, NodeWriteRecord[]>;
  epochMax: number;
}

/**
 * Indexes the node's write records. A bind-mounted single file counts as expendable (not worth protecting as data),
 * since it is nearly always a configuration file that lacks `:ro`. So does an unused host folder that is missing or
 * empty.
 */
function getIndex(node: Node): WriteIndex {
  const cached = indexCache.get(node);
  if (cached) return cached;
  const writes = (node.description?.write_records ?? []).map((record): NodeWriteRecord => {
    const pathFinding = isHostFolder(record) ? getHostPathState(node, record.path) : undefined;
    const isExpendable =
      pathFinding !== undefined &&
      (pathFinding.content === 'file' || (isMissingOrEmpty(pathFinding) && !record.in_use));
    const in_use = record.in_use && node.status.state === 'ready';
    return { ...record, in_use, isExpendable, node: getNodeName(node) };
  });
  const index = {
    byDirectory: groupBy(writes, formatDirectory),
    byService: groupBy(writes, ({ service }) => service),
    byStack: groupBy(writes, ({ stack }) => stack),
    epochMax: Math.max(0, ...writes.map(({ epoch }) => epoch)),
  };
  indexCache.set(node, index);
  return index;
}

export function listNodeWrites(
  view: StoreView,
  indexName: Exclude<keyof WriteIndex, 'epochMax'>,
  keys: readonly string[],
): NodeWriteRecord[] {
  const writes: NodeWriteRecord[] = [];
  for (const node of view.nodes.values())
    for (const key of keys) writes.push(...(getIndex(node)[indexName].get(key) ?? []));
  return writes;
}

/**
 * Returns the highest epoch in any write record. The epoch is a number that rises whenever a service gets other data
 * directories, so it tells newer records from older ones.
 */
export const findHighestEpoch = (view: StoreView): number =>
  [...view.nodes.values()].reduce((highest, node) => Math.max(highest, getIndex(node).epochMax), 0);
