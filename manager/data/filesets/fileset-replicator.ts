/**
 * Replicates filesets between managers, outside raft. This manager fetches the filesets that the cluster store refers
 * to, serves them to nodes, and removes all others from its disk.
 *
 * Watches: services and revisions. Never: sets a timer while no service has project files.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { listFilesetRefs } from '../../../model/project/mounts.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { FilesetsHandlers } from '../../../proto/gen/swarm/v1/Filesets.js';
import type { ReadFilesetRequest } from '../../../proto/gen/swarm/v1/ReadFilesetRequest.js';
import { Filesets as FilesetService } from '../../../proto/load.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import { unary } from '../../../proto/rpc/client.js';
import { downloadFileset } from '../../../proto/rpc/fileset-download.js';
import { unary as unaryHandler } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { listPeerAddrs } from '../../cluster/members/addresses.js';
import type { Commit, Store } from '../../store/types.js';
import { FilesetStore, getFilesetKey } from './fileset-store.js';
import { mayReadFileset, listNeededFilesets } from './needed.js';

interface FilesetReplicatorOptions {
  folder: string;
  store: Pick<Store, 'view' | 'watch'>;
  dialer: Pick<ManagerDialer, 'connect' | 'identity'>;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
  clock: Clock;
  log: Log;
}

/** The delay before a reconciliation, since a deploy changes several services in a row. */
const DEBOUNCE_MS: Millis = 500;
/** Stands in for the reference that a request has left out. It matches no fileset. */
export const NO_FILESET: FilesetRef = { stack: '', digest: '' };

export class FilesetReplicator {
  readonly disk: FilesetStore;
  readonly #options: FilesetReplicatorOptions;
  readonly #stopping = new AbortController();
  readonly #downloads = new Map<string, Promise<void>>();
  #unwatch: Cancel = () => undefined;
  #timer: { at: Millis; cancel: Cancel } | undefined;

  constructor(options: FilesetReplicatorOptions) {
    this.#options = options;
    this.disk = new FilesetStore(options.folder, options.clock);
  }

