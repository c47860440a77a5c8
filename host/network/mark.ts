/**
 * Connection marks (connmark) for the routing mesh. A connection may enter the cluster at a published port of one node,
 * and go to a task on another node. The task's node marks the connection with the node where it entered, so that the
 * replies return through that node.
 */
import { parseIpAddress } from '../../lib/ip.js';

/**
 * The bits of a connection's 32-bit mark that we use. The managers' allocator keeps these bits of the ingress addresses
 * unique.
 */
export const MARK_MASK = 0x00ffffff;

/**
 * Returns the mark for another node: the lower bytes of its address in the ingress network. So marks need no
 * allocation.
 */
export const computeConnmark = (ingressAddress: string): number =>
  Number((parseIpAddress(ingressAddress)?.value ?? 0n) & BigInt(MARK_MASK));

/** Returns the name of the nftables chain that sets this mark. */
export const formatMarkChainName = (mark: number): string => `from_${mark.toString(16)}`;
