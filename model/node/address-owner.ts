/**
 * Recognizes that a node's address now belongs to another node: the host has joined again, was restored
 * as a new node, or has been replaced. Whatever answers at that address then says nothing about the first node.
 */
import { parseTime } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';
import { isBehindNat } from '../network/encryption.js';
import { isLoopback } from '../network/reach.js';
import { listNodeFaults } from './faults.js';

export type FindNewOwner = (node: Node) => Node | undefined;

/** Reads all nodes once, so that each lookup is cheap. */
export function indexAddressOwners(nodes: Iterable<Node>): FindNewOwner {
  const readyOwners = [...nodes].filter((node) => node.status.state === 'ready' && ownsAddress(node));
  const byAddress = Map.groupBy(readyOwners, ({ status }) => status.addr);
  return (node) =>
    isBehindNat(node)
      ? undefined
      : byAddress.get(node.status.addr)?.find((other) => other.id !== node.id && isSuperseded(node, other));
}

/** Whether the node reports that containers of an earlier node still run on its host. */
export const runsFormerContainers = (node: Node): boolean => listNodeFaults(node, 'former_swarm').length > 0;

/** Several nodes can share a loopback address, or that of a router. */
const ownsAddress = (node: Node): boolean =>
  Boolean(node.description?.data_path_addr) &&
  node.status.addr !== '' &&
  !isLoopback(node.status.addr) &&
  !isBehindNat(node);

/** For a short time, as after a restore, both nodes are stored as ready. */
const isSuperseded = (node: Node, other: Node): boolean =>
  node.status.state === 'down' || parseTime(node.created_at) < parseTime(other.created_at);
