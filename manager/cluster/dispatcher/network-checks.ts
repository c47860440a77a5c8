/**
 * Queries the network state that each node has applied, and reports the differences from the stored state (`swarm
 * network verify`). Both states are compared as lists of "facts": lines of text that each describe one piece of network
 * configuration.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { canonicalAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { CODED_FACTS_LEVEL } from '../../../model/features/table.js';
import { describeNetworkFact } from '../../../model/network/fact-text.js';
import { facts, factsOf, getNetworkFactKey, type NetworkRecords } from '../../../model/network/facts.js';
import { toLegacyFactLine } from '../../../model/network/legacy-fact-lines.js';
import { brokenPathsOf } from '../../../model/network/paths.js';
import { isOfHost } from '../../../model/network/reach.js';
import { shown } from '../../../proto/check.js';
import type { CheckedNetworks } from '../../../proto/gen/swarm/v1/CheckedNetworks.js';
import type { FindListenersRequest } from '../../../proto/gen/swarm/v1/FindListenersRequest.js';
import type { FindListenersResponse } from '../../../proto/gen/swarm/v1/FindListenersResponse.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkReport } from '../../../proto/gen/swarm/v1/NetworkReport.js';
import type { NodeNetworks } from '../../../proto/gen/swarm/v1/NodeNetworks.js';
import type { PortListener } from '../../../proto/gen/swarm/v1/PortListener.js';
import type { VerifyNetworksResponse } from '../../../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import type { Node } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { nodeName } from '../../rules/objects/resolve.js';
import type { Store, StoreView } from '../../store/types.js';
import { recordsFor } from '../sessions/networks/node-networks.js';
import type { NetworkProjection } from '../sessions/networks/projection.js';
import { dataPathOf } from '../sessions/networks/records.js';
import { PathTests } from './path-tests.js';

/**
 * A node reads its kernel's state, which takes some hundredths of a second for each thousand facts. It waits up to 14 s
 * for peers that do not answer its probes.
 */
const ANSWER_TIMEOUT: Millis = 20_000;
const LISTENERS_TIMEOUT: Millis = 2_000;
/** While services change, the expected state has often changed when the answer arrives. */
const ATTEMPTS = 5;

/** Each answer may have some hundred kilobytes, and passes through the link of a manager. */
const NODES_AT_ONCE = 100;

export interface ChecksOptions {
  store: Store;
  view: StoreView;
  clock: Clock;
  random: Random;
  sendTo: (nodeId: string, message: ManagerMessageInput) => boolean;
  projection: () => NetworkProjection;
}

interface Answer {
  report: NetworkReport;
  /** The node had applied all network changes up to this store index when it ran the check. 0: unknown. */
  index: number;
}

/** The facts that a node has reported, in either form. */
interface ReportedFacts {
  /** Returns the key that the fact has in `sentences`, if the node has reported it. */
  getKey: (fact: NetworkFact) => string;
  /** By key, a function that returns the fact's sentence: few are ever printed. */
  sentences: ReadonlyMap<string, () => string>;
}

export class NetworkChecks {
  readonly paths: PathTests;
  readonly #options: ChecksOptions;
  readonly #asked = new Map<string, (answer: Answer | Error) => void>();

