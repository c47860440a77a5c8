/**
 * The DNS server for the containers of this node. It listens at the gateway of each overlay network, where the engine's
 * resolver forwards the names that it does not know.
 */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { NetworkRecords } from '../../../model/network/facts.js';
import { toAddressRecord, type QuerySource, resolveQuery, canReachOutside, filterByQueryType } from './answer.js';
import { DnsForwarder } from './forward.js';
import { DnsListenerSet } from './listeners.js';
import { type DnsQuery, rcodes, parseQuery, buildReply } from './message.js';
import { type DnsClient, DnsNameTable } from './names.js';
import type { PendingNameChanges } from './scope.js';
import { HostResolvConf } from './resolv-conf.js';
import { NAME_SERVER_PORT } from '../../../host/network/dns-rules.js';
import { TaskUpstreamCache } from '../../migrations/name-servers.js';
import type { TaskNameServers } from './upstreams.js';

const DNS_PORT = 53;

const NO_UPSTREAM_SERVERS: TaskNameServers = { specified: () => [], ofContainer: () => Promise.resolve([]) };

const NO_RECORDS: NetworkRecords = {
  networks: new Map(),
  endpoints: new Map(),
  services: new Map(),
  ports: new Map(),
  peers: new Map(),
};

/**
 * Resolves a DNS name that only the local engine knows. `source` is the address of the container that asks, and
 * `isStandalone` says that this container belongs to no task.
 */
type EngineNameLookup = (source: string, name: string, isStandalone: boolean) => Promise<readonly string[]>;

export class NameServer {
  readonly #random: Random;
  readonly #log: Log;
  readonly #listeners: DnsListenerSet;
  readonly #forwarder: DnsForwarder;
  readonly #resolvConf: HostResolvConf;
  readonly #taskUpstreams: TaskUpstreamCache;
  readonly #lookUpEngineName: EngineNameLookup;
  /** For each query that is being forwarded, a function that abandons it. */
  readonly #pendingForwards = new Set<() => void>();
  #isClosed = false;
  #table = new DnsNameTable(NO_RECORDS, '');

  /**
   * - `servers` finds the upstream servers of tasks, for names that are not ours. The host's servers are the default.
   * - `lookUpEngineName` serves the containers that query us instead of their engine: standalone ones
   *   (`docker run`), and tasks that are only in internal networks.
   * - `port` is for tests. It replaces our own port and that of the upstream servers.
   */
  constructor(options: {
    clock: Clock;
    random: Random;
    log: Log;
    servers?: TaskNameServers;
    lookUpEngineName?: EngineNameLookup;
    resolvConf?: string;
    port?: number;
  }) {
    this.#lookUpEngineName = options.lookUpEngineName ?? (() => Promise.resolve([]));
    const { clock, random, log, servers = NO_UPSTREAM_SERVERS, resolvConf = '/etc/resolv.conf', port } = options;
    this.#random = random;
    this.#log = log;
    this.#listeners = new DnsListenerSet({
      port: port ?? NAME_SERVER_PORT,
      clock,
      log,
      serve: (message, querySource) => this.#handleQuery(message, querySource),
    });
    this.#taskUpstreams = new TaskUpstreamCache(servers, log);
    this.#forwarder = new DnsForwarder({ clock, random, port: port ?? DNS_PORT });
    this.#resolvConf = new HostResolvConf({ path: resolvConf, clock, log });
  }

  /**
   * Opens and closes sockets, so that the server listens at exactly these addresses: the gateways of networks whose
   * bridges exist. Resolves with the errors; "" if there are none. The next call retries failed addresses.
   */
  listen(gateways: readonly string[]): Promise<string> {
    return this.#listeners.listen(gateways);
  }
  /**
   * Replaces the managers' records (networks, services and endpoints) from which DNS names are resolved. `changes`
   * describes the record changes that are not yet applied to this node's kernel. The call is cheap, because the table
   * of DNS names is only computed at the first query.
   */
  update(records: NetworkRecords, nodeId: string, changes?: PendingNameChanges): void {
    this.#table = new DnsNameTable(records, nodeId, changes);
  }
  /** Open queries get no reply, so that their clients repeat them for the next swarmd process. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const abandon of this.#pendingForwards) abandon();
    this.#forwarder.close();
    await this.#listeners.listen([]);
  }

  async #handleQuery(message: Buffer, querySource: QuerySource): Promise<Buffer | undefined> {
    try {
      const query = parseQuery(message);
      if (!query || 'reply' in query) return query?.reply;
      const decision = resolveQuery(query, { table: this.#table, asked: querySource, random: this.#random });
      if ('reply' in decision) return decision.reply;
      return await this.#raceWithClose(this.#forward(query, decision.forwardFor, querySource));
    } catch (error) {
      this.#log.error({ ...querySource, err: getErrorMessage(error) }, 'the name server could not answer a question');
      return undefined;
    }
  }
  /** Resolves with undefined as soon as the server closes. */
  #raceWithClose(reply: Promise<Buffer>): Promise<Buffer | undefined> {
    return new Promise((resolve, reject) => {
      const abandon = (): void => resolve(undefined);
      if (this.#isClosed) abandon();
      this.#pendingForwards.add(abandon);
      void reply.then(resolve, reject).finally(() => this.#pendingForwards.delete(abandon));
    });
  }
  /**
   * Forwards a query for a DNS name that is not the cluster's. `client` is the container that asks. The upstream
   * servers in a task's specification fall into two groups: this server queries those in `byNode`, and leaves those in
   * `byEngine` to the engine's resolver, since only the container can reach them.
   */
  async #forward(query: DnsQuery, client: DnsClient, { source, overTcp }: QuerySource): Promise<Buffer> {
    const { id, isStandalone } = client;
    const mayBypassEngine = isStandalone || !canReachOutside(client);
    const engineAddresses = mayBypassEngine ? await this.#lookUpEngineName(source, query.name, isStandalone) : [];
    if (engineAddresses.length > 0)
      return buildReply(query, rcodes.NOERROR, filterByQueryType(query, engineAddresses.map(toAddressRecord)), {
        overTcp,
      });
    const { byNode, byEngine } = await this.#taskUpstreams.getUpstreams(id, client.networks);
    // A container that has only internal networks gets no forwarding. SERVFAIL makes the engine's resolver ask its next
    // server.
    if (!canReachOutside(client)) return buildReply(query, byEngine.length > 0 ? rcodes.SERVFAIL : rcodes.NXDOMAIN);
    if (byNode.length === 0 && byEngine.length > 0) return buildReply(query, rcodes.SERVFAIL);
    const candidates = byNode.length > 0 ? byNode : await this.#resolvConf.getNameservers();
    const nameservers = candidates.filter((address) => !this.#listeners.has(address));
    const result = await this.#forwarder.forward(query, { containerId: id, nameservers, overTcp });
    if ('reply' in result) return result.reply;
    this.#log.debug({ asker: id, name: query.name, err: result.err }, 'no name server answered a question');
    return buildReply(query, rcodes.SERVFAIL);
  }
}
