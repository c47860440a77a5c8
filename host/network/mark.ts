/** Marks of connections that came in by another node's published port. */
import { parseAddress } from '../../lib/ip.js';

/** The bits of a connection's 32-bit mark that we use. The managers keep them unique (`twinsOf` in the allocator). */
export const MARK_MASK = 0x00ffffff;

/** Returns the lower bytes of the other node's ingress address. So marks need no allocation. */
export const markOf = (ingressAddress: string): number =>
  Number((parseAddress(ingressAddress)?.value ?? 0n) & BigInt(MARK_MASK));

/** The chain that sets this mark. */
export const fromChain = (mark: number): string => `from_${mark.toString(16)}`;