  constructor(options: ChecksOptions) {
    this.#options = options;
    this.paths = new PathTests({
      ...options,
      probe: async (nodeId, peer_ids) => (await this.#ask(nodeId, { peer_ids })).report.paths,
    });
  }

  answered({ report, index }: CheckedNetworks): void {
    if (report) this.#asked.get(report.check_id)?.({ report, index });
  }
  /** Fails all pending checks. Called when this manager stops leading. */
  stop(error: Error): void {
    for (const settle of this.#asked.values()) settle(error);
  }

  /** Compares each node's applied network state with the desired state. Sorts the results by hostname. */
  async verifyAll(): Promise<VerifyNetworksResponse> {
    const rest = [...this.#options.view.nodes.values()];
    const nodes: NodeNetworks[] = [];
    const verifyRest = async (): Promise<void> => {
      for (let node = rest.pop(); node; node = rest.pop()) nodes.push(await this.#verify(node));
    };
    await Promise.all(Array.from({ length: NODES_AT_ONCE }, verifyRest));
    return { nodes: nodes.sort((a, b) => (a.hostname < b.hostname ? -1 : a.hostname > b.hostname ? 1 : 0)) };
  }
  /** Returns the programs that listen on the ports of the nodes' hosts, without the containers of tasks. */
  async findListeners({ ports }: FindListenersRequest): Promise<FindListenersResponse> {
    const { view } = this.#options;
    const found = await Promise.all(
      [...view.nodes.values()].map(async (node) => {
        const own = [...view.tasks.byNode(node.id)].flatMap(({ status }) => status.port_status);
        const isOwn = (port: string): boolean =>
          own.some(({ protocol, published_port }) => port === `${protocol}/${published_port}`);
        const listeners = (await this.#listeners(node, ports)).filter(({ port }) => !isOwn(port));
        return listeners.map((listener) => ({ ...listener, hostname: nodeName(node) }));
      }),
    );
    return { listeners: found.flat() };
  }

  async #verify(node: Node): Promise<NodeNetworks> {
    const { id, description } = node;
    const hostname = description?.hostname ?? '';
    const found = { node_id: id, hostname, facts: 0, missing: [], surplus: [], notes: [], err: '' };
    const addr = dataPathOf(node);
    if (addr !== '' && !isOfHost(addr)) return { ...found, err: `no other node can reach it at ${shown(addr)}` };
    try {
      for (let attempt = 1; ; attempt++) {
        const { report, index } = await this.#ask(id);
        const projection = this.#options.projection();
        const hasChanged = (group: string): boolean => (projection.logOf(group)?.changedAt ?? 0) > index;
        if ((index === 0 || [...projection.groupsOf(id)].some(hasChanged)) && attempt < ATTEMPTS) continue;
        const reported = readReportedFacts(report);
        const expected = factsFor(reported, recordsFor(projection, id), id);
        const lists = shortened({
          ...differences(expected, this.#withoutGuesses(node, reported)),
          notes: report.notes,
        });
        return { ...found, facts: expected.length, ...lists, err: report.err };
      }
    } catch (error) {
      return { ...found, err: messageOf(error) };
    }
  }

  /**
   * A node blames a firewall for a peer that does not answer. Drops these facts if the node or the peer has reported
   * the real cause, a routing problem.
   */
  #withoutGuesses(node: Node, { getKey, sentences }: ReportedFacts): ReportedFacts {
    const guesses = brokenPathsOf(node, this.#options.view.nodes)
      .filter(({ cause }) => cause === 'routing')
      .map(({ to, path }) => getKey(facts.silent(canonicalAddress(dataPathOf(to)), path.port, path.encrypted)));
    return { getKey, sentences: new Map([...sentences].filter(([key]) => !guesses.includes(key))) };
  }

  /**
   * Returns the programs on the node's host that listen on the ports. Returns none if the node does not answer soon: a
   * service must not wait for a warning.
   */
  async #listeners({ id }: Node, ports: readonly string[]): Promise<readonly PortListener[]> {
    try {
      return (await this.#ask(id, { ports, timeout: LISTENERS_TIMEOUT })).report.listeners;
    } catch (error) {
      if (hasCode(error, 'UNREACHABLE')) return [];
      throw error;
    }
  }

  async #ask(
    nodeId: string,
    {
      ports = [],
      peer_ids = [],
      timeout = ANSWER_TIMEOUT,
    }: { ports?: readonly string[]; peer_ids?: string[]; timeout?: Millis } = {},
  ): Promise<Answer> {
    const { clock, random, sendTo, view } = this.#options;
    const wants_coded_facts = clusterLevel(view) >= CODED_FACTS_LEVEL;
    const check_id = newId(random);
    let cancel = (): void => {};
    const answer = await new Promise<Answer | Error>((resolve) => {
      this.#asked.set(check_id, resolve);
      const silent = `no answer within ${timeout / 1000} s`;
      cancel = clock.after(timeout, () => resolve(swarmError('UNREACHABLE', { addr: 'it', detail: silent })));
      if (!sendTo(nodeId, { network_check: { check_id, ports: [...ports], peer_ids, wants_coded_facts } }))
        resolve(swarmError('UNREACHABLE', { addr: 'it', detail: 'it is not connected to a manager' }));
    });
    cancel();
    this.#asked.delete(check_id);
    if (answer instanceof Error) throw answer;
    return answer;
  }
}

/** A node sends lines if it is older, or if the request has not asked for codes. */
function readReportedFacts({ coded_facts: coded, facts: lines }: NetworkReport): ReportedFacts {
  if (coded.length === 0)
    return { getKey: toLegacyFactLine, sentences: new Map(lines.map((line) => [line, () => line])) };
  const sentences = new Map(coded.map((fact) => [getNetworkFactKey(fact), () => describeNetworkFact(fact)]));
  return { getKey: getNetworkFactKey, sentences };
}

/**
 * Returns the facts that the node's version should have. While a swarm is updated, some nodes have an older version
 * without the endpoints' `lasting_names`, which is not an error.
 */
function factsFor({ getKey, sentences }: ReportedFacts, records: NetworkRecords, nodeId: string): NetworkFact[] {
  const current = factsOf(records, nodeId);
  const keys = current.map(getKey);
  if (keys.every((key) => sentences.has(key))) return current;
  const earlier = factsOf(withoutLastingNames(records), nodeId);
  const known = new Set(earlier.map(getKey));
  return keys.some((key) => !known.has(key) && sentences.has(key)) ? current : earlier;
}

function withoutLastingNames(records: NetworkRecords): NetworkRecords {
  const endpoints = [...records.endpoints.values()].map((each) => ({ ...each, lasting_names: [] }));
  return { ...records, endpoints: new Map(endpoints.map((each) => [each.key, each])) };
}

/**
 * Limits the size of the lists: a node may report anything, and the response must hold the differences of all nodes.
 */
function shortened({ missing, surplus, notes }: Lists): Lists {
  let left = limits.network_differences_bytes_max;
  const shorten = (lines: readonly string[]): string[] => {
    const fits = lines.findIndex((line) => (left -= Buffer.byteLength(line)) < 0);
    return fits < 0 ? [...lines] : [...lines.slice(0, fits), `and ${lines.length - fits} more`];
  };
  return { missing: shorten(missing), surplus: shorten(surplus), notes: shorten(notes) };
}

type Lists = Differences & { notes: string[] };
interface Differences {
  missing: string[];
  surplus: string[];
}

/** Compares the facts by their keys, and returns the sorted sentences of those that differ. */
function differences(expected: readonly NetworkFact[], { getKey, sentences }: ReportedFacts): Differences {
  const expectedKeys = new Set(expected.map(getKey));
  return {
    missing: expected
      .filter((fact) => !sentences.has(getKey(fact)))
      .map(describeNetworkFact)
      .sort(),
    surplus: [...sentences].flatMap(([key, describe]) => (expectedKeys.has(key) ? [] : describe())).sort(),
  };
}
