/**
 * A node that has stopped sending heartbeats is "silent". Until it is marked down, it is "suspect": its state is still
 * `ready`, and its status message gives the reason. Pure.
 */
import type { Node } from '../../proto/types.js';
import { getNodeReason } from '../reasons.js';

/** A suspect node keeps its tasks and their traffic, and gets no new tasks. */
export function isSuspect({ status }: Node): boolean {
  if (status.state !== 'ready' || status.message === '') return false;
  const reason = getNodeReason(status);
  return reason === 'busy' || reason === 'unreachable';
}

/**
 * Whether most nodes have stopped sending heartbeats. The counts exclude nodes that are down. While this is true, the
 * leader marks no node as down whose host still answers on the network.
 */
export const isMajoritySilent = ({ nodes, silent }: { nodes: number; silent: number }): boolean => silent > nodes / 2;
