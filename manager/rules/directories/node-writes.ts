/**
 * Looks up the write records that nodes have reported. A write record says that a service has run on a node with a
 * writable volume or host folder.
 */
import { groupBy } from '../../../lib/group-by.js';
import { formatDirectory, isHostFolder } from '../../../model/directories/directory.js';
import type { NodeWrite } from '../../../model/directories/older-data.js';
import { findingOn, isBare } from '../../../model/host-paths/entries.js';
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Cached per node object, because every placement and every write of a specification reads the records. */
const indexes = new WeakMap<Node, WriteIndex>();

interface WriteIndex {
  byDirectory: ReadonlyMap<string, NodeWrite[]>;
  byService: ReadonlyMap<string, NodeWrite[]>;
  byStack: ReadonlyMap<string, NodeWrite[]>;
  epochMax: number;
}

/**
 * Indexes the node's write records. A bind-mounted single file counts as expendable, since it is nearly always a
 * configuration file that lacks `:ro`.
 */
function getIndex(node: Node): WriteIndex {
  const known = indexes.get(node);
  if (known) return known;
  const writes = (node.description?.write_records ?? []).map((record): NodeWrite => {
    const found = isHostFolder(record) ? findingOn(node, record.path) : undefined;
    const isExpendable = found !== undefined && (found.content === 'file' || (isBare(found) && !record.in_use));
    const in_use = record.in_use && node.status.state === 'ready';
    return { ...record, in_use, isExpendable, node: nodeName(node) };
  });
  const index = {
    byDirectory: groupBy(writes, formatDirectory),
    byService: groupBy(writes, ({ service }) => service),
    byStack: groupBy(writes, ({ stack }) => stack),
    epochMax: Math.max(0, ...writes.map(({ epoch }) => epoch)),
  };
  indexes.set(node, index);
  return index;
}

export function listNodeWrites(
  view: StoreView,
  by: Exclude<keyof WriteIndex, 'epochMax'>,
  keys: readonly string[],
): NodeWrite[] {
  const found: NodeWrite[] = [];
  for (const node of view.nodes.values()) for (const key of keys) found.push(...(getIndex(node)[by].get(key) ?? []));
  return found;
}

export const findHighestEpoch = (view: StoreView): number =>
  [...view.nodes.values()].reduce((highest, node) => Math.max(highest, getIndex(node).epochMax), 0);
