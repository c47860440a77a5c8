/**
 * Handles the network messages of the agent's session with a manager. It passes changes on to the node's networks and
 * proxy, acknowledges them once they are applied, and responds to diagnostic checks. It also reports standalone
 * containers (`docker run --network`), and the removed tasks to which the proxy still has open requests.
 *
 * If a change cannot be applied, the error is reported, and again after each retry for as long as the session lasts.
 */
import type { Clock, Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import { toLegacyFactLine } from '../model/network/legacy-fact-lines.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import type { NetworkCheck } from '../proto/gen/swarm/v1/NetworkCheck.js';
import type { NetworkFact } from '../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkReport } from '../proto/gen/swarm/v1/NetworkReport.js';
import type { PortListener } from '../proto/gen/swarm/v1/PortListener.js';
import type { NetworkChanges } from '../proto/gen/swarm/v1/NetworkChanges.js';
import { sameMessage } from '../proto/objects.js';
import type { AttachedContainer } from '../proto/types.js';
import type { Proxy } from './ingress/proxy.js';
import type { Paths } from './network/paths/paths.js';
import type { Outcome } from './network/record-reconciler.js';
import type { SessionSender } from './session-receiver.js';

/** The node checks its networks this often anyway, which fixes most problems. */
const RETRY_MOST: Millis = 10_000;
const RETRY_FIRST: Millis = 1_000;

export interface ToldNetworks {
  update(changes: NetworkChanges, kind: 'full' | 'increment'): void;
  /** Resolves when all endpoint changes up to this call are applied, or have failed. */
  applied(): Promise<Outcome>;
  /** Returns what is in force, as facts of model/network/facts.ts. */
  facts(): Promise<NetworkFact[]>;
  readonly paths: Pick<Paths, 'test' | 'avoidedTasks'>;
  /** Finds programs of the host that listen on these ports. */
  listeners(ports: readonly string[]): Promise<PortListener[]>;
}

type ToldProxy = Pick<Proxy, 'update' | 'avoid' | 'owns'>;

export class NetworkTalk {
  readonly #networks: ToldNetworks;
  readonly #proxy: ToldProxy | undefined;
  readonly #clock: Clock;
  /** Sends to the manager of the current session. */
  readonly #send: SessionSender;
  /** The standalone containers that were last reported. Undefined before the first report. */
  #attached: readonly AttachedContainer[] | undefined;
  #openRequests: readonly string[] = [];
  /** Counts the received changes. An error for an earlier count is obsolete. */
  #told = 0;
  /**
   * The values of `#receivedCount` for the last change that a manager wants acknowledged, and for the last change that
   * was applied.
   */
  #wanted = 0;
  #confirmed = 0;

  constructor(options: { networks: ToldNetworks; proxy?: ToldProxy | undefined; clock: Clock; send: SessionSender }) {
    this.#proxy = options.proxy;
    this.#networks = options.networks;
    this.#clock = options.clock;
    this.#send = options.send;
  }

  assigned({ networks, kind, resumes_networks, needs_no_ack, sequence }: Assignments, reply: SessionSender): void {
    if (!networks) return;
    const set = kind === 'full' && !resumes_networks ? 'full' : 'increment';
    this.#networks.update(networks, set);
    // The proxy may send requests to a new task only when the kernel can reach the task.
    const inForce = this.#networks.applied().then(async (outcome) => {
      this.avoid();
      await this.#proxy?.update(networks, set);
      return outcome;
    });
    this.#told++;
    if (!needs_no_ack) this.#wanted = this.#told;
    this.#acknowledge(inForce, this.#told, sequence, reply);
  }
  /** Tells the proxy which tasks this node cannot reach. */
  avoid(): void {
    this.#proxy?.avoid(this.#networks.paths.avoidedTasks);
  }
  check(check: NetworkCheck, sequence: number, reply: SessionSender): void {
    const { check_id } = check;
    const answer = async (): Promise<void> => {
      const found = await this.#find(check);
      reply({ network_report: { check_id, sequence, ...found } });
    };
    answer().catch((error: unknown) =>
      reply({ network_report: { check_id, sequence, facts: [], err: messageOf(error) } }),
    );
  }
  /**
   * Called when a session begins. An empty list is sent too: managers may still know containers that exited while there
   * was no session.
   */
  begun(): void {
    if (this.#attached) this.#tell(this.#attached);
    if (this.#openRequests.length > 0) this.openRequests(this.#openRequests);
  }
  openRequests(taskIds: readonly string[]): void {
    this.#openRequests = taskIds;
    this.#send({ open_requests: { task_ids: [...taskIds] } });
  }
  attached(containers: readonly AttachedContainer[]): void {
    if (this.#attached && sameMessage([...this.#attached], [...containers])) return;
    this.#attached = containers;
    this.#tell(containers);
  }

  async #listeners(ports: readonly string[]): Promise<PortListener[]> {
    return (await this.#networks.listeners(ports)).filter((listener) => !this.#proxy?.owns(listener));
  }
  async #find({ ports, peer_ids, wants_coded_facts }: NetworkCheck): Promise<Partial<NetworkReport>> {
    if (ports.length > 0) return { listeners: await this.#listeners(ports) };
    if (peer_ids.length > 0) return { paths: (await this.#networks.paths.test(peer_ids)).paths };
    const [inForce, { facts, notes }] = await Promise.all([this.#networks.facts(), this.#networks.paths.test([])]);
    const all = [...inForce, ...facts];
    return wants_coded_facts ? { coded_facts: all, notes } : { facts: all.map(toLegacyFactLine).sort(), notes };
  }
  #tell(attached: readonly AttachedContainer[]): void {
    this.#send({ attached: { containers: [...attached] } });
  }
  #acknowledge(
    inForce: Promise<Outcome>,
    told: number,
    sequence: number,
    reply: SessionSender,
    pause = RETRY_FIRST,
  ): void {
    void inForce.then(({ err, isStopped }) => {
      // The later changes are applied together with these, and get their own acknowledgement.
      if (told !== this.#told && err !== '') return;
      if (err !== '' || this.#confirmed < this.#wanted) reply({ network_ack: { sequence, err } });
      if (err === '') this.#confirmed = Math.max(this.#confirmed, told);
      if (err === '' || isStopped) return;
      this.#clock.after(pause, () => {
        const next = Math.min(2 * pause, RETRY_MOST);
        if (told === this.#told) this.#acknowledge(this.#networks.applied(), told, sequence, reply, next);
      });
    });
  }
}
