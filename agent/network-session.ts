/**
 * Handles the network messages of the agent's session with a manager. It passes changes on to the node's networks and
 * reverse proxy, acknowledges them once they are applied, and responds to diagnostic checks. It also reports standalone
 * containers (`docker run --network`), and the removed tasks to which the proxy still has open requests.
 *
 * If a change cannot be applied, the error is sent to the manager, and sent again after each failed retry for as long
 * as the session lasts.
 */
import type { Clock, Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import type { NetworkCheck } from '../proto/gen/swarm/v1/NetworkCheck.js';
import type { NetworkFact } from '../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkReport } from '../proto/gen/swarm/v1/NetworkReport.js';
import type { PortListener } from '../proto/gen/swarm/v1/PortListener.js';
import type { NetworkChanges } from '../proto/gen/swarm/v1/NetworkChanges.js';
import type { OpenRequests } from '../proto/gen/swarm/v1/OpenRequests.js';
import { isSameMessage } from '../proto/objects.js';
import type { AttachedContainer } from '../proto/types.js';
import type { Proxy } from './ingress/proxy.js';
import type { PathController } from './network/paths/path-controller.js';
import type { NetworkApplyResult } from './network/record-reconciler.js';
import type { SessionSender } from './session-receiver.js';

/** The longest delay between retries. The node checks its networks this often anyway, which fixes most problems. */
const RETRY_DELAY_MAX: Millis = 10_000;
const RETRY_DELAY_MIN: Millis = 1_000;

export interface SessionNetworks {
  update(changes: NetworkChanges, kind: 'full' | 'increment'): void;
  /**
   * Resolves when all endpoint changes up to this call are applied, or have failed. In the result, `err` is "" on
   * success, and `isStopped` means that the node's networking has shut down.
   */
  waitUntilApplied(): Promise<NetworkApplyResult>;
  /**
   * Returns the applied network state as a list of "facts": single entries, which `swarm network verify` compares with
   * the expected ones.
   */
  readAppliedFacts(): Promise<NetworkFact[]>;
  /**
   * Tests the network paths from this node to other nodes, and knows the tasks that this node cannot reach
   * (`avoidedTasks`).
   */
  readonly paths: Pick<PathController, 'test' | 'avoidedTasks'>;
  /** Finds programs of the host that listen on these ports. */
  findListeners(ports: readonly string[]): Promise<PortListener[]>;
  listListeningPorts(): Promise<ReadonlySet<string>>;
}

/** A media server may have tens of thousands, which would not fit into a report. */
const REPORTED_PORTS_MAX = 1000;

type SessionProxy = Pick<Proxy, 'update' | 'setAvoidedTasks'>;

export class NetworkSessionHandler {
  readonly #networks: SessionNetworks;
  readonly #proxy: SessionProxy | undefined;
  readonly #clock: Clock;
  /** Sends to the manager of the current session. */
  readonly #send: SessionSender;
  /** The standalone containers that were last reported. Undefined before the first report. */
  #standaloneContainers: readonly AttachedContainer[] | undefined;
  #openRequests: OpenRequests | undefined;
  /** Counts the received changes. An error for an earlier count is obsolete. */
  #receivedCount = 0;
  /**
   * The values of `#receivedCount` for the last change that a manager wants acknowledged, and for the last change that
   * was applied.
   */
  #ackRequestedCount = 0;
  #ackedCount = 0;

  constructor(options: {
    networks: SessionNetworks;
    proxy?: SessionProxy | undefined;
    clock: Clock;
    send: SessionSender;
  }) {
    this.#proxy = options.proxy;
    this.#networks = options.networks;
    this.#clock = options.clock;
    this.#send = options.send;
  }

  handleAssignments(
    { networks, kind, resumes_networks, needs_no_ack, sequence }: Assignments,
    reply: SessionSender,
  ): void {
    if (!networks) return;
    /**
     * With `resumes_networks`, a new session's first message has only the network changes since the previous session.
     */
    const updateKind = kind === 'full' && !resumes_networks ? 'full' : 'increment';
    this.#networks.update(networks, updateKind);
    // The proxy may send requests to a new task only when the kernel can reach the task.
    const applied = this.#networks.waitUntilApplied().then(async (result) => {
      this.updateAvoidedTasks();
      await this.#proxy?.update(networks, updateKind);
      return result;
    });
    this.#receivedCount++;
    if (!needs_no_ack) this.#ackRequestedCount = this.#receivedCount;
    this.#acknowledge(applied, this.#receivedCount, sequence, reply);
  }
  /** Tells the proxy which tasks this node cannot reach. */
  updateAvoidedTasks(): void {
    this.#proxy?.setAvoidedTasks(this.#networks.paths.avoidedTasks);
  }
  handleCheck(check: NetworkCheck, sequence: number, reply: SessionSender): void {
    const { check_id } = check;
    const runAndReply = async (): Promise<void> => {
      const checkResult = await this.#runCheck(check);
      reply({ network_report: { check_id, sequence, ...checkResult } });
    };
    runAndReply().catch((error: unknown) =>
      reply({ network_report: { check_id, sequence, err: getErrorMessage(error) } }),
    );
  }
  /**
   * Called when a session begins. An empty list is sent too: managers may still know containers that exited while there
   * was no session.
   */
  handleSessionStart(): void {
    if (this.#standaloneContainers) this.#sendStandaloneContainers(this.#standaloneContainers);
    if (this.#openRequests?.task_ids.length) this.reportOpenRequests(this.#openRequests);
  }
  reportOpenRequests(requests: OpenRequests): void {
    this.#openRequests = requests;
    this.#send({ open_requests: requests });
  }
  /** Reports the standalone containers that are attached to the cluster's networks, if they have changed. */
  reportAttached(containers: readonly AttachedContainer[]): void {
    if (this.#standaloneContainers && isSameMessage([...this.#standaloneContainers], [...containers])) return;
    this.#standaloneContainers = containers;
    this.#sendStandaloneContainers(containers);
  }

  /** Looks for programs on `ports`, or tests the connectivity to `peer_ids`, or else reports what is applied. */
  async #runCheck({ ports, peer_ids }: NetworkCheck): Promise<Partial<NetworkReport>> {
    if (ports.length > 0) return this.#reportListeners(ports);
    if (peer_ids.length > 0) return { paths: (await this.#networks.paths.test(peer_ids)).paths };
    const [applied, { facts, notes }] = await Promise.all([
      this.#networks.readAppliedFacts(),
      this.#networks.paths.test([]),
    ]);
    return { coded_facts: [...applied, ...facts], notes };
  }
  async #reportListeners(ports: readonly string[]): Promise<Partial<NetworkReport>> {
    const all = await this.#networks.listListeningPorts();
    const listeners = await this.#networks.findListeners(ports.filter((port) => all.has(port)));
    return { listeners, listening_ports: all.size <= REPORTED_PORTS_MAX ? { ports: [...all] } : null };
  }
  #sendStandaloneContainers(attached: readonly AttachedContainer[]): void {
    this.#send({ attached: { containers: [...attached] } });
  }
  #acknowledge(
    applied: Promise<NetworkApplyResult>,
    receivedCount: number,
    sequence: number,
    reply: SessionSender,
    retryDelay = RETRY_DELAY_MIN,
  ): void {
    void applied.then(({ err, isStopped }) => {
      // Do not report this error if newer changes have arrived: they are applied together with these, and get their own
      // acknowledgement.
      if (receivedCount !== this.#receivedCount && err !== '') return;
      if (err !== '' || this.#ackedCount < this.#ackRequestedCount) reply({ network_ack: { sequence, err } });
      if (err === '') this.#ackedCount = Math.max(this.#ackedCount, receivedCount);
      if (err === '' || isStopped) return;
      this.#clock.after(retryDelay, () => {
        const next = Math.min(2 * retryDelay, RETRY_DELAY_MAX);
        if (receivedCount === this.#receivedCount)
          this.#acknowledge(this.#networks.waitUntilApplied(), receivedCount, sequence, reply, next);
      });
    });
  }
}
