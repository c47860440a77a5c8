/**
 * Detects nodes that are down because their host belongs to another swarm now: the host may be a manager of a different
 * swarm, or still run this swarm as it was before a restore.
 *
 * Owns: periodic connections to the hosts of nodes that are down, and the reasons stored in these nodes' messages.
 * Never: changes a node's state; learns anything about a host without a manager, since workers have no open port.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { messageOf, SwarmError } from '../../../lib/errors.js';
import { unlessAborted } from '../../../lib/within.js';
import { nodeReason } from '../../../model/reasons.js';
import { makeNode } from '../../../proto/objects.js';
import { formatAddr } from '../../../proto/rpc/address.js';
import type { NodeCertificateFacts } from '../../../proto/rpc/certificate.js';
import type { Node } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { SideJobs } from '../../loops/side-jobs.js';
import type { LeaderLoop, StoreView } from '../../store/types.js';

const LOOK_EVERY: Millis = 30_000;
/**
 * Each handshake takes about half a millisecond of the leader's only thread, and thousands of nodes may be down
 * together.
 */
const HOSTS_AT_ONCE = 50;

/** The identity in a manager's certificate. */
export type Answer = Pick<NodeCertificateFacts, 'nodeId' | 'clusterId'>;

interface Options extends LoopOptions {
  /** Returns the identity of the manager that answers at host:port, or undefined. */
  ask: (addr: string) => Promise<Answer | undefined>;
  /** The port that most managers of this cluster use. */
  port: number;
}

export class TakenOver implements LeaderLoop {
  readonly name = 'taken-over';
  readonly #options: Options;
  #jobs: SideJobs | undefined;

  constructor(options: Options) {
    this.#options = options;
  }
  start(): void {
    this.#jobs = new SideJobs(this.#options);
    this.#jobs.start(this.name, (stopping) => this.#run(stopping));
  }
  async stop(): Promise<void> {
    await this.#jobs?.stop();
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { store, clock } = this.#options;
    for (;;) {
      await sleep(clock, LOOK_EVERY, stopping);
      const down = [...store.view.nodes.values()].filter(isUnexplained);
      while (down.length > 0 && !stopping.aborted) await this.#look(down.splice(0, HOSTS_AT_ONCE), stopping);
    }
  }

  async #look(nodes: readonly Node[], stopping: AbortSignal): Promise<void> {
    const { ask, port } = this.#options;
    const asked = nodes.map(({ manager_status: manager, status }) =>
      ask(manager?.addr || formatAddr({ host: status.addr, port })),
    );
    // A host that is off does not answer for seconds, and this manager's next term cannot begin before this loop ends.
    const answers = await unlessAborted(Promise.all(asked), stopping);
    await Promise.all(nodes.map((node, i) => this.#explain(node, answers[i])));
  }

  async #explain(node: Node, answer: Answer | undefined): Promise<void> {
    const { store, log } = this.#options;
    const message = answer && whyDown(node, answer, store.view);
    if (message === undefined) return;
    try {
      await store.update((view) => {
        const now = view.nodes.get(node.id);
        if (!now || !isUnexplained(now)) return [];
        const status = { ...now.status, message, reason_code: 'in_another_swarm' };
        return [{ action: 'update', kind: 'node', object: makeNode({ ...now, status }) }];
      });
      // The node may have returned before its host answered.
      if (store.view.nodes.get(node.id)?.status.message === message) log.warn({ node: node.id }, message);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.info({ node: node.id, reason: messageOf(error) }, 'cannot store yet why a node is down');
    }
  }
}

const isUnexplained = ({ status }: Node): boolean =>
  status.state === 'down' && status.addr !== '' && nodeReason(status) !== 'in_another_swarm';

/**
 * Returns the status message for the node, or undefined if the identity of the manager at its address explains nothing.
 */
export function whyDown(node: Node, { nodeId, clusterId }: Answer, view: StoreView): string | undefined {
  if (clusterId !== view.cluster()?.id) {
    if (!/^\w{1,64}$/.test(clusterId)) return undefined; // untrusted: the remote host chose it
    return `in another swarm: its host is a manager of swarm ${clusterId} now. If it is not to return, run "swarm node rm ${node.id}"`;
  }
  // If the node is a manager of this swarm, perhaps only its agent is late.
  if (nodeId !== node.id || node.manager_status) return undefined;
  return `in another swarm: it is still a manager of this swarm as it was before a restore or "--force-new-cluster". Stop swarmd there, run "rm -r /var/lib/swarm/raft", and start it again`;
}
