/** Returns the addresses of the managers that this node knows, without its own. */
import { ownAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';

export const otherManagers = ({ managers, advertiseAddr }: NodeState): string[] =>
  managers.filter((addr) => addr !== advertiseAddr);

/**
 * For a node that runs a manager. Its advertised address may work only from other hosts, so a local one replaces it.
 */
export function withOwnManager({ managers, advertiseAddr, listenAddr }: NodeState): string[] {
  const own = ownAddress(listenAddr);
  const addrs = managers.map((addr) => (addr === advertiseAddr ? own : addr));
  return addrs.includes(own) ? addrs : [...addrs, own];
}
