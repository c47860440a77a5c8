/**
 * Manages node.json, the file with the settings of a host that is a member of a swarm: its role, its addresses and the
 * managers that it knows.
 *
 * This class holds the file's content in memory, and runs its writes one at a time.
 * It never creates the file before `create` is called, since the file's existence makes this host a member.
 */
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import type { NodeRole } from '../../proto/types.js';
import type { InterfaceAddress } from '../address/interfaces.js';
import { withAdvertiseInterface } from '../address/moved-host.js';
import type { LifecyclePart } from '../parts.js';
import { saveNodeState, type NodeState } from './directory.js';

interface NodeFileOptions {
  stateDir: string;
  interfaces: () => readonly InterfaceAddress[];
  log: Log;
}

export class NodeFile implements LifecyclePart {
  readonly #options: NodeFileOptions;
  #state: NodeState;
  /** Whether the file exists and must follow every change. */
  #exists = false;
  readonly #saving = new Mutex();

  constructor(options: NodeFileOptions, state: NodeState) {
    this.#options = options;
    this.#state = state;
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Writes the file for the first time. */
  create(): Promise<void> {
    this.#exists = true;
    return this.#save();
  }
  /** For a host that was a member before: the file is there already. */
  markExisting(): void {
    this.#exists = true;
  }

  /** Applies the change at once, and resolves when it is on the disk. */
  update(change: Partial<NodeState>): Promise<void> {
    this.#state = { ...this.#state, ...change };
    return this.#save();
  }
  /**
   * Like `update`, but the old role stays in memory if the write fails. Otherwise the next step of the role change
   * could remove something that the role on disk still needs, such as a manager's raft log.
   */
  async updateRole(role: NodeRole, advertiseAddr: string): Promise<void> {
    const { role: previousRole } = this.#state;
    try {
      await this.update({ role, advertiseAddr });
    } catch (error) {
      this.#state = { ...this.#state, role: previousRole };
      throw error;
    }
  }
  /** Applies a change from the managers, and writes it in the background. A failure is only logged. */
  updateInBackground(change: Partial<NodeState>): void {
    this.#state = { ...this.#state, ...change };
    if (!this.#exists) return;
    this.#save().catch((error: unknown) =>
      this.#options.log.error({ reason: getErrorMessage(error) }, 'cannot save what the managers said about this node'),
    );
  }

  /** Resolves when the writes have ended. */
  stop(): Promise<void> {
    return this.#saving.settled();
  }

  /**
   * Queues a write, which stores the state that is current when it runs. The state also records the network interface
   * that has the advertised address.
   */
  async #save(): Promise<void> {
    const { stateDir, interfaces } = this.#options;
    this.#state = withAdvertiseInterface(this.#state, interfaces());
    return this.#saving.run(() => saveNodeState(stateDir, this.#state));
  }
}
