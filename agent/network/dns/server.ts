/**
 * The DNS server for the containers of this node. It listens at the gateway of each overlay network, where the engine's
 * resolver forwards the names that it does not know.
 */
import type { Clock } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { NetworkRecords } from '../../../model/network/facts.js';
import { addressRecord, type Asked, decide, hasWayOut, wanted } from './answer.js';
import { Forwarder } from './forward.js';
import { Listeners } from './listeners.js';
import { type Query, rcodes, readQuery, replyOf } from './message.js';
import { type Asker, NameTable } from './names.js';
import type { ChangesUnderWay } from './scope.js';
import { ResolvConf } from './resolv-conf.js';
import { NAME_SERVER_PORT } from '../../../host/network/dns-rules.js';
import { type TaskServers, TaskUpstreams } from './upstreams.js';

const DNS_PORT = 53;

const NO_SERVERS: TaskServers = { specified: () => [], ofContainer: () => Promise.resolve([]) };

const nothing: NetworkRecords = {
  networks: new Map(),
  endpoints: new Map(),
  services: new Map(),
  ports: new Map(),
  peers: new Map(),
};

/**
 * Returns the addresses of a name in networks that only the engine has, for the container with the address `source`.
 */
type Besides = (source: string, name: string) => Promise<readonly string[]>;

export class NameServer {
  readonly #random: Random;
  readonly #log: Log;
  readonly #listeners: Listeners;
  readonly #forwarder: Forwarder;
  readonly #resolvConf: ResolvConf;
  readonly #upstreams: TaskUpstreams;
  readonly #besides: Besides;
  /** For each query that is being forwarded, a function that abandons it. */
  readonly #open = new Set<() => void>();
  #isClosed = false;
  #table = new NameTable(nothing, '');

  /**
   * - `servers` finds the upstream servers of tasks, for names that are not ours. The host's servers are the default.
   * - `besides` finds additional names for standalone containers, which query us instead of their engine.
   * - `port` is for tests. It replaces our own port and that of the upstream servers.
   */
  constructor(options: {
    clock: Clock;
    random: Random;
    log: Log;
    servers?: TaskServers;
    besides?: Besides;
    resolvConf?: string;
    port?: number;
  }) {
    this.#besides = options.besides ?? (() => Promise.resolve([]));
    const { clock, random, log, servers = NO_SERVERS, resolvConf = '/etc/resolv.conf', port } = options;
    this.#random = random;
    this.#log = log;
    this.#listeners = new Listeners({
      port: port ?? NAME_SERVER_PORT,
      clock,
      log,
      serve: (message, asked) => this.#serve(message, asked),
    });
    this.#upstreams = new TaskUpstreams(servers, log);
    this.#forwarder = new Forwarder({ clock, random, port: port ?? DNS_PORT });
    this.#resolvConf = new ResolvConf({ path: resolvConf, clock, log });
  }

  /**
   * Opens and closes sockets, so that the server listens at exactly these addresses: the gateways of networks whose
   * bridges exist. Resolves with the errors; "" if there are none. The next call retries failed addresses.
   */
  listen(gateways: readonly string[]): Promise<string> {
    return this.#listeners.listen(gateways);
  }
  /**
   * Replaces the network records from which names are resolved. This is cheap, because names are computed at the first
   * query.
   */
  update(records: NetworkRecords, self: string, changes?: ChangesUnderWay): void {
    this.#table = new NameTable(records, self, changes);
  }
  /** Open queries get no reply, so that their clients repeat them for the next swarmd process. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const giveUp of this.#open) giveUp();
    this.#forwarder.close();
    await this.#listeners.listen([]);
  }

  async #serve(message: Buffer, asked: Asked): Promise<Buffer | undefined> {
    try {
      const query = readQuery(message);
      if (!query || 'reply' in query) return query?.reply;
      const decision = decide(query, { table: this.#table, asked, random: this.#random });
      if ('reply' in decision) return decision.reply;
      return await this.#untilClosed(this.#forward(query, decision.forwardFor, asked));
    } catch (error) {
      this.#log.error({ ...asked, err: messageOf(error) }, 'the name server could not answer a question');
      return undefined;
    }
  }
  /** Resolves with undefined as soon as the server closes. */
  #untilClosed(reply: Promise<Buffer>): Promise<Buffer | undefined> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => resolve(undefined);
      if (this.#isClosed) giveUp();
      this.#open.add(giveUp);
      void reply.then(resolve, reject).finally(() => this.#open.delete(giveUp));
    });
  }
  async #forward(query: Query, asker: Asker, { source, overTcp }: Asked): Promise<Buffer> {
    const { id, isByHand } = asker;
    const beside = isByHand ? await this.#besides(source, query.name) : [];
    if (beside.length > 0) return replyOf(query, rcodes.NOERROR, wanted(query, beside.map(addressRecord)), { overTcp });
    const { byNode, byEngine } = await this.#upstreams.of(id, asker.networks);
    // After SERVFAIL, the engine's resolver asks its next server.
    if (!hasWayOut(asker)) return replyOf(query, byEngine.length > 0 ? rcodes.SERVFAIL : rcodes.NXDOMAIN);
    if (byNode.length === 0 && byEngine.length > 0) return replyOf(query, rcodes.SERVFAIL);
    const candidates = byNode.length > 0 ? byNode : await this.#resolvConf.nameservers();
    const nameservers = candidates.filter((address) => !this.#listeners.has(address));
    const outcome = await this.#forwarder.ask(query, { asker: id, nameservers, overTcp });
    if ('reply' in outcome) return outcome.reply;
    this.#log.debug({ asker: id, name: query.name, err: outcome.err }, 'no name server answered a question');
    return replyOf(query, rcodes.SERVFAIL);
  }
}
