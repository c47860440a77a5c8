/**
 * Opens and closes this node's manager, while the agent and its containers keep running. It also keeps the encryption
 * keys of the manager's files, and removes a stale raft log.
 *
 * It opens the manager by itself only for a new cluster. Otherwise membership/role-reconciler.ts decides when a manager
 * runs.
 */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDiskFull } from '../../lib/disk.js';
import { hasCode, getErrorMessage, ignoreCodes } from '../../lib/errors.js';
import { isOutOfFiles } from '../../lib/system-errors.js';
import { getLayersFolder, createLevelDisk } from '../../manager/cluster/members/disk.js';
import { Manager } from '../../manager/manager.js';
import { RaftJoinClient } from '../../manager/cluster/members/join-client.js';
import type { ManagerStart, Succession } from '../../manager/options.js';
import type { StoreChange } from '../../manager/store/types.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { createTlsDialer, createTlsTransport } from '../../proto/rpc/transport.js';
import { toBindAddress } from '../address/interfaces.js';
import { listOtherManagers, listManagersIncludingOwn } from '../address/known-managers.js';
import type { DiskSpaceMonitor } from '../disk-space.js';
import type { IdentityStore } from '../identity/store.js';
import { KeyFile } from '../keys/key-file.js';
import type { LifecyclePart } from '../parts.js';
import { writeFileDurably } from '../state/copies.js';
import { toLogDamagedError } from '../state/damage.js';
import { formatSetAsideFolder, getFilesetsFolder, getRaftFolder, removeRaftLog, wipeRaft } from '../state/directory.js';
import type { NodeFile } from '../state/node-file.js';
import type { MemberDependencies } from './dependencies.js';

/** What the manager starts with: from `swarm init`, or from the node's files after a restart. */
export interface ManagerBootstrap {
  /** The initial objects of a new cluster. If set, the manager opens at the start. */
  seed?: readonly StoreChange[];
  /** The encryption keys of a manager's files, if they exist. */
  keys?: KeyFile | undefined;
}

interface ManagerHostOptions extends MemberDependencies, ManagerBootstrap {
  identity: LiveIdentity;
  identities: IdentityStore;
  /** This node's stored settings (node.json), with its addresses and those of the managers. */
  file: NodeFile;
  diskMonitor: DiskSpaceMonitor;
  /** Called when the manager cannot continue now, but may after it is closed and opened again. */
  onHalted: () => void;
  /** Called when the raft group has removed the manager. */
  onRemoved: () => void;
  /** Called with the root certificates in the manager's store. */
  onRoots: (roots: string) => void;
}

export class ManagerHost implements LifecyclePart {
  readonly #options: ManagerHostOptions;
  readonly #cancelled = new AbortController();
  #keys: KeyFile | undefined;
  #manager: Manager | undefined;
  /** The local log has lost entries that a leader, and therefore a majority, has. */
  #isLogStale = false;
  /** Set from when a worker has taken this manager's place, until the manager is closed. */
  #succession: Succession | undefined;

  constructor(options: ManagerHostOptions) {
    this.#options = options;
    this.#keys = options.keys;
  }

