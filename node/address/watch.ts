/**
 * Detects changes of this host's IP address, at the start of the daemon and periodically while it runs. DHCP can change
 * the address at any time. Until the node reports the new address, other nodes send the traffic for its tasks to the
 * old one. In the names here, a host has "moved" if its address has changed. The periodic check only notifies
 * daemon/address-restarter.ts, which acts on the change.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { probeManager } from '../../proto/rpc/probe.js';
import type { InterfaceAddress } from './interfaces.js';
import { hasHostMoved, withAdvertiseInterface, computeMovedState } from './moved-host.js';
import type { NodeState } from '../state/directory.js';

interface AddressDependencies {
  /** Returns this host's current addresses. */
  interfaces: () => readonly InterfaceAddress[];
  clock: Clock;
  log: Log;
}

/** Returns this node's stored settings (node.json), with the host's new address if it has changed. */
export function applyAddressChange(stored: NodeState, { interfaces, log }: AddressDependencies): NodeState {
  const addresses = interfaces();
  if (!hasHostMoved(stored, addresses)) return withAdvertiseInterface(stored, addresses);
  const { advertiseAddr: before, advertiseInterface } = stored;
  const state = computeMovedState(stored, addresses);
  if (!state) {
    log.warn(
      { before, interface: advertiseInterface },
      'the address of this host is gone, and its interface does not have exactly one other',
    );
    return stored;
  }
  log.warn({ before, now: state.advertiseAddr, interface: advertiseInterface }, 'this host has a new address');
  return state;
}

/**
 * Detects a clone: a machine with a copy of another node's state directory. If a manager has a new address, but a node
 * with its identity still responds at the old one, this machine is the clone. `stored` is node.json as it was read, and
 * `moved` the same with the new address. Returns `stored` with `isCopy` set for a clone, and otherwise `moved`.
 */
export async function detectClone(
  stored: NodeState,
  moved: NodeState,
  identity: Identity,
  { interfaces, clock, log }: AddressDependencies,
): Promise<NodeState> {
  if (stored.role !== 'manager' || !hasHostMoved(stored, interfaces())) return moved;
  const { advertiseAddr: addr } = stored;
  try {
    await probeManager({ addr, identity: new LiveIdentity(identity), nodeId: identity.nodeId, clock });
  } catch (error) {
    log.info({ addr, reason: getErrorMessage(error) }, 'nobody answers as this node at its old address');
    return { ...moved, isCopy: false };
  }
  log.error({}, swarmError('NODE_COPIED', { id: identity.nodeId, addr }).message);
  return { ...stored, isCopy: true };
}

const CHECK_INTERVAL: Millis = 5_000;

interface WatchOptions extends AddressDependencies {
  /** Returns the content of node.json, or undefined if this host is not in a swarm. */
  state: () => NodeState | undefined;
  /** Called when two checks in a row found the same new address: while a network starts, addresses come and go. */
  onMoved: () => void;
}

export class AddressWatcher {
  readonly #options: WatchOptions;
  #cancel: Cancel = () => undefined;
  /** The new address that the last check found. "" if there is no unique one, undefined if the host has not moved. */
  #replacementAddr: string | undefined;
  #notice = '';

  constructor(options: WatchOptions) {
    this.#options = options;
  }
  start(): void {
    this.#cancel = this.#options.clock.after(CHECK_INTERVAL, () => this.#check());
  }
  stop(): void {
    this.#cancel();
  }

  /** What the administrator must do about the address, or "". */
  get notice(): string {
    return this.#notice;
  }

  #check(): void {
    this.start();
    const { state: getState, interfaces, log, onMoved } = this.#options;
    const state = getState();
    const addresses = trySystemCall(interfaces, ({ message }) =>
      log.warn({ reason: message }, 'cannot check the addresses of this host'),
    );
    if (!addresses) return;
    const previousReplacement = this.#replacementAddr;
    const previousNotice = this.#notice;
    this.#replacementAddr = undefined;
    this.#notice = '';
    // A clone (`isCopy`) keeps the address of the original machine.
    if (!state || state.isCopy || !hasHostMoved(state, addresses)) return;
    this.#replacementAddr = computeMovedState(state, addresses)?.advertiseAddr ?? '';
    if (this.#replacementAddr !== previousReplacement) return;
    if (this.#replacementAddr !== '') return onMoved();
    const { advertiseAddr, advertiseInterface } = state;
    this.#notice = `the address of this host, ${advertiseAddr}, is gone, and ${advertiseInterface} does not have exactly one other: other nodes do not reach its tasks until it has`;
    if (previousNotice === '') log.warn({}, this.#notice);
  }
}
