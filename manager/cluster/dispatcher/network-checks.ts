/**
 * Queries the network state that each node has applied, and reports the differences from the stored state (`swarm
 * network verify`). Both states are compared as lists of "facts", which each describe one piece of network
 * configuration.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage, ignoreCodes, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { canonicalizeAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { describeNetworkFact } from '../../../model/network/fact-text.js';
import { createFact, computeNetworkFacts, getNetworkFactKey } from '../../../model/network/facts.js';
import { listBrokenPaths } from '../../../model/network/paths.js';
import { isValidHostAddress } from '../../../model/network/reach.js';
import { formatForDisplay } from '../../../proto/check.js';
import type { CheckedNetworks } from '../../../proto/gen/swarm/v1/CheckedNetworks.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkReport } from '../../../proto/gen/swarm/v1/NetworkReport.js';
import type { NodeNetworks } from '../../../proto/gen/swarm/v1/NodeNetworks.js';
import type { VerifyNetworksResponse } from '../../../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import type { Node } from '../../../proto/types.js';
import type { Store, StoreView } from '../../store/types.js';
import { computeNodeRecords } from '../sessions/networks/node-networks.js';
import type { NetworkProjection } from '../sessions/networks/projection.js';
import { getDataPathAddr } from '../sessions/networks/records.js';
import { ListenerFinder } from './listener-finder.js';
import { NetworkPathTester } from './path-tests.js';

/**
 * A node reads its kernel's state, which takes some hundredths of a second for each thousand facts. It waits up to 14 s
 * for peers that do not answer its probes.
 */
const RESPONSE_TIMEOUT: Millis = 20_000;
/** A silent node must not hold up a change of a service. */
const LISTENERS_TIMEOUT: Millis = 2_000;
/**
 * While services change, the desired state has often changed by the time that a node's answer arrives. The node is then
 * asked again, up to this many attempts.
 */
const ATTEMPTS_MAX = 5;

/**
 * Each answer may have some hundred kilobytes, and passes through the stream on which a manager relays its agents to
 * the leader.
 */
const NODE_CONCURRENCY = 100;

export interface NetworkCheckerOptions {
  store: Store;
  view: StoreView;
  clock: Clock;
  random: Random;
  sendTo: (nodeId: string, message: ManagerMessageInput) => boolean;
  /**
   * Returns the desired network state, derived from the cluster store. Its records are divided into groups, and each
   * node needs only some of the groups. Each group has a change log, whose `changedAt` is the raft index of the group's
   * last change.
   */
  projection: () => NetworkProjection;
}

interface CheckResponse {
  report: NetworkReport;
  /** The node had applied all network changes up to this raft index when it ran the check. 0: unknown. */
  index: number;
}

/** The facts that a node has reported, by their keys. */
type ReportedFacts = ReadonlyMap<string, NetworkFact>;

export class NetworkChecker {
  /** Tests the network paths between nodes, by having them probe each other. */
  readonly paths: NetworkPathTester;
  readonly listeners: ListenerFinder;
  readonly #options: NetworkCheckerOptions;
  readonly #pendingChecks = new Map<string, (response: CheckResponse | Error) => void>();

  constructor(options: NetworkCheckerOptions) {
    this.#options = options;
    this.paths = new NetworkPathTester({
      ...options,
      probe: async (nodeId, peer_ids) => (await this.#queryNode(nodeId, { peer_ids })).report.paths,
    });
    this.listeners = new ListenerFinder({
      ...options,
      query: (nodeId, ports) =>
        this.#queryNode(nodeId, { ports, timeout: LISTENERS_TIMEOUT }).then(
          ({ report }) => report,
          ignoreCodes('UNREACHABLE'),
        ),
    });
  }

