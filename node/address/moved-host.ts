/**
 * A host whose address changes (DHCP, or a move to another network) stays the same node: it announces the new address.
 * These are pure functions of node.json (this node's stored settings, `NodeState`) and the host's addresses.
 *
 * An address is replaced only if it was once on an interface of this host. Otherwise it belongs to something external,
 * such as a NAT gateway, and only the user can change it. The new address must be on the same interface: while a host
 * boots, its other networks may be up before the right one.
 */
import { isIP } from 'node:net';
import { formatAddr, parseAddr } from '../../proto/rpc/address.js';
import { isLinkLocal, type InterfaceAddress } from './interfaces.js';
import type { NodeState } from '../state/directory.js';

/** Records in `state` which interface has the advertised address. If none has it, the previous value stays. */
export function withAdvertiseInterface(state: NodeState, interfaces: readonly InterfaceAddress[]): NodeState {
  const interfaceName = findInterfaceName(state.advertiseAddr, interfaces);
  return interfaceName === '' || interfaceName === state.advertiseInterface
    ? state
    : { ...state, advertiseInterface: interfaceName };
}

/** Returns the name of the interface that has the host of `addr`, host:port, or "". */
export function findInterfaceName(addr: string, interfaces: readonly InterfaceAddress[]): string {
  if (addr === '') return '';
  const { host } = parseAddr(addr);
  return interfaces.find(({ address }) => address === host)?.interface ?? '';
}

/** Whether the advertised address was once on an interface of this host and is now on none. */
export function hasHostMoved(state: NodeState, interfaces: readonly InterfaceAddress[]): boolean {
  return state.advertiseInterface !== '' && findInterfaceName(state.advertiseAddr, interfaces) === '';
}

/**
 * Returns the `state` of a host that has moved, with its interface's current address in place of the old one: as the
 * advertised address, as the listen address if that was the same, and among the managers. Returns undefined if the
 * interface does not have exactly one address of that IP version.
 */
export function computeMovedState(state: NodeState, interfaces: readonly InterfaceAddress[]): NodeState | undefined {
  const { advertiseAddr: oldAddr, advertiseInterface, listenAddr, managers } = state;
  const { host: oldHost, port } = parseAddr(oldAddr);
  const candidates = interfaces.filter(
    (entry) => entry.interface === advertiseInterface && isIP(entry.address) === isIP(oldHost) && !isLinkLocal(entry),
  );
  const [only] = candidates;
  if (!only || candidates.length > 1) return undefined;
  const host = only.address;
  const advertiseAddr = formatAddr({ host, port });
  const listen = parseAddr(listenAddr);
  return {
    ...state,
    advertiseAddr,
    listenAddr: listen.host === oldHost ? formatAddr({ host, port: listen.port }) : listenAddr,
    managers: managers.map((addr) => (addr === oldAddr ? advertiseAddr : addr)),
  };
}
