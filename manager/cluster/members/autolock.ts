/**
 * Keeps the encryption of this manager's files in line with the cluster's autolock setting. Runs on every manager, not
 * only on the leader. To "seal" is to encrypt: the unlock key seals the key file, and a data key in that file seals the
 * raft log.
 *
 * It watches the unlock key in the cluster object, and also notices a change that was made while this manager was down.
 * First it rewrites the key file, through `ManagerKeys`. Then it reseals each record of the raft log that an old data
 * key seals, and that key is dropped. The data key is rotated when the unlock key changes, and when it has reached its
 * usage limit.
 *
 * It never writes to the cluster store, and never gives out the unlock key. It ignores a cluster state that is older
 * than the last one it applied, as happens while the log is replayed.
 */
import type { Cancel } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { Store } from '../../store/types.js';
import type { ManagerKeys } from './keys.js';

interface Options {
  store: Pick<Store, 'view' | 'watch'>;
  keys: ManagerKeys;
  /** Reseals the parts of the raft log that old keys have sealed: LevelStorage.reseal. */
  reseal: () => Promise<void>;
  log: Log;
  /**
   * Called when the files could not be written. They are then not protected as required, and the process should end.
   */
  onFatal: (error: unknown) => void;
}

export class AutolockReconciler {
  readonly #options: Options;
  #unwatch: Cancel = () => undefined;
  #running: Promise<void> | undefined;
  #isDirty = false;
  #stopped = false;

  constructor(options: Options) {
    this.#options = options;
  }
  start(): void {
    this.#unwatch = this.#options.store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'cluster')) this.#trigger();
    });
    this.#trigger();
  }
  /** Resolves when no write is running. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#unwatch();
    await this.#running;
  }

  #trigger(): void {
    this.#isDirty = true;
    this.#running ??= this.#run();
  }
  async #run(): Promise<void> {
    try {
      while (this.#isDirty && !this.#stopped) {
        this.#isDirty = false;
        await this.#reconcile();
      }
    } catch (error) {
      this.#options.onFatal(error);
    }
    this.#running = undefined;
  }
  async #reconcile(): Promise<void> {
    const { store, keys, reseal, log } = this.#options;
    const cluster = store.view.cluster();
    if (cluster) {
      const unlockKey = cluster.unlock_key.length > 0 ? cluster.unlock_key : undefined;
      const changed = await keys.lockWith(unlockKey, cluster.version.index);
      if (changed) log.info({ locked: unlockKey !== undefined }, 'sealed the keys of this manager again');
    }
    await reseal();
  }
}