  /** The manager, while it is open. */
  get current(): Manager | undefined {
    return this.#manager;
  }
  get keys(): KeyFile | undefined {
    return this.#keys;
  }
  get hasLog(): boolean {
    return existsSync(getRaftFolder(this.#options.stateDir));
  }
  /** Where this host reaches the managers, its own included. */
  get addresses(): string[] {
    const { state } = this.#options.file;
    return this.#manager ? listManagersIncludingOwn(state) : state.managers;
  }

  /**
   * Opens the manager only if it is the first of a new cluster. `found` means that it founds the raft group. Any other
   * manager waits for `open`.
   */
  async start(): Promise<void> {
    const { seed } = this.#options;
    if (seed) await this.#open({ kind: 'found', seed });
  }
  /** Aborts the manager's wait to be admitted to the raft group, now and in future. */
  cancelJoin(): void {
    this.#cancelled.abort();
  }
  stop(): Promise<void> {
    return this.close();
  }

  /** The manager resumes from its log, or joins the raft group if it has none. */
  open(): Promise<void> {
    return this.#open({ kind: 'resume', via: () => this.#listOtherManagers() });
  }
  async close(): Promise<void> {
    if (this.#manager) {
      this.#options.onManager(undefined);
      await this.#manager.close();
      this.#manager = undefined;
    }
    if (this.#succession) await this.#followSuccessor(this.#succession);
  }
  /**
   * Removes the files of a closed manager, including its encryption keys. The caller must first make sure that the
   * node's private key is no longer encrypted with them.
   */
  wipe(): Promise<void> {
    this.#keys = undefined;
    return wipeRaft(this.#options.stateDir);
  }

  async #open(start: ManagerStart): Promise<void> {
    const { identity, diskMonitor } = this.#options;
    diskMonitor.assertSpace();
    try {
      if (this.#isLogStale) await this.#removeStaleLog();
      await this.#openManager(start);
    } catch (error) {
      if (isDiskFull(error)) this.#handleDiskFull();
      this.#isLogStale ||= hasCode(error, 'RAFT_LOG_OLD');
      throw toLogDamagedError(error, identity.current.nodeId, this.#listOtherManagers());
    }
    diskMonitor.clearFull();
  }

  /**
   * `sealWith` encrypts the node's private key with the manager's keys. The `filesetsFolder` holds the files that users
   * have uploaded with their stacks.
   */
  async #openManager(start: ManagerStart): Promise<void> {
    const { stateDir, identity, identities, file, engine, onRemoved, onRoots, clock, random, log } = this.#options;
    const { listenAddr, advertiseAddr } = file.state;
    this.#keys ??= await KeyFile.open(stateDir);
    await identities.sealWith(this.#keys.cipher);
    this.#manager = await Manager.open({
      disk: createLevelDisk({
        dir: getRaftFolder(stateDir),
        filesetsFolder: getFilesetsFolder(stateDir),
        cipher: this.#keys.cipher,
        clock,
        log,
      }),
      transport: createTlsTransport({ identity, listenAddr: toBindAddress(listenAddr, advertiseAddr), clock, log }),
      keys: this.#keys,
      advertiseAddr,
      clock,
      random,
      log,
      onFatal: (error) => this.#handleFatalError(error),
      onRemoved: (succession) => {
        this.#succession = succession;
        onRemoved();
      },
      onRoots,
      start,
      registry: {
        distribution: (image, login) => engine.distribution(image, login),
        getSettings: async () => ({ ...(await engine.info()), trust: this.#options.registryTrust }),
      },
      followRunner: this.#options.followRunner,
      signal: this.#cancelled.signal,
    });
    this.#options.onManager(this.#manager);
  }

  /**
   * The agent and containers survive a full disk or a lack of file descriptors. The manager does not, and is reopened.
   */
  #handleFatalError(error: unknown): void {
    const { onFatal, onHalted } = this.#options;
    if (hasCode(error, 'RAFT_LOG_OLD')) this.#isLogStale = true;
    else if (isDiskFull(error)) this.#handleDiskFull();
    else if (!isOutOfFiles(error)) return onFatal(error);
    onHalted();
  }

  /**
   * Records that the disk is full, and deletes the manager's cache of image layers. That cache may be what fills the
   * disk, and a closed manager cannot shrink it.
   */
  #handleDiskFull(): void {
    const { stateDir, diskMonitor, log } = this.#options;
    diskMonitor.markFull();
    rm(getLayersFolder(getRaftFolder(stateDir)), { recursive: true, force: true }).catch((error: unknown) =>
      log.warn({ reason: getErrorMessage(error) }, 'cannot remove the cache of layers'),
    );
  }

  /** Only after the manager is closed, since its sessions name this node as the swarm's manager. */
  async #followSuccessor({ addr, backup }: Succession): Promise<void> {
    const { stateDir, file, clock, log } = this.#options;
    const path = join(formatSetAsideFolder(stateDir, clock), 'managers.backup');
    await writeFileDurably(path, Buffer.concat(backup));
    await file.update({ managers: [addr] });
    this.#succession = undefined;
    log.warn({ successor: addr, backup: path }, 'a worker has taken the place of this manager, which becomes a worker');
  }

  async #removeStaleLog(): Promise<void> {
    const { stateDir, log } = this.#options;
    await this.#assertMajority();
    log.warn({}, 'this manager removes its old raft log, and copies the state from the leader');
    await removeRaftLog(stateDir);
    this.#isLogStale = false;
  }

  /**
   * Makes sure that the other managers have a quorum, before the local log is removed: without one, that log may be all
   * that is left of the swarm. Sends a join request as a member that still has a log (`empty: false`), and throws
   * unless a leader responds. A leader responds only after a majority without this manager has confirmed its
   * leadership.
   */
  async #assertMajority(): Promise<void> {
    const { identity, file, clock, random } = this.#options;
    const { signal } = this.#cancelled;
    const getOtherManagers = (): string[] => this.#listOtherManagers();
    const dialer = createTlsDialer(identity, clock);
    const joinClient = new RaftJoinClient({
      dialer,
      addr: file.state.advertiseAddr,
      getManagerAddrs: getOtherManagers,
      clock,
      random,
      signal,
    });
    // This refusal also proves a majority.
    await joinClient.requestJoin({ empty: false }).catch(ignoreCodes('MANAGER_EXPELLED'));
  }

  #listOtherManagers(): string[] {
    return listOtherManagers(this.#options.file.state);
  }
}
