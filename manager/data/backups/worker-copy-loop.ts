/**
 * The leader's loop that keeps the sealed backup of a swarm's only manager on the workers.
 *
 * - Owns: `worker_copy_failures` of the cluster.
 * - Watches: everything.
 * - Never: sends a worker the key, or anything unsealed; sets a timer in a swarm without worker copies.
 */
import { MINUTE, SECOND, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { countPiecesBytes, type BufferList } from '../../../lib/pieces.js';
import { listWorkersWithCopy, STATE_FILE } from '../../../model/node/worker-copies.js';
import { isAtLeast, isTerminal } from '../../../model/task/state.js';
import type { Cluster, Node, Task } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { FilesetStore } from '../filesets/fileset-store.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { OBJECT_KINDS } from '../../store/kinds.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { mapCopiedFilesets, sealFileset } from './copied-filesets.js';

interface WorkerCopyOptions extends LoopOptions {
  callNode: CallNode;
  filesets: Pick<FilesetStore, 'openPacked'>;
  /** Returns the present state as a sealed backup file. */
  createCopy: () => Promise<BufferList>;
}

/** A deploy or a backup takes several commits. */
const CHANGE_DELAY: Millis = SECOND;
/** Tasks and nodes report all day, and tell a restored manager the same again. */
const REPORT_DELAY: Millis = MINUTE;
const RETRY_DELAY: Millis = 5 * SECOND;
/** A worker that is just connecting fails a call or two. */
const TOLERATED_FAILURES = 3;
const ROUND = 'round';

export class WorkerCopyLoop extends KeyedLoop<WorkerCopyOptions> {
  readonly name = 'worker-copies';
  /** By node id: the failed attempts in a row. */
  readonly #failures = new Map<string, { count: number; message: string }>();
  /** By node id: the names of the files for which its copy is complete. */
  readonly #sentNames = new Map<string, string>();
  #pausedUntil: Millis = 0;
  /** Spares each write a look at all nodes. */
  #hasWorkers = false;

  protected async reconcile(): Promise<void> {
    const { store, clock, createCopy } = this.options;
    const cluster = store.view.cluster();
    const workers = listWorkersWithCopy(store.view).filter(({ status }) => status.state === 'ready');
    if (!cluster || workers.length === 0) return;
    if (clock.monotonic() < this.#pausedUntil) return this.enqueueAfter(ROUND, this.#pausedUntil - clock.monotonic());
    const state = await createCopy();
    const bytes = countPiecesBytes(state) * workers.length;
    this.#pausedUntil = clock.monotonic() + (bytes / limits.worker_copy_bytes_per_second) * SECOND;
    // A slow worker delays no other.
    for (const { id } of workers)
      if (this.jobs.has(id)) this.enqueueAfter(ROUND, RETRY_DELAY);
      else this.jobs.start(id, (signal) => this.#update(cluster, id, state, signal));
  }

  async #update(cluster: Cluster, nodeId: string, state: BufferList, signal: AbortSignal): Promise<void> {
    try {
      await this.#send(cluster, nodeId, state, signal);
      this.#failures.delete(nodeId);
    } catch (error) {
      if (signal.aborted || !(error instanceof SwarmError)) throw error;
      const count = (this.#failures.get(nodeId)?.count ?? 0) + 1;
      this.#failures.set(nodeId, { count, message: getErrorMessage(error) });
      this.enqueueAfter(ROUND, count > TOLERATED_FAILURES ? REPORT_DELAY : RETRY_DELAY);
    }
    await this.#recordResult(nodeId);
  }

  async #send(cluster: Cluster, nodeId: string, state: BufferList, signal: AbortSignal): Promise<void> {
    const { store, callNode, filesets } = this.options;
    const { id: clusterId, recovery_key: key } = cluster;
    const upload = (name: string, content: BufferList): Promise<unknown> =>
      callNode(
        nodeId,
        'worker-copy-store',
        { clusterId, name, bytes: countPiecesBytes(content) },
        { signal, upload: content },
      );
    const needed = mapCopiedFilesets(store.view, key);
    const names = [STATE_FILE, ...needed.keys()];
    await upload(STATE_FILE, state);
    if (this.#sentNames.get(nodeId) === names.join()) return;
    const present = await callNode(nodeId, 'worker-copy-prune', { clusterId, names }, { signal });
    for (const [name, fileset] of needed) {
      const sealed = present.names.includes(name) ? undefined : await sealFileset(filesets, fileset, key);
      if (sealed) await upload(name, sealed);
    }
    this.#sentNames.set(nodeId, names.join());
  }

  /** Keeps the first message, since each write begins another round. */
  #recordResult(nodeId: string): Promise<void> {
    const failure = this.#failures.get(nodeId);
    return this.options.store.update((view) => {
      const cluster = view.cluster();
      if (!cluster || (failure && failure.count <= TOLERATED_FAILURES)) return [];
      if (Boolean(failure) === nodeId in cluster.worker_copy_failures) return [];
      const others = Object.entries(cluster.worker_copy_failures).filter(([id]) => id !== nodeId && view.nodes.get(id));
      const worker_copy_failures = { ...Object.fromEntries(others), ...(failure && { [nodeId]: failure.message }) };
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, worker_copy_failures } }];
    });
  }

  #schedule(delay: Millis): void {
    if (this.#hasWorkers) this.enqueueAfter(ROUND, delay);
  }
  #handleMemberChange(): void {
    this.#hasWorkers = listWorkersWithCopy(this.options.store.view).length > 0;
    this.#schedule(CHANGE_DELAY);
  }
  protected enqueueAll(): void {
    this.#sentNames.clear();
    this.#handleMemberChange();
  }
  protected readonly watches: StoreEventHandlers = {
    ...Object.fromEntries(OBJECT_KINDS.map((kind) => [kind, () => this.#schedule(CHANGE_DELAY)])),
    cluster: () => this.#handleMemberChange(),
    task: (event) => {
      const isReport = event.action === 'update' && describeTask(event.old) === describeTask(event.object);
      this.#schedule(isReport ? REPORT_DELAY : CHANGE_DELAY);
    },
    node: (event) => {
      const isReport = event.action === 'update' && describeNode(event.old) === describeNode(event.object);
      if (isReport) return this.#schedule(REPORT_DELAY);
      this.#sentNames.delete(event.object.id);
      this.#handleMemberChange();
    },
  };
}

/** A restored manager would stop a task of which it lacks the assignment, and repeat a job of which it lacks the end. */
const describeTask = ({ node_id, desired_state, status }: Task): string =>
  [node_id, desired_state, isAtLeast(status.state, 'assigned'), isTerminal(status.state)].join();

const describeNode = ({ spec, status, manager_status, description }: Node): string =>
  JSON.stringify([spec, status.state, status.addr, manager_status?.addr, description?.feature_level]);
