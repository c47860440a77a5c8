/** Returns the addresses of the managers that this node knows, without its own. */
import { toLocalDialAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';

export const listOtherManagers = ({ managers, advertiseAddr }: NodeState): string[] =>
  managers.filter((addr) => addr !== advertiseAddr);

/**
 * For a node that runs a manager. Its advertised address may work only from other hosts, so a local one replaces it.
 */
export function listManagersIncludingOwn({ managers, advertiseAddr, listenAddr }: NodeState): string[] {
  const localAddr = toLocalDialAddress(listenAddr);
  const addrs = managers.map((addr) => (addr === advertiseAddr ? localAddr : addr));
  return addrs.includes(localAddr) ? addrs : [...addrs, localAddr];
}
