/**
 * Queues and sends a manager's messages on the session of one agent: the long-lived stream over which the agent gets
 * its assignments.
 */
import { assert } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { getCodec } from '../../../proto/messages.js';
import type { TcpConnection } from '../../../proto/rpc/tcp-connection.js';
import type { Task } from '../../../proto/types.js';
import { encodeAssignments, splitAssignments } from './assignment-messages.js';
import type { AssignmentChange } from './assignments.js';
import type { NodeDependencyTracker } from './dependencies.js';
import { NetworkAckTracker } from './network-progress.js';
import type { NodeNetworkCursor } from './networks/node-networks.js';

export const managerMessageCodec = getCodec<ManagerMessageInput, object>('ManagerMessage');

export interface AgentStream {
  /** Takes an encoded ManagerMessage. Returns false when the stream's buffer is full, until `handleDrain` is called. */
  send: (message: Buffer) => boolean;
  close: (error?: Error) => void;
  connection?: TcpConnection | undefined;
}

interface Options {
  id: string;
  nodeId: string;
  stream: AgentStream;
  /** Tracks which secrets and configs the agent has. */
  dependencies: NodeDependencyTracker;
  networks: NodeNetworkCursor;
}

/**
 * The sending side of one agent's session. The agent first gets the full set of its assignments (tasks, secrets,
 * configs and network state), and then increments. While the agent does not read, changes wait here, and a later change
 * of a task replaces an earlier one. If too many wait, the session ends, and the agent reconnects and gets a new full
 * set.
 */
export class SessionOutbox {
  readonly id: string;
  readonly nodeId: string;
  /** Yields the changes of the network state that this agent has not been sent yet. */
  readonly networks: NodeNetworkCursor;
  /** Tracks which network changes the agent has applied. */
  readonly networkAcks = new NetworkAckTracker();
  readonly #stream: AgentStream;
  readonly #dependencies: NodeDependencyTracker;
  /** Whether the agent may lack secrets or configs that the node's tasks need, or have unneeded ones. */
  #areDependenciesStale = false;
  /** Tasks about which the agent must not receive anything yet. */
  readonly #withheld = new Set<string>();
  readonly #updates = new Map<string, Task>();
  readonly #removes = new Set<string>();
  #sendQueue: Buffer[] = [];
  #sequence = 0;
  /** Whether the stream's buffer has room. */
  #isWritable = true;
  #isClosed = false;

  constructor(options: Options) {
    this.id = options.id;
    this.nodeId = options.nodeId;
    this.networks = options.networks;
    this.#stream = options.stream;
    this.#dependencies = options.dependencies;
  }
  /** Whether the full set has been sent. */
  get isStarted(): boolean {
    return this.#sequence > 0;
  }
  get isClosed(): boolean {
    return this.#isClosed;
  }
  /** Sends the full set. */
  start(tasks: Task[]): void {
    assert(!this.isStarted, 'a session starts once');
    this.#sendAssignments('full', tasks, []);
  }
  /** Records a change for the next `flush`. Does nothing before the full set. */
  recordChange(change: AssignmentChange): void {
    if (!this.isStarted) return;
    if ('update' in change) {
      if (this.#withheld.has(change.update.id)) return;
      this.#updates.set(change.update.id, change.update);
      this.#removes.delete(change.update.id);
    } else {
      this.#withheld.delete(change.remove);
      this.#updates.delete(change.remove);
      this.#removes.add(change.remove);
    }
  }
  /** Records that secrets or configs may have changed. `flush` finds out which. */
  markDependenciesStale(): void {
    this.#areDependenciesStale = this.isStarted;
  }
  /**
   * Sends nothing about the task until `release`, not even changes that were already recorded. This keeps the agent
   * from stopping the task while other nodes still send traffic to it.
   */
  hold(taskId: string): void {
    this.#withheld.add(taskId);
    this.#updates.delete(taskId);
  }
  /** Ends a `hold`, and records the task for the next `flush`. `task` is its current value. */
  release(task: Task): void {
    if (this.#withheld.delete(task.id)) this.recordChange({ nodeId: this.nodeId, update: task });
  }
  async isHostResponsive(): Promise<boolean> {
    return (await this.#stream.connection?.isHostResponsive()) === true;
  }

  /** Sends a message, ahead of the recorded changes that are not flushed yet. */
  send(message: ManagerMessageInput | Buffer): void {
    if (this.#isClosed) return;
    const bytes = Buffer.isBuffer(message) ? message : managerMessageCodec.encode(message);
    if (this.#isWritable) this.#isWritable = this.#stream.send(bytes);
    else if (this.#sendQueue.push(bytes) > limits.session_queue_max) this.#endWithOverflow();
  }
  handleDrain(): void {
    this.#isWritable = true;
    for (const bytes of this.#sendQueue.splice(0)) this.send(bytes);
    this.flush();
  }
  /** Sends the recorded changes, unless the stream's buffer is full. */
  flush(): void {
    if (this.#isClosed || !this.isStarted) return;
    const changes = this.#updates.size + this.#removes.size;
    if (this.networks.hasFallenBehind || (!this.#isWritable && changes > limits.session_queue_max))
      return this.#endWithOverflow();
    if (!this.#isWritable || !(changes > 0 || this.#areDependenciesStale || this.networkAcks.hasUnsentChanges)) return;
    const [updates, removes] = [[...this.#updates.values()], [...this.#removes]];
    this.#updates.clear();
    this.#removes.clear();
    this.#sendAssignments('increment', updates, removes);
  }
  end(error?: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#sendQueue = [];
    this.#stream.close(error);
  }

  #endWithOverflow(): void {
    const what = `the queue of messages for node ${this.nodeId}`;
    this.end(swarmError('LIMIT_REACHED', { what, limit: limits.session_queue_max }));
  }
  #sendAssignments(kind: 'full' | 'increment', update_tasks: Task[], remove_task_ids: string[]): void {
    const mayNeedDependencies =
      kind === 'full' || this.#areDependenciesStale || update_tasks.length + remove_task_ids.length > 0;
    this.#areDependenciesStale = false;
    const dependencies = mayNeedDependencies ? this.#dependencies.takeChanges() : NO_DEPENDENCIES;
    const networks = this.networkAcks.hasUnsentChanges ? this.networks.takeDelta() : undefined;
    const messages = splitAssignments(kind, { update_tasks, remove_task_ids, ...dependencies, networks });
    let withNetworks: { sequence: number; needsAck: boolean } | undefined;
    const encoded = messages.map((message) => {
      const sequence = ++this.#sequence;
      if (message.networks) withNetworks = { sequence, needsAck: !message.needs_no_ack };
      return encodeAssignments(message, sequence);
    });
    this.networkAcks.recordSent(withNetworks);
    for (const bytes of encoded) this.send(bytes);
  }
}

const NO_DEPENDENCIES = { update_secrets: [], remove_secret_ids: [], update_configs: [], remove_config_ids: [] };
