/**
 * The dependencies and settings of an agent. A dependency that some agents lack is still a required key, so that none
 * is left out by mistake. "Undefined:" in its comment says what happens without it.
 */
import type { Clock } from '../lib/clock.js';
import type { DiskSpace } from '../lib/disk.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { OwnListener } from '../proto/gen/swarm/v1/OwnListener.js';
import type { DataPathAddresses } from './data-path.js';
import type { DatabaseFactory } from './database.js';
import type { TaskFileStore } from './dependencies/folder.js';
import type { JournalStorage } from './directories/write-journal.js';
import type { Engine } from './engine/engine.js';
import type { CreateProxy } from './ingress/proxy.js';
import type { LogHost } from './kept-logs/kept-logs.js';
import type { CommandRunner } from './network/commands.js';
import type { NetworksOptions } from './network/options.js';
import type { AgentOwner } from './owner.js';
import type { ContainerProbes } from './ready/checker.js';
import type { FindShortcomings } from './shortcomings.js';
import type { AgentTransport } from './transport.js';
import type { CreateTunnels } from './tunnels.js';
import type { UsageMeter } from './usage/meter.js';

export interface AgentOptions {
  nodeId: string;
  /** Connects to managers: `createGrpcTransport`. */
  transport: AgentTransport;
  /** Addresses (host:port) of the known managers. Called before each attempt. */
  managers: () => readonly string[];
  engine: Engine;
  /** Runs the readiness checks of tasks: `createHostProbes(…)`. */
  probes: ContainerProbes;
  /** The agent keeps its state in `<stateDir>/agent`. */
  stateDir: string;
  /** Opens the agent's databases. Default: LevelDB on the host's disk. */
  databases?: DatabaseFactory;
  /**
   * Returns the storage for the journal that records which services have written to which host directories:
   * `createJournalFile(…)`. `engineFolder` is the engine's data root.
   */
  journalStorage: (engineFolder: string) => JournalStorage;
  /** Folder for the files of tasks' secrets and configs. A tmpfs is mounted there unless it is already on a tmpfs. */
  tasksDir: string;
  /** Default: the files in `tasksDir`. */
  taskFiles?: TaskFileStore;
  /** Path of the socket on which swarmd serves the Docker API on this host. Undefined: there is none. */
  dockerApi?: string | undefined;
  /** Where this host serves the Docker API over the network as a manager, as "address:port". Undefined: nowhere. */
  apiAt?: string | undefined;
  /** The address at which this host serves the web UI as a manager. */
  pageAt?: string | undefined;
  /** Changes when the host reboots. */
  bootId?: string;
  /** The ports on which swarmd itself listens. */
  listeners?: readonly OwnListener[];
  /** The privileges beyond a plain container that the administrator allows tasks (`swarmd --allow`). */
  allowed: readonly string[];
  /** Returns the requirements for being a node that this host fails to meet. */
  findShortcomings: FindShortcomings | undefined;
  /** Returns the space on the disk that contains a folder. Undefined: no images are removed to free space. */
  disk: ((folder: string) => DiskSpace) | undefined;
  /** Reads the resource usage of the host and its containers. Undefined: the node takes no usage samples. */
  meter: UsageMeter | undefined;
  /** Where the node stores the logs of its tasks. Undefined: it stores none. */
  logHost: LogHost | undefined;
  /** Default: a name server that answers containers at the gateways of their networks. */
  nameServer?: NetworksOptions['nameServer'];
  /**
   * Sends a packet that tests the overlay network path to another node. Undefined: the node does not test these network
   * paths.
   */
  sendProbe: NetworksOptions['sendProbe'];
  /**
   * Sends a TCP SYN packet, with which the node resets connections to tasks that are gone. Undefined: it resets none.
   */
  sendSyn: NetworksOptions['sendSyn'];
  /** Runs the system's programs that configure networks. */
  commands: CommandRunner;
  /**
   * The TCP port on which this node listens as a manager. No service can use it on this node. Undefined: the node is no
   * manager. Called repeatedly.
   */
  ownPort: () => number | undefined;
  /**
   * Finds this node's address for overlay network traffic (Docker's "data path address"). Called until it finds an
   * address.
   */
  dataPath: () => Promise<DataPathAddresses>;
  clock: Clock;
  random: Random;
  log: Log;
  /**
   * Creates this node's end of the tunnels through which managers send it requests: `createNodeTunnelsFactory(…)`.
   * Undefined: the managers' tunnel requests are ignored.
   */
  tunnels: CreateTunnels | undefined;
  /** Creates the reverse proxy that serves HTTP routes. Undefined: the node serves no routes. */
  proxy: CreateProxy | undefined;
  /** The part of the daemon that has started the agent. It receives the managers' updates about this node. */
  owner: AgentOwner;
}
