/**
 * Tests whether a node can reach the other nodes over the overlay network, before any task depends on that. `swarm
 * join` and `swarm node add` run the test. A `NetworkPath` is the result for one peer node.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import {
  findEncryptionProblem,
  getClusterEncryptionMode,
  getEffectiveEncryptionMode,
} from '../../../model/network/encryption.js';
import { isResponsive } from '../../../model/network/paths.js';
import { assertNoTunnelProblems, listTunnelProblems } from '../../../model/network/tunnels.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { TestPathsRequest } from '../../../proto/gen/swarm/v1/TestPathsRequest.js';
import type { TestPathsResponse } from '../../../proto/gen/swarm/v1/TestPathsResponse.js';
import type { Cluster, Node } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { findIngressNetwork } from '../sessions/networks/records.js';

/**
 * A failed test is retried for this long, since nodes first have to create their ingress network and try the endpoints
 * of their WireGuard tunnels.
 */
const TEST_TIMEOUT: Millis = 38_000;
const RETRY_DELAY: Millis = 250;

export interface NetworkPathTesterOptions {
  store: Store;
  clock: Clock;
  /** Asks a node to probe these peers, and returns the state of its network path to each. Throws UNREACHABLE. */
  probe: (nodeId: string, peerIds: string[]) => Promise<NetworkPath[]>;
}

export class NetworkPathTester {
  readonly #options: NetworkPathTesterOptions;
  #runningTests = 0;

  constructor(options: NetworkPathTesterOptions) {
    this.#options = options;
  }

  async test({ node_id: nodeId }: TestPathsRequest): Promise<TestPathsResponse> {
    const { view } = this.#options.store;
    const node = view.nodes.get(nodeId);
    const skipTest = (why: string): TestPathsResponse => ({ paths: [], untested: why });
    if (!node) return skipTest('it is not a node of this swarm');
    if (!findIngressNetwork(view)) return skipTest('the swarm has no ingress network');
    const findObstacle = (end: Node): string | undefined => findProbeObstacle(end, view.cluster());
    const obstacle = findObstacle(node);
    if (obstacle !== undefined) return skipTest(obstacle);
    const others = [...view.nodes.values()].filter((other) => other !== node && findObstacle(other) === undefined);
    const peerIds = others.slice(0, limits.network_paths_per_turn).map(({ id }) => id);
    if (peerIds.length === 0) return skipTest('no other node can use overlay networks now');
    this.#runningTests++;
    try {
      await this.storeState();
      const paths = await this.#probeUntilPassing(nodeId, peerIds);
      return paths.length > 0 ? { paths, untested: '' } : skipTest('it has sent no probes: see "swarm network verify"');
    } finally {
      this.#runningTests--;
      await this.storeState();
    }
  }

  /** Throws TUNNEL_MISSING if the swarm requires encryption, and the node has no tunnel to some others. */
  async checkTunnels(nodeId: string): Promise<void> {
    const { view } = this.#options.store;
    if (getEffectiveEncryptionMode(view.cluster(), view.nodes.size) !== 'required') return;
    const { paths } = await this.test({ node_id: nodeId });
    const node = view.nodes.get(nodeId);
    assertNoTunnelProblems(node ? listTunnelProblems(node, view.nodes, paths) : []);
  }

  /**
   * Stores whether a test is running (`tests_paths` in the cluster object). While that is set, all nodes have the
   * ingress network, over which the probes travel. A new leader calls this too, since the previous leader may have
   * failed during a test.
   */
  storeState(): Promise<void> {
    return this.#options.store.update((view) => {
      const [cluster, tests_paths] = [view.cluster(), this.#runningTests > 0];
      if (!cluster || cluster.tests_paths === tests_paths) return [];
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, tests_paths } }];
    });
  }

  /**
   * Probes until every peer has a network path that has carried a packet (`carried` is the size of the largest one), or
   * until the timeout.
   */
  async #probeUntilPassing(nodeId: string, peerIds: string[]): Promise<NetworkPath[]> {
    const { clock, probe } = this.#options;
    const deadline = clock.monotonic() + TEST_TIMEOUT;
    for (;;) {
      const paths = await probe(nodeId, peerIds);
      const isComplete = peerIds.every((id) => paths.some(({ node_id }) => node_id === id));
      if (clock.monotonic() >= deadline || (isComplete && paths.every(({ carried }) => carried > 0))) return paths;
      await sleep(clock, RETRY_DELAY);
    }
  }
}

/** Returns why the node can neither send nor answer probes, or undefined if it can. */
function findProbeObstacle(node: Node, cluster: Cluster | undefined): string | undefined {
  if (!isResponsive(node)) return 'it does not answer the managers';
  if (node.description?.network_problem) return node.description.network_problem;
  return getClusterEncryptionMode(cluster) === 'required' ? findEncryptionProblem(node) : undefined;
}
