/** Connects a worker that has lost its only manager to the worker that takes that manager's place. */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { decodeBackup, type BackupHeader } from '../../proto/backup-file.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { findSuccessor } from '../../proto/rpc/successor.js';
import { createTlsDialer } from '../../proto/rpc/transport.js';
import type { LifecyclePart } from '../parts.js';
import { readWorkerCopy } from '../state/worker-copy.js';
import type { MemberDependencies } from './dependencies.js';

/** The successor waits only seconds for a node before it replaces the node's tasks. */
const SEARCH_INTERVAL: Millis = 2_000;

interface SuccessorSearchOptions extends MemberDependencies {
  identity: LiveIdentity;
  /** Whether this node is a worker without a session. */
  isNeeded: () => boolean;
  onFound: (addr: string) => Promise<void>;
}

export class SuccessorSearch implements LifecyclePart {
  readonly #options: SuccessorSearchOptions;
  readonly #worker: BackgroundWorker;
  /** From this node's copy, which only a session can change. */
  #copy: BackupHeader['workerCopy'];

  constructor(options: SuccessorSearchOptions) {
    this.#options = options;
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }
  /** Whether this node has a copy to restore. Known only while it is a worker without a session. */
  get hasCopy(): boolean {
    return this.#copy !== undefined;
  }
  start(): void {
    this.#worker.start(SEARCH_INTERVAL);
  }
  stop(): Promise<void> {
    return this.#worker.stop();
  }
  handleSessionEnd(): void {
    this.#copy = undefined;
    this.#worker.wake();
  }

  async #run(signal: AbortSignal): Promise<NextRun> {
    const { identity, isNeeded, onFound, clock, log } = this.#options;
    if (!isNeeded()) return 'idle';
    try {
      this.#copy ??= await this.#readHeader();
      if (!this.#copy) return 'idle';
      const { workerAddrs, recoveredAt } = this.#copy;
      const addr = await findSuccessor(createTlsDialer(identity, clock), workerAddrs, recoveredAt, signal);
      if (addr !== undefined) await onFound(addr);
    } catch (error) {
      log.debug({ reason: getErrorMessage(error) }, 'cannot look for a successor of the manager');
    }
    return SEARCH_INTERVAL;
  }

  async #readHeader(): Promise<BackupHeader['workerCopy']> {
    const file = await readWorkerCopy(this.#options, this.#options.identity.current.clusterId);
    return file && decodeBackup(file, 'the worker copy').header.workerCopy;
  }
}
