/** Chooses the data path address: this host's endpoint for the traffic of overlay networks. */
import { isIP } from 'node:net';
import type { DataPathAddresses } from '../../agent/data-path.js';
import { isValidHostAddress } from '../../model/network/reach.js';
import { parseAddr } from '../../proto/rpc/address.js';
import { checkReachable, resolveInterface, type InterfaceAddress } from './interfaces.js';
import { lookUpSourceAddress } from './route.js';
import type { NodeState } from '../state/directory.js';

const FLAG = '--data-path-addr';

/** Throws INVALID_FIELD for an invalid flag. "" means that the flag is not given. */
export function checkDataPathAddr(flag: string, interfaces: readonly InterfaceAddress[]): void {
  if (flag !== '') checkReachable(resolveInterface(flag, interfaces, FLAG), FLAG, flag);
}

/**
 * Returns two addresses. `announced` is where other nodes send their traffic: `--data-path-addr`, else the advertised
 * address (Docker reference, `swarm init`), else the address from which this host reaches a manager. `local` is the
 * address that this host itself uses, which differs behind NAT. Throws INVALID_FIELD if the flag names an interface
 * that no longer exists.
 */
export async function resolveDataPath(
  { dataPathAddr, advertiseAddr, advertiseInterface, managers }: NodeState,
  interfaces: readonly InterfaceAddress[],
): Promise<DataPathAddresses> {
  const advertised = advertiseAddr === '' ? '' : parseAddr(advertiseAddr).host;
  const requested = dataPathAddr === '' ? advertised : resolveInterface(dataPathAddr, interfaces, FLAG);
  const chosen = isValidHostAddress(requested) ? requested : ''; // node.json may have any address
  const isOnThisHost = interfaces.some(({ address }) => address === chosen);
  /** Whether the flag names an interface, rather than an address. */
  const isOfInterface = dataPathAddr !== '' && isIP(dataPathAddr) === 0;
  if (isOnThisHost) return { announced: chosen, local: chosen, ...(isOfInterface && { isOfInterface }) };
  const local = await findSourceAddress(managers);
  // Whether the chosen address should appear on this host later. While a host boots, it may reach the managers before
  // the intended interface is up. `local` is then only a temporary stand-in for the chosen address. But an advertised
  // address that was never on this host (`advertiseInterface` is "") belongs to something external, such as a NAT
  // gateway, and is not waited for.
  const isChosenExpectedHere = chosen !== '' && (dataPathAddr !== '' || advertiseInterface !== '');
  return { announced: chosen === '' ? local : chosen, local, ...(isChosenExpectedHere && { isStandIn: true }) };
}

async function findSourceAddress(managers: readonly string[]): Promise<string> {
  for (const manager of managers) {
    try {
      return await lookUpSourceAddress(parseAddr(manager));
    } catch {
      continue; // no route to this manager; try the next
    }
  }
  return '';
}
