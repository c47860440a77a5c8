/** The dependencies and callbacks of `NodeNetworkController`, which runs the overlay networks of one node. */
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import type { AttachedContainer } from '../../proto/types.js';
import type { DatabaseFactory } from '../database.js';
import type { Engine } from '../engine/engine.js';
import type { CommandRunner } from './commands.js';
import type { NameServer } from './dns/server.js';
import type { PathProbeOptions } from './paths/path-controller.js';
import type { SendSyn } from './resets/syn.js';

export interface NetworksOptions extends PathProbeOptions {
  nodeId: string;
  engine: Engine;
  commands: CommandRunner;
  /** Used to reset TCP connections. Undefined for simulated hosts, which have none. */
  sendSyn?: SendSyn | undefined;
  /** The records are stored in `<stateDir>/networks`. */
  stateDir: string;
  databases?: DatabaseFactory | undefined;
  /** Returns the IP address of this node's end of the overlay (VTEP). */
  selfAddr: () => string;
  /**
   * Returns the TCP port that this node uses itself, if any. On this node, no service gets that port: see the set
   * `own_ports` in table.ts.
   */
  ownPort?: () => number | undefined;
  /** Further ports of the daemon. No service gets their connections either. */
  listeners?: readonly OwnListener[];
  /** Called with all standalone containers in attachable networks, whenever they have changed. */
  onAttached: (containers: AttachedContainer[]) => void;
  /**
   * Called when a container has left a network, because it has exited or somebody has disconnected it. Called with
   * undefined if events were missed, so that any container may have left.
   */
  onLeft: (containerId: string | undefined) => void;
  /** Called when `wireguardKey` or `problems` have changed, or when programs of the host were installed or removed. */
  onAbility?: () => void;
  /** Called when `encryption` has changed. */
  onEncryption?: () => void;
  onHostSubnets?: () => void;
  onFaults?: () => void;
  /**
   * Called after a repair, or after a loss of rules that needs no repair. Somebody may have changed more on this host.
   */
  onRepaired?: (() => void) | undefined;
  clock: Clock;
  random: Random;
  log: Log;
  nameServer: Pick<NameServer, 'update' | 'listen' | 'close'>;
}
