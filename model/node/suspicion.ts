/** Nodes that are silent, but not down: docs/internals/sessions.md. Pure. */
import type { Node } from '../../proto/types.js';
import { nodeReason } from '../reasons.js';

/** A suspect node keeps its tasks and their traffic, and gets no new tasks. */
export function isSuspect({ status }: Node): boolean {
  if (status.state !== 'ready' || status.message === '') return false;
  const reason = nodeReason(status);
  return reason === 'busy' || reason === 'unreachable';
}

/** The counts leave out nodes that are down. While most are silent, none whose host answers is marked down. */
export const isMostSilent = ({ nodes, silent }: { nodes: number; silent: number }): boolean => silent > nodes / 2;