  start(): void {
    const { store } = this.#options;
    const hasWork = (): boolean => !this.disk.isEmpty || listNeededFilesets(store.view).length > 0;
    this.#unwatch = store.watch((commit) => {
      if (commit.reset ? hasWork() : referencesFilesets(commit)) this.scheduleReconcile(DEBOUNCE_MS);
    });
    if (hasWork()) this.scheduleReconcile(DEBOUNCE_MS);
  }
  async stop(): Promise<void> {
    this.#stopping.abort(swarmError('CANCELLED', { why: 'the manager stops' }));
    this.#unwatch();
    this.#timer?.cancel();
    await Promise.allSettled(this.#downloads.values());
  }

  get handlers(): FilesetsHandlers {
    return {
      Read: unaryHandler(async (request, { caller }) => {
        await this.#authorizeRead(request, caller);
        return this.disk.read(request.fileset ?? NO_FILESET, request.offset).catch((error: unknown) => {
          this.scheduleReconcile(limits.fileset_retry_ms); // the local copy may have been removed as damaged
          throw error;
        });
      }),
      Replicate: unaryHandler((fileset) => this.fetch(fileset).then(() => ({}))),
    };
  }

  /** Fetches the fileset from another manager, unless this one has it. Throws the errors of `downloadFileset`. */
  fetch(fileset: FilesetRef): Promise<void> {
    if (this.disk.has(fileset)) return Promise.resolve();
    const key = getFilesetKey(fileset);
    const save = (packed: AsyncIterable<Buffer>): Promise<void> => this.disk.save(fileset, packed);
    const download = { fileset, from: this.#listPeerAddresses(), save, signal: this.#stopping.signal };
    const running =
      this.#downloads.get(key) ??
      downloadFileset(this.#options.dialer, download).finally(() => {
        this.#downloads.delete(key);
        this.scheduleReconcile(limits.fileset_keep_ms);
      });
    this.#downloads.set(key, running);
    return running;
  }

  /**
   * Resolves when a majority of the managers has these filesets, which this manager must have. Throws
   * FILESET_NOT_REPLICATED.
   */
  replicate(filesets: readonly FilesetRef[]): Promise<void> {
    const peers = filesets.length > 0 ? this.#listPeerAddresses() : [];
    const peersNeeded = Math.floor((peers.length + 1) / 2);
    let [copies, failures] = [0, 0];
    return new Promise((resolve, reject) => {
      if (peersNeeded === 0) resolve();
      for (const addr of peers) {
        this.#replicateTo(addr, filesets).then(
          () => ++copies >= peersNeeded && resolve(),
          (error: unknown) =>
            ++failures > peers.length - peersNeeded &&
            reject(swarmError('FILESET_NOT_REPLICATED', { detail: `${addr}: ${getErrorMessage(error)}` })),
        );
      }
    });
  }
  async #replicateTo(addr: string, filesets: readonly FilesetRef[]): Promise<void> {
    const client = this.#options.dialer.connect(FilesetService, addr);
    const callOptions = { timeoutMs: limits.fileset_replicate_ms, signal: this.#stopping.signal };
    try {
      for (const fileset of filesets) await unary(client, 'Replicate', fileset, callOptions);
    } finally {
      client.close();
    }
  }

  /** Schedules a reconciliation after `delay`, unless an earlier one is scheduled already. */
  scheduleReconcile(delay: Millis): void {
    const { clock, log } = this.#options;
    const at = clock.monotonic() + delay;
    if (this.#stopping.signal.aborted || (this.#timer && this.#timer.at <= at)) return;
    this.#timer?.cancel();
    const cancel = clock.after(delay, () => {
      this.#timer = undefined;
      this.#reconcile().catch((error: unknown) => {
        log.warn({ reason: getErrorMessage(error) }, 'cannot clean the folder of project files');
        this.scheduleReconcile(limits.fileset_retry_ms);
      });
    });
    this.#timer = { at, cancel };
  }
  async #reconcile(): Promise<void> {
    const { store, log } = this.#options;
    const missing = listNeededFilesets(store.view).filter((fileset) => !this.disk.has(fileset));
    await this.disk.sweep();
    for (const fileset of missing) {
      await this.fetch(fileset).catch((error: unknown) => {
        const isLost = hasCode(error, 'FILESET_MISSING');
        log[isLost ? 'debug' : 'info']({ ...fileset, reason: getErrorMessage(error) }, 'cannot fetch project files');
        this.scheduleReconcile(isLost ? limits.fileset_keep_ms : limits.fileset_retry_ms);
      });
    }
    if (!this.disk.isEmpty) this.scheduleReconcile(limits.fileset_keep_ms);
  }

  /** Throws unless the caller is a manager, or a node that needs the fileset. */
  async #authorizeRead({ fileset }: ReadFilesetRequest, caller: Caller): Promise<void> {
    const { store, barrier } = this.#options;
    if (caller.kind === 'node' && caller.role === 'manager') return;
    const isAllowed = (): boolean =>
      caller.kind === 'node' && mayReadFileset(store.view, caller.nodeId, fileset ?? NO_FILESET);
    if (!isAllowed()) await barrier(); // this manager's store may not have the task yet
    if (!isAllowed())
      throw swarmError('METHOD_REFUSED', { method: 'Filesets.Read', detail: "is for a node's own tasks" });
  }
  #listPeerAddresses(): string[] {
    const { store, dialer } = this.#options;
    return listPeerAddrs(store.view, dialer.identity.current.nodeId);
  }
}

function referencesFilesets({ events }: Commit): boolean {
  const hasFilesets = ({ labels, task_template }: ServiceSpec): boolean =>
    listFilesetRefs(labels, task_template).length > 0;
  return events.some((event) => {
    if (event.kind === 'stack_revision') return event.action === 'create' && event.object.services.some(hasFilesets);
    if (event.kind !== 'service' || !hasFilesets(event.object.spec)) return false;
    return event.action !== 'update' || event.old.spec_version.index !== event.object.spec_version.index;
  });
}
