/**
 * Keeps a clone (a machine with a copied state directory) from acting as the node that still runs on another machine.
 */
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import type { NodeFile } from '../state/node-file.js';
import type { ManagerHost } from './manager-host.js';

interface CloneGuardOptions {
  identity: LiveIdentity;
  file: NodeFile;
  manager: ManagerHost;
  /** Called when a clone's manager has closed. */
  onClosed: () => void;
  log: Log;
}

export class CloneGuard {
  readonly #options: CloneGuardOptions;
  /** The error with which the managers rejected this machine. */
  #rejection: Error | undefined;

  constructor(options: CloneGuardOptions) {
    this.#options = options;
  }

  /** Whether this machine is a clone: the managers have found that another machine runs as this node. */
  get isCopy(): boolean {
    return this.#options.file.state.isCopy === true;
  }
  /** The error to show to the administrator of a clone. */
  get reason(): Error {
    const { identity, file } = this.#options;
    const addr = file.state.advertiseAddr || 'another address';
    return this.#rejection ?? swarmError('NODE_COPIED', { id: identity.current.nodeId, addr });
  }

  /** Opens the manager, unless this machine is a clone. Throws NODE_COPIED. */
  async openManager(): Promise<void> {
    const { manager } = this.#options;
    if (this.isCopy) throw this.reason;
    await manager.open();
    if (!this.isCopy) return;
    await manager.close(); // detected as a clone while it opened
    throw this.reason;
  }

  /**
   * Records that this machine is a clone, and closes its manager, which must not vote in raft under the other machine's
   * identity. The agent has already stopped the tasks.
   */
  markAsClone(rejection: Error): void {
    this.#rejection = rejection;
    if (this.isCopy) return;
    const { file, manager, onClosed, log } = this.#options;
    log.error({}, getErrorMessage(rejection));
    file.updateInBackground({ isCopy: true });
    manager
      .close()
      .then(onClosed, (error: unknown) =>
        log.error({ reason: getErrorMessage(error) }, 'cannot end the manager of a copy'),
      );
  }
}
