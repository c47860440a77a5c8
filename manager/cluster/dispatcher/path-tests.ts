/** Tests the overlay network paths from a node to the other nodes, before any task needs them (`swarm node add`). */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { PATHS_LEVEL } from '../../../model/features/table.js';
import { isResponsive } from '../../../model/network/paths.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { TestPathsRequest } from '../../../proto/gen/swarm/v1/TestPathsRequest.js';
import type { TestPathsResponse } from '../../../proto/gen/swarm/v1/TestPathsResponse.js';
import type { Node } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { Store } from '../../store/types.js';
import { ingressOf } from '../sessions/networks/records.js';

/**
 * A failed test is retried for this long, since nodes first have to create their ingress network and try the endpoints
 * of their WireGuard tunnels.
 */
const PATIENCE: Millis = 38_000;
const PAUSE: Millis = 250;

export interface PathTestsOptions {
  store: Store;
  clock: Clock;
  /** Asks a node to probe these peers. Throws UNREACHABLE. */
  probe: (nodeId: string, peerIds: string[]) => Promise<NetworkPath[]>;
}

export class PathTests {
  readonly #options: PathTestsOptions;
  #running = 0;

  constructor(options: PathTestsOptions) {
    this.#options = options;
  }

  async test({ node_id: nodeId }: TestPathsRequest): Promise<TestPathsResponse> {
    const { view } = this.#options.store;
    const node = view.nodes.get(nodeId);
    const untested = (why: string): TestPathsResponse => ({ paths: [], untested: why });
    if (!node) return untested('it is not a node of this swarm');
    if (Math.min(clusterLevel(view), node.description?.feature_level ?? 0) < PATHS_LEVEL)
      return untested('it or a manager runs an older version');
    if (!ingressOf(view)) return untested('the swarm has no ingress network');
    if (!canAnswer(node)) return untested(node.description?.network_problem || 'it does not answer the managers');
    const others = [...view.nodes.values()].filter((other) => other !== node && canAnswer(other));
    const peerIds = others.slice(0, limits.network_paths_per_turn).map(({ id }) => id);
    if (peerIds.length === 0) return untested('no other node can use overlay networks now');
    this.#running++;
    try {
      await this.storeState();
      const paths = await this.#probe(nodeId, peerIds);
      return paths.length > 0 ? { paths, untested: '' } : untested('it has sent no probes: see "swarm network verify"');
    } finally {
      this.#running--;
      await this.storeState();
    }
  }

  /**
   * Stores whether a test is running. A new leader calls it too, since the previous leader may have failed during a
   * test.
   */
  storeState(): Promise<void> {
    return this.#options.store.update((view) => {
      const [cluster, tests_paths] = [view.cluster(), this.#running > 0];
      if (!cluster || cluster.tests_paths === tests_paths) return [];
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, tests_paths } }];
    });
  }

  async #probe(nodeId: string, peerIds: string[]): Promise<NetworkPath[]> {
    const { clock, probe } = this.#options;
    const deadline = clock.monotonic() + PATIENCE;
    for (;;) {
      const paths = await probe(nodeId, peerIds);
      const isComplete = peerIds.every((id) => paths.some(({ node_id }) => node_id === id));
      if (clock.monotonic() >= deadline || (isComplete && paths.every(({ carried }) => carried > 0))) return paths;
      await sleep(clock, PAUSE);
    }
  }
}

const canAnswer = (node: Node): boolean => isResponsive(node) && !node.description?.network_problem;
