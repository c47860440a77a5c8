/** Returns the addresses of the managers that this node knows, without its own. */
import { toLocalDialAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';

export const listOtherManagers = ({ managers, advertiseAddr }: NodeState): string[] =>
  managers.filter((addr) => addr !== advertiseAddr);

/**
 * Returns the addresses of all known managers, for a node that is a manager itself. Its own advertised address may work
 * only from other hosts, so a local address replaces it.
 */
export function listManagersIncludingOwn({ managers, advertiseAddr, listenAddr }: NodeState): string[] {
  const localAddr = toLocalDialAddress(listenAddr);
  const addrs = managers.map((addr) => (addr === advertiseAddr ? localAddr : addr));
  return addrs.includes(localAddr) ? addrs : [...addrs, localAddr];
}
