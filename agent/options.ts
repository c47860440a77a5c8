import type { Clock } from '../lib/clock.js';
import type { DiskSpace } from '../lib/disk.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { OwnListener } from '../proto/gen/swarm/v1/OwnListener.js';
import type { DataPath } from './data-path.js';
import type { Databases } from './database.js';
import type { TaskFiles } from './dependencies/folder.js';
import type { JournalStorage } from './directories/write-journal.js';
import type { Engine } from './engine/engine.js';
import type { CreateProxy } from './ingress/proxy.js';
import type { LogHost } from './kept-logs/kept-logs.js';
import type { Commands } from './network/commands.js';
import type { NetworksOptions } from './network/networks.js';
import type { AgentOwner } from './owner.js';
import type { Probes } from './ready/checker.js';
import type { FindShortcomings } from './shortcomings.js';
import type { Transport } from './transport.js';
import type { CreateTunnels } from './tunnels.js';
import type { Meter } from './usage/meter.js';

export interface AgentOptions {
  nodeId: string;
  /** Connects to managers: `grpcTransport(identity)`. */
  transport: Transport;
  /** Addresses (host:port) of the known managers. Called before each attempt. */
  managers: () => readonly string[];
  engine: Engine;
  /** Makes the readiness checks of tasks: `hostProbes(…)`. */
  probes: Probes;
  /** The agent keeps its record in `<stateDir>/agent`. */
  stateDir: string;
  /** Default: a database on the host's disk. */
  databases?: Databases;
  /** Returns where it keeps its write records: `createJournalFile(…)`. Undefined: they end with the agent. */
  journalStorage?: (engineFolder: string) => JournalStorage;
  /** Folder for the files of tasks' secrets and configs. A tmpfs is mounted there if it is not one yet. */
  tasksDir: string;
  /** Default: the files in `tasksDir`. */
  taskFiles?: TaskFiles;
  /** Path of the Docker API's socket on this host. Undefined: there is none. */
  dockerApi?: string | undefined;
  /** Where this host serves that API over the network as a manager, as "address:port". Undefined: nowhere. */
  apiAt?: string | undefined;
  /** See NodeDescription.page. */
  pageAt?: string | undefined;
  /** See NodeDescription.boot_id. */
  bootId?: string;
  /** See NodeDescription.listeners. */
  listeners?: readonly OwnListener[];
  /** What tasks may do beyond a plain container. See model/service/opt-ins.ts. */
  allowed: readonly string[];
  /** Returns what this host lacks to be a node. */
  shortcomings?: FindShortcomings | undefined;
  /** Returns the space on the disk that contains a folder. Undefined: no images are removed to free space. */
  disk?: (folder: string) => DiskSpace;
  /** Reads what the host and its containers use. Undefined: the node takes no samples. */
  meter?: Meter | undefined;
  /** Undefined: the node keeps no lines of its tasks. */
  logHost?: LogHost | undefined;
  /** Default: one that answers containers at the gateways of their networks. */
  nameServer?: NetworksOptions['nameServer'];
  /** Undefined: the node does not probe its paths to other nodes. */
  sendProbe?: NetworksOptions['sendProbe'];
  sendSyn?: NetworksOptions['sendSyn'];
  /** Runs the system's programs that configure networks. */
  commands: Commands;
  /**
   * The TCP port on which this node listens as a manager. No service can use it on this node. Undefined: the node is no
   * manager. Called repeatedly.
   */
  ownPort: () => number | undefined;
  /** Finds the address of this node's end of overlay networks. Called until there is one. */
  dataPath: () => Promise<DataPath>;
  clock: Clock;
  random: Random;
  log: Log;
  /** Creates this node's end of the managers' tunnels: `nodeTunnels(…)`. Undefined: their requests are ignored. */
  tunnels?: CreateTunnels | undefined;
  /** Creates the proxy that serves routes: a `ProxyOnDemand`. Undefined: the node serves none. */
  proxy?: CreateProxy | undefined;
  /** Learns what the managers say about this node. Undefined: the agent runs alone. */
  owner?: AgentOwner;
}