  handleResponse({ report, index }: CheckedNetworks): void {
    if (report) this.#pendingChecks.get(report.check_id)?.({ report, index });
  }
  /** Fails all pending checks. Called when this manager stops leading. */
  stop(error: Error): void {
    for (const settle of this.#pendingChecks.values()) settle(error);
  }

  /** Compares each node's applied network state with the desired state. Sorts the results by hostname. */
  async verifyAll(): Promise<VerifyNetworksResponse> {
    const queue = [...this.#options.view.nodes.values()];
    const nodes: NodeNetworks[] = [];
    const drainQueue = async (): Promise<void> => {
      for (let node = queue.pop(); node; node = queue.pop()) nodes.push(await this.#verify(node));
    };
    await Promise.all(Array.from({ length: NODE_CONCURRENCY }, drainQueue));
    return { nodes: nodes.sort((a, b) => (a.hostname < b.hostname ? -1 : a.hostname > b.hostname ? 1 : 0)) };
  }

  async #verify(node: Node): Promise<NodeNetworks> {
    const { id, description } = node;
    const hostname = description?.hostname ?? '';
    const emptyResult = { node_id: id, hostname, facts: 0, missing: [], surplus: [], notes: [], err: '' };
    const addr = getDataPathAddr(node);
    if (addr !== '' && !isValidHostAddress(addr))
      return { ...emptyResult, err: `no other node can reach it at ${formatForDisplay(addr)}` };
    try {
      for (let attempt = 1; ; attempt++) {
        const { report, index } = await this.#queryNode(id);
        const projection = this.#options.projection();
        const hasGroupChanged = (group: string): boolean => (projection.findLog(group)?.changedAt ?? 0) > index;
        if ((index === 0 || [...projection.computeNodeGroups(id)].some(hasGroupChanged)) && attempt < ATTEMPTS_MAX)
          continue;
        const reported = new Map(report.coded_facts.map((fact) => [getNetworkFactKey(fact), fact]));
        const expected = computeNetworkFacts(computeNodeRecords(projection, id), id);
        const lists = truncateLists({
          ...diffFacts(expected, this.#dropFirewallGuesses(node, reported)),
          notes: report.notes,
        });
        return { ...emptyResult, facts: expected.length, ...lists, err: report.err };
      }
    } catch (error) {
      return { ...emptyResult, err: getErrorMessage(error) };
    }
  }

  /**
   * When a peer does not answer a node's probes, the node guesses that a firewall is the cause, and reports that as a
   * `silent` fact. Drops these guesses if the node or the peer has reported the real cause, a routing problem.
   */
  #dropFirewallGuesses(node: Node, reported: ReportedFacts): ReportedFacts {
    const guesses = listBrokenPaths(node, this.#options.view.nodes)
      .filter(({ cause }) => cause === 'routing')
      .map(({ to, path }) =>
        getNetworkFactKey(createFact.silent(canonicalizeAddress(getDataPathAddr(to)), path.port, path.encrypted)),
      );
    return new Map([...reported].filter(([key]) => !guesses.includes(key)));
  }

  async #queryNode(
    nodeId: string,
    {
      ports = [],
      peer_ids = [],
      timeout = RESPONSE_TIMEOUT,
    }: { ports?: readonly string[]; peer_ids?: string[]; timeout?: Millis } = {},
  ): Promise<CheckResponse> {
    const { clock, random, sendTo } = this.#options;
    const check_id = generateId(random);
    let cancel = (): void => {};
    const response = await new Promise<CheckResponse | Error>((resolve) => {
      this.#pendingChecks.set(check_id, resolve);
      const timeoutDetail = `no answer within ${timeout / 1000} s`;
      cancel = clock.after(timeout, () => resolve(swarmError('UNREACHABLE', { addr: 'it', detail: timeoutDetail })));
      if (!sendTo(nodeId, { network_check: { check_id, ports: [...ports], peer_ids } }))
        resolve(swarmError('UNREACHABLE', { addr: 'it', detail: 'it is not connected to a manager' }));
    });
    cancel();
    this.#pendingChecks.delete(check_id);
    if (response instanceof Error) throw response;
    return response;
  }
}

/**
 * Limits the size of the lists: a node may report anything, and the response must hold the differences of all nodes.
 */
function truncateLists({ missing, surplus, notes }: ResultLists): ResultLists {
  let bytesLeft = limits.network_differences_bytes_max;
  const truncate = (lines: readonly string[]): string[] => {
    const fitCount = lines.findIndex((line) => (bytesLeft -= Buffer.byteLength(line)) < 0);
    return fitCount < 0 ? [...lines] : [...lines.slice(0, fitCount), `and ${lines.length - fitCount} more`];
  };
  return { missing: truncate(missing), surplus: truncate(surplus), notes: truncate(notes) };
}

type ResultLists = FactDiff & { notes: string[] };
interface FactDiff {
  missing: string[];
  surplus: string[];
}

/** Compares the facts by their keys, and returns the sorted sentences of those that differ. */
function diffFacts(expected: readonly NetworkFact[], reported: ReportedFacts): FactDiff {
  const expectedKeys = new Set(expected.map(getNetworkFactKey));
  return {
    missing: expected
      .filter((fact) => !reported.has(getNetworkFactKey(fact)))
      .map(describeNetworkFact)
      .sort(),
    surplus: [...reported].flatMap(([key, fact]) => (expectedKeys.has(key) ? [] : describeNetworkFact(fact))).sort(),
  };
}
