/**
 * Opens tunnels: connections between this manager and a node's agent. Nodes have no open port, so the manager sends a
 * request over the agent's session, and the agent then connects to the manager.
 *
 * Owns: the connections, and the requests that no agent has answered yet.
 * Watches: nodes that go down.
 * Writes: requests to agents, over this manager's own sessions or through the leader, which knows all sessions.
 * Never: reads a tunnel's data, or sends it through another manager, so a leader that fails interrupts no tunnel.
 */
import type { Duplex } from 'node:stream';
import { sleep, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { TunnelRequest } from '../../../proto/gen/swarm/v1/TunnelRequest.js';
import type { TunnelsHandlers } from '../../../proto/gen/swarm/v1/Tunnels.js';
import { Tunnels as TunnelsService } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as unaryHandler } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { createNotLeaderError } from '../../loops/not-leader.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { Store } from '../../store/types.js';

interface Options {
  store: Store;
  dialer: ManagerDialer;
  clock: Clock;
  random: Random;
  /** host:port at which agents reach this manager. */
  advertiseAddr: string;
  /** Returns host:port of the leader. Undefined if it is this manager, or if there is none. */
  leaderAddr: () => string | undefined;
  /** A raft read barrier, used here to wait for a leader. Rejects with the reason if there is none. */
  barrier: () => Promise<void>;
  /** Reaches the agents that have a session with this manager. On the leader, it reaches all agents. */
  agents: { sendTo(nodeId: string, message: ManagerMessageInput): boolean };
}

interface PendingTunnel {
  nodeId: string;
  onOpen: (stream: Duplex) => void;
}

/** Long enough for a leader election and an agent's reconnect, which take about a second, or several on a busy host. */
const OPEN_TIMEOUT: Millis = 15_000;
const RETRY_DELAY: Millis = 100;
/**
 * An agent connects as soon as it gets the request. If it does not, the request may have been lost with the agent's
 * session.
 */
const RESEND_INTERVAL: Millis = 2_000;
const LEADER_TIMEOUT_MS: Millis = 3_000;

type LeaderClient = InstanceType<typeof TunnelsService>;

