/**
 * Finds the programs that listen on ports of the nodes' hosts. The kernel announces no new listener, so only a node that
 * looks at that moment knows them. Each answer also has all ports of its node. For a short time afterwards, only the
 * nodes that had a requested port are asked, so that many new ports in a row do not each cost a query of all nodes.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import type { FindListenersRequest } from '../../../proto/gen/swarm/v1/FindListenersRequest.js';
import type { FindListenersResponse } from '../../../proto/gen/swarm/v1/FindListenersResponse.js';
import type { NetworkReport } from '../../../proto/gen/swarm/v1/NetworkReport.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { Node } from '../../../proto/types.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { StoreView } from '../../store/types.js';

/** Allows 50 queries a second in a swarm of any size. A small one reuses no answer for a user's next command. */
const ANSWER_LIFETIME_PER_NODE: Millis = 20;

export interface ListenerFinderOptions {
  view: StoreView;
  clock: Clock;
  /** Resolves with undefined if the node does not answer soon. */
  query: (
    nodeId: string,
    ports: readonly string[],
  ) => Promise<Pick<NetworkReport, 'listeners' | 'listening_ports'> | undefined>;
}

export class ListenerFinder {
  readonly #options: ListenerFinderOptions;
  /** Concurrent requests share a round. */
  readonly #rounds = new SingleFlight(() => this.#runRound());
  readonly #requestedPorts = new Set<string>();
  /** All ports on which something listens, by node id. A node that is missing has not told them. */
  readonly #knownPorts = new Map<string, ReadonlySet<string>>();
  #knownUntil: Millis = -Infinity;

  constructor(options: ListenerFinderOptions) {
    this.#options = options;
  }

  /** Leaves out the containers of tasks. */
  async find({ ports }: FindListenersRequest): Promise<FindListenersResponse> {
    const wanted = new Set(ports);
    for (const port of wanted) this.#requestedPorts.add(port);
    return { listeners: (await this.#rounds.request()).filter(({ port }) => wanted.has(port)) };
  }

  async #runRound(): Promise<NodeListener[]> {
    const { view, clock } = this.#options;
    const ports = [...this.#requestedPorts];
    this.#requestedPorts.clear();
    if (clock.monotonic() >= this.#knownUntil) {
      this.#knownPorts.clear();
      this.#knownUntil = clock.monotonic() + view.nodes.size * ANSWER_LIFETIME_PER_NODE;
    }
    const mayListen = ({ id }: Node): boolean => ports.some((port) => this.#knownPorts.get(id)?.has(port) ?? true);
    const asked = [...view.nodes.values()].filter(mayListen);
    return (await Promise.all(asked.map((node) => this.#askNode(node, ports)))).flat();
  }

  async #askNode(node: Node, ports: readonly string[]): Promise<NodeListener[]> {
    const { view, query } = this.#options;
    const { listeners = [], listening_ports: all } = (await query(node.id, ports)) ?? {};
    if (all) this.#knownPorts.set(node.id, new Set(all.ports));
    const isTaskPort = (port: string): boolean =>
      [...view.tasks.byNode(node.id)].some(({ status }) =>
        status.port_status.some(({ protocol, published_port }) => port === `${protocol}/${published_port}`),
      );
    return listeners.filter(({ port }) => !isTaskPort(port)).map((each) => ({ ...each, hostname: getNodeName(node) }));
  }
}
