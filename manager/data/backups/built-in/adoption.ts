/**
 * Gives a repository to the node on which its folder has turned up: a host has joined again under a new id, or a disk
 * was mounted late. Pure.
 */
import type { Millis } from '../../../../lib/clock.js';
import { getNodeName } from '../../../../model/node/name.js';
import type { HeldRepository, Node } from '../../../../proto/types.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { buildRecordWrites, listCurrentHolders, NO_SUBJECT, toRetired } from './records.js';

/** A holder that is only down may return with the folder, so a clone of its disk under another name does not count. */
export function mayAdopt(view: StoreView, node: Node, { node_id }: HeldRepository): boolean {
  const holder = view.nodes.get(node_id);
  if (!holder) return true;
  if (holder.id === node.id || holder.status.state !== 'down') return false;
  const getHostName = (each: Node): string => each.description?.hostname ?? getNodeName(each);
  return holder.status.has_left || getHostName(holder) === getHostName(node);
}

/** A subject has one current repository on a node, so one that joins it there is retired. */
export function planAdoption(view: StoreView, nodeId: string, id: string, now: Millis): StoreChange[] {
  const [node, record] = [view.nodes.get(nodeId), view.heldRepositories.get(id)];
  if (!node || !record || !mayAdopt(view, node, record)) return [];
  const adopted = { ...record, node_id: nodeId };
  const hasRival = record.volume_id !== NO_SUBJECT && listCurrentHolders(view, record.volume_id).includes(nodeId);
  return buildRecordWrites(view, record, hasRival ? toRetired(adopted, now) : adopted);
}