export class TunnelBroker {
  readonly #options: Options;
  readonly #pending = new Map<string, PendingTunnel>();
  readonly #nodeByStream = new Map<Duplex, string>();
  readonly #unwatch: Cancel;
  /** The connection to the last known leader. */
  #leader: { addr: string; client: LeaderClient } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#unwatch = options.store.watch(({ events }) => {
      for (const event of events)
        if (event.kind === 'node' && (event.action === 'remove' || event.object.status.state === 'down'))
          this.#closeNodeTunnels(event.object.id);
    });
  }

  readonly handlers: Pick<TunnelsHandlers, 'RequestTunnel'> = {
    RequestTunnel: unaryHandler((request) => {
      this.#sendOverSession(request);
      return {};
    }),
  };

  /** Accepts a connection that an agent has opened. Closes it if no request with this id is pending. */
  accept(nodeId: string, id: string, stream: Duplex): void {
    const pending = this.#pending.get(id);
    if (pending?.nodeId !== nodeId) return void stream.destroy();
    this.#nodeByStream.set(stream, nodeId);
    stream.once('close', () => this.#nodeByStream.delete(stream));
    pending.onOpen(stream);
  }

  /**
   * Lets the node open tunnels with this id by itself, until the signal is aborted. Returns the address at which it
   * does that.
   */
  admit(
    { id, nodeId, signal }: { id: string; nodeId: string; signal: AbortSignal },
    onOpen: PendingTunnel['onOpen'],
  ): string {
    signal.throwIfAborted();
    this.#pending.set(id, { nodeId, onOpen });
    signal.addEventListener('abort', () => this.#pending.delete(id));
    return this.#options.advertiseAddr;
  }

  /**
   * Ends the connections to a node that is down or was removed. They would otherwise wait until TCP gives up, which
   * takes a quarter of an hour if there is data to send.
   */
  #closeNodeTunnels(nodeId: string): void {
    for (const [stream, streamNodeId] of this.#nodeByStream)
      if (streamNodeId === nodeId) stream.destroy(this.#createDownError(nodeId));
  }

  /**
   * Opens a connection to the node. Throws NODE_AWAY if the node is down or unreachable, the errors of `barrier`, and
   * the signal's reason.
   */
  dial(nodeId: string, signal: AbortSignal): Promise<Duplex> {
    const { clock, random, advertiseAddr } = this.#options;
    return new Promise((resolve, reject) => {
      const id = generateId(random);
      const settled = new AbortController();
      const settle = (finish: () => void): void => {
        if (!this.#pending.delete(id)) return;
        cancel();
        settled.abort();
        finish();
      };
      let lastError = this.#createUnreachableError(
        nodeId,
        'it has not answered in time. Run "swarm status" on that host',
      );
      const fail = (error: Error): void => settle(() => reject(error));
      const cancel = clock.after(OPEN_TIMEOUT, () => fail(lastError));
      signal.addEventListener('abort', () => fail(signal.reason as Error), { once: true, signal: settled.signal });
      this.#pending.set(id, { nodeId, onOpen: (stream) => settle(() => resolve(stream)) });
      if (signal.aborted) return fail(signal.reason as Error);
      const request = { id, node_id: nodeId, manager_addr: advertiseAddr };
      this.#requestUntilOpen(request, settled.signal, (error) => (lastError = error)).catch(fail);
    });
  }

  close(): void {
    this.#unwatch();
    this.#closeLeaderClient();
  }
  #closeLeaderClient(): void {
    this.#leader?.client.close();
    this.#leader = undefined;
  }

  /**
   * Repeats the request until the agent has connected. Retries soon while there is no leader, or while the node has no
   * session.
   */
  async #requestUntilOpen(
    request: TunnelRequest,
    signal: AbortSignal,
    onRetryableError: (error: SwarmError) => void,
  ): Promise<void> {
    while (!signal.aborted) {
      const node = this.#options.store.view.nodes.get(request.node_id);
      if (!node || node.status.state === 'down') throw this.#createDownError(request.node_id);
      let delay = RESEND_INTERVAL;
      try {
        await this.#sendRequest(request);
      } catch (error) {
        if (!(error instanceof SwarmError && error.retryable)) throw error;
        onRetryableError(error);
        await this.#options.barrier();
        delay = RETRY_DELAY;
      }
      await sleep(this.#options.clock, delay, signal);
    }
  }

  async #sendRequest(request: TunnelRequest): Promise<void> {
    const { leaderAddr, dialer, agents } = this.#options;
    const addr = leaderAddr();
    if (addr === undefined) return this.#sendOverSession(request);
    if (agents.sendTo(request.node_id, { tunnel_request: request })) return;
    if (this.#leader?.addr !== addr) {
      this.#closeLeaderClient();
      this.#leader = { addr, client: dialer.connect(TunnelsService, addr) };
    }
    await unary(this.#leader.client, 'RequestTunnel', request, { timeoutMs: LEADER_TIMEOUT_MS });
  }

  /** Sends the request over the agent's session. Throws RAFT_NOT_LEADER, NODE_AWAY. */
  #sendOverSession(request: TunnelRequest): void {
    const { agents, leaderAddr } = this.#options;
    if (agents.sendTo(request.node_id, { tunnel_request: request })) return;
    const leader = leaderAddr();
    if (leader !== undefined) throw createNotLeaderError(leader);
    throw this.#createUnreachableError(request.node_id, 'it has no connection to the managers at this moment');
  }

  #createUnreachableError(nodeId: string, why: string): SwarmError {
    return swarmError('NODE_AWAY', { node: this.#getNodeName(nodeId), why });
  }
  /** Includes the node's status message, which says what is wrong if the node's host is up. */
  #createDownError(nodeId: string): SwarmError {
    const node = this.#options.store.view.nodes.get(nodeId);
    if (!node) return this.#createUnreachableError(nodeId, 'it was removed from the swarm');
    const { message } = node.status;
    return this.#createUnreachableError(nodeId, `it is down${message && ` (${message})`}`);
  }
  #getNodeName(nodeId: string): string {
    const node = this.#options.store.view.nodes.get(nodeId);
    return (node && getNodeName(node)) || nodeId;
  }
}
