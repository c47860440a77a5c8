/** The dependencies and callbacks of `NodeNetworkController`, which runs the overlay networks of one node. */
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import type { AttachedContainer } from '../../proto/types.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { DatabaseFactory } from '../database.js';
import type { Engine } from '../engine/engine.js';
import type { CommandRunner } from './commands.js';
import type { NameServer } from './dns/server.js';
import type { PathCallbacks, PathProbeOptions } from './paths/path-controller.js';
import type { SendSyn } from './resets/syn.js';

export interface NetworkCallbacks extends PathCallbacks {
  /** Called with all standalone containers in attachable networks, whenever they have changed. */
  onAttached: (containers: AttachedContainer[]) => void;
  /**
   * Called when a container has left a network, because it has exited or somebody has disconnected it. Called with
   * undefined if events were missed, so that any container may have left.
   */
  onLeft: (containerId: string | undefined) => void;
  /**
   * Called when this node's ability to run overlay networks may have changed: its WireGuard key, the reasons why tasks
   * cannot start in such networks, or the programs installed on the host.
   */
  onCapabilitiesChange: () => void;
  /** Called when the status of the encryption of this node's overlay traffic has changed. */
  onEncryption: () => void;
  /** Called when the subnets that the host itself uses have changed. */
  onHostSubnets: () => void;
  /** Called when the list of network problems that this node reports to the managers has changed. */
  onFaults: () => void;
  /**
   * Called after another program has changed this node's network setup: either the setup has been repaired, or only
   * firewall rules were lost that needed no repair. That program may have changed other things on this host too.
   */
  onRepaired: () => void;
  /** Whether the listener is a task of this node, or its proxy. */
  ownsListener: (listener: PortListener) => boolean;
}

/** For a controller that no agent listens to. */
export const NO_NETWORK_CALLBACKS: NetworkCallbacks = {
  onAttached: () => undefined,
  onLeft: () => undefined,
  onCapabilitiesChange: () => undefined,
  onEncryption: () => undefined,
  onHostSubnets: () => undefined,
  onFaults: () => undefined,
  onRepaired: () => undefined,
  ownsListener: () => false,
  onPaths: () => undefined,
  onAvoidedTasksChange: () => undefined,
};

export interface NetworksOptions extends NetworkCallbacks, PathProbeOptions {
  nodeId: string;
  engine: Engine;
  commands: CommandRunner;
  /**
   * Sends a TCP SYN packet, which is used to reset connections. Undefined for the simulated hosts of tests, which have
   * no real connections.
   */
  sendSyn: SendSyn | undefined;
  /** The network configuration that the managers have sent is stored in `<stateDir>/networks`. */
  stateDir: string;
  databases?: DatabaseFactory | undefined;
  /** Returns the IP address of this node's end of the overlay (VTEP). */
  selfAddr: () => string;
  /**
   * Returns the TCP port that this node uses itself, if any. On this node, connections to that port are never forwarded
   * to a service, even if one publishes it (nftables set `own_ports`).
   */
  ownPort: () => number | undefined;
  /** Further ports on which the daemon listens. Their connections are not forwarded to a service either. */
  listeners: readonly OwnListener[];
  clock: Clock;
  random: Random;
  log: Log;
  /** The DNS server that answers the queries of this node's containers. */
  nameServer: Pick<NameServer, 'update' | 'listen' | 'close'>;
}
