/**
 * Detects nodes that are down because their host belongs to another swarm now: the host may be a manager of a different
 * swarm, or still run this swarm as it was before a restore.
 *
 * The leader periodically connects to the hosts of nodes that are down, reads the certificate of any manager that
 * answers, and stores an explanation in the node's status message. It never changes a node's state. It learns nothing
 * about a host that is only a worker, since workers have no open port.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { getNodeReason } from '../../../model/reasons.js';
import { makeNode } from '../../../proto/objects.js';
import { formatAddr } from '../../../proto/rpc/address.js';
import type { NodeCertificateInfo } from '../../../proto/rpc/certificate.js';
import type { Node } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { BackgroundJobs } from '../../loops/background-jobs.js';
import type { LeaderLoop, StoreView } from '../../store/types.js';

const CHECK_INTERVAL: Millis = 30_000;
/**
 * Each handshake takes about half a millisecond of the leader's only thread, and thousands of nodes may be down
 * together.
 */
const HOST_CONCURRENCY = 50;

/** The identity in a manager's certificate. */
export type ProbedManagerIdentity = Pick<NodeCertificateInfo, 'nodeId' | 'clusterId'>;

interface Options extends LoopOptions {
  /** Returns the identity of the manager that answers at host:port, or undefined. */
  probeIdentity: (addr: string) => Promise<ProbedManagerIdentity | undefined>;
  /** The port that most managers of this cluster use. */
  port: number;
}

export class OtherSwarmDetector implements LeaderLoop {
  readonly name = 'taken-over';
  readonly #options: Options;
  #jobs: BackgroundJobs | undefined;

  constructor(options: Options) {
    this.#options = options;
  }
  start(): void {
    this.#jobs = new BackgroundJobs(this.#options);
    this.#jobs.start(this.name, (stopping) => this.#run(stopping));
  }
  async stop(): Promise<void> {
    await this.#jobs?.stop();
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { store, clock } = this.#options;
    for (;;) {
      await sleep(clock, CHECK_INTERVAL, stopping);
      const down = [...store.view.nodes.values()].filter(isDownWithoutExplanation);
      while (down.length > 0 && !stopping.aborted) await this.#probeNodes(down.splice(0, HOST_CONCURRENCY), stopping);
    }
  }

  async #probeNodes(nodes: readonly Node[], stopping: AbortSignal): Promise<void> {
    const { probeIdentity, port } = this.#options;
    const probes = nodes.map(({ manager_status: manager, status }) =>
      probeIdentity(manager?.addr || formatAddr({ host: status.addr, port })),
    );
    // Stops waiting when the loop is stopped. A probe of a host that is off takes seconds, and this manager cannot
    // begin another term as the leader before this loop has ended.
    const identities = await raceWithAbort(Promise.all(probes), stopping);
    await Promise.all(nodes.map((node, i) => this.#storeReason(node, identities[i])));
  }

  async #storeReason(node: Node, identity: ProbedManagerIdentity | undefined): Promise<void> {
    const { store, log } = this.#options;
    const message = identity && explainOtherSwarm(node, identity, store.view);
    if (message === undefined) return;
    try {
      await store.update((view) => {
        const current = view.nodes.get(node.id);
        if (!current || !isDownWithoutExplanation(current)) return [];
        const status = { ...current.status, message, reason_code: 'in_another_swarm' };
        return [{ action: 'update', kind: 'node', object: makeNode({ ...current, status }) }];
      });
      // Logs only if the message was stored. It was not if the node came back during the probe.
      if (store.view.nodes.get(node.id)?.status.message === message) log.warn({ node: node.id }, message);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.info({ node: node.id, reason: getErrorMessage(error) }, 'cannot store yet why a node is down');
    }
  }
}

const isDownWithoutExplanation = ({ status }: Node): boolean =>
  status.state === 'down' && status.addr !== '' && getNodeReason(status) !== 'in_another_swarm';

/**
 * Returns the status message for the node, or undefined if the identity of the manager at its address explains nothing.
 */
export function explainOtherSwarm(
  node: Node,
  { nodeId, clusterId }: ProbedManagerIdentity,
  view: StoreView,
): string | undefined {
  if (clusterId !== view.cluster()?.id) {
    if (!/^\w{1,64}$/.test(clusterId)) return undefined; // untrusted: the remote host chose it
    return `in another swarm: its host is a manager of swarm ${clusterId} now. If it is not to return, run "swarm node rm ${node.id}"`;
  }
  // The manager that answered belongs to this swarm. That explains the outage only if it is the node itself, and the
  // cluster store does not list the node as a manager. If the store does, perhaps only the node's agent is late.
  if (nodeId !== node.id || node.manager_status) return undefined;
  return `in another swarm: it is still a manager of this swarm as it was before a restore or "--force-new-cluster". Stop swarmd there, run "rm -r /var/lib/swarm/raft", and start it again`;
}
