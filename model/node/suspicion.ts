/**
 * Suspect nodes: nodes that have stopped sending heartbeats, but are not marked down (docs/internals/sessions.md).
 * Pure.
 */
import type { Node } from '../../proto/types.js';
import { getNodeReason } from '../reasons.js';

/** A suspect node keeps its tasks and their traffic, and gets no new tasks. */
export function isSuspect({ status }: Node): boolean {
  if (status.state !== 'ready' || status.message === '') return false;
  const reason = getNodeReason(status);
  return reason === 'busy' || reason === 'unreachable';
}

/** The counts exclude nodes that are down. While most nodes are silent, no node whose host answers is marked down. */
export const isMajoritySilent = ({ nodes, silent }: { nodes: number; silent: number }): boolean => silent > nodes / 2;
