/**
 * Keeps a swarm's only manager from leading after a worker has taken its place. It is a majority by itself, so raft
 * would let it start its tasks again on their old data.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { isSuspect } from '../../../model/node/suspicion.js';
import { listClusterAddrs, listWorkersWithCopy } from '../../../model/node/worker-copies.js';
import { findSuccessor } from '../../../proto/rpc/successor.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import type { Node } from '../../../proto/types.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import type { Store } from '../../store/types.js';

const CHECK_INTERVAL: Millis = 2_000;

interface SuccessionGuardOptions {
  store: Pick<Store, 'view' | 'watch'>;
  dialer: ManagerDialer;
  clock: Clock;
  /** Starts or stops the leader's loops. Without them, no node gets a task. */
  setLeading: (isLeading: boolean) => void;
  onReplaced: (successorAddr: string) => Promise<void>;
  onFatal: (error: unknown) => void;
}

export class SuccessionGuard {
  readonly #options: SuccessionGuardOptions;
  #term = new AbortController();

  constructor(options: SuccessionGuardOptions) {
    this.#options = options;
  }

  /** Takes the leadership as raft sees it. */
  set(isLeader: boolean): void {
    this.stop();
    if (!isLeader) return this.#options.setLeading(false);
    const { signal } = (this.#term = new AbortController());
    this.#lead(signal).catch((error: unknown) => signal.aborted || this.#options.onFatal(error));
  }
  stop(): void {
    this.#term.abort();
  }

  /** Asks all workers before it leads, as after a reboot, and later those that are away, as in a partition. */
  async #lead(signal: AbortSignal): Promise<void> {
    const { store, dialer, clock, setLeading, onReplaced } = this.#options;
    const ask = (workers: readonly Node[]): Promise<string | undefined> =>
      findSuccessor(dialer, listClusterAddrs(workers), store.view.cluster()?.recovered_at ?? '', signal);
    const listAbsent = (): Node[] =>
      listWorkersWithCopy(store.view).filter((node) => node.status.state !== 'ready' || isSuspect(node));
    const workers = listWorkersWithCopy(store.view);
    let successor = workers.length > 0 ? await ask(workers) : undefined;
    if (successor === undefined) setLeading(true);
    while (successor === undefined) {
      await waitForStore({ store, clock, signal }, () => listAbsent().length > 0);
      successor = await ask(listAbsent());
      if (successor === undefined) await sleep(clock, CHECK_INTERVAL, signal);
    }
    setLeading(false);
    await onReplaced(successor);
  }
}
