/**
 * Reads the swarm's state for the Docker API of a worker, if the managers allow it. It calls the manager that the agent
 * has its session with, since the agent already finds a working manager and notices when it is lost.
 *
 * Owns: one connection, which ends with that session.
 * Never: caches a response, or decides who may read.
 */
import type { ClientReadableStream } from '@grpc/grpc-js';
import type { SessionFacts } from '../agent/owner.js';
import type { Call, ClusterReads, Sink } from '../model/cluster-api.js';
import { sleep, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import { Control } from '../proto/load.js';
import { connect, relay, unary, type RequestOf, type UnaryMethod } from '../proto/rpc/client.js';
import type { LiveIdentity } from '../proto/rpc/identity.js';
import { LISTS, type ListMethod } from '../proto/rpc/lists.js';
import { readList } from '../proto/rpc/read-list.js';

/** How long reads are retried after a manager was lost. An election and a new session take much less. */
const PATIENCE: Millis = 5_000;
const RETRY: Millis = 100;
/** Long, because a busy manager is slow, and the session notices a dead one. */
const ANSWER_WITHIN: Millis = 60_000;

export interface RemoteReadsOptions {
  identity: LiveIdentity;
  /** The stored permission. It applies until the first session. */
  mayRead: boolean;
  /** Returns why the agent has no session, or "". */
  absence: () => string;
  /** Called when reads begin to work, initially or after a change of manager. */
  onConnected: () => void;
  clock: Clock;
  log: Log;
}

export class RemoteReads {
  readonly #options: RemoteReadsOptions;
  /** The permission that the managers last sent. It stays in effect while there is no session. */
  #mayRead: boolean;
  #client: ControlClient | undefined;
  /** When the last session ended, or this daemon started. Undefined during a session. */
  #lostAt: Millis | undefined;
  /** One for each call over `#client`. */
  readonly #open = new Set<AbortController>();

  readonly #api: ClusterReads = {
    getCluster: this.#method('GetCluster'),
    listNodes: this.#list('ListNodes'),
    getNode: this.#method('GetNode'),
    listServices: this.#list('ListServices'),
    getService: this.#method('GetService'),
    listTasks: this.#list('ListTasks'),
    getTask: this.#method('GetTask'),
    listSecrets: this.#list('ListSecrets'),
    getSecret: this.#method('GetSecret'),
    listConfigs: this.#list('ListConfigs'),
    getConfig: this.#method('GetConfig'),
    listNetworks: this.#list('ListNetworks'),
    getNetwork: this.#method('GetNetwork'),
    watch: (request, call, sink) => this.#stream('Watch', (client) => client.Watch(request), call, sink),
    serviceLogs: (request, call, sink) =>
      this.#stream('ServiceLogs', (client) => client.ServiceLogs(request), call, sink),
    searchLogs: (request, call, sink) => this.#stream('SearchLogs', (client) => client.SearchLogs(request), call, sink),
    timeline: (request, call, sink) => this.#stream('Timeline', (client) => client.Timeline(request), call, sink),
  };

  constructor(options: RemoteReadsOptions) {
    this.#options = options;
    this.#mayRead = options.mayRead;
    this.#lostAt = options.clock.monotonic();
  }

  /** Undefined unless the managers let this node read. */
  get api(): ClusterReads | undefined {
    return this.#mayRead ? this.#api : undefined;
  }

  /** Must be called when a session starts or its properties change, and with undefined when it ends. */
  follow(session: SessionFacts | undefined): void {
    const { identity, onConnected, clock, log } = this.#options;
    if (!session) {
      this.#lostAt ??= clock.monotonic();
      return this.#disconnect();
    }
    const { addr, mayRead } = session;
    if (mayRead !== this.#mayRead) log.info({}, `this node ${mayRead ? 'may' : 'may no longer'} read the swarm`);
    this.#mayRead = mayRead;
    this.#lostAt = undefined;
    if (!mayRead) return this.#disconnect();
    if (this.#client) return;
    this.#client = connect(Control, { addr, identity }, { keepalive: 'often' });
    onConnected();
  }

  #disconnect(): void {
    for (const call of this.#open) call.abort();
    this.#client?.close();
    this.#client = undefined;
  }

  /** The cast is safe: the responses are objects from a manager's store, which have all their parts. */
  #method<Name extends UnaryMethod<ControlClient>, Answer>(name: Name) {
    return (request: RequestOf<ControlClient, Name>, { signal }: Call): Promise<Answer> =>
      this.#patiently(signal, () =>
        this.#once(signal, (client, over) => unary(client, name, request, { signal: over, timeoutMs: ANSWER_WITHIN })),
      ) as Promise<Answer>;
  }

  /** A list call is retried until its first slice has arrived. The other slices are fetched while the caller reads. */
  #list<Answer>(name: ListMethod) {
    return (request: ListRequest, { signal }: Call): Promise<Answer> =>
      this.#patiently(signal, async () => {
        const slices = this.#slices(name, request, signal);
        const first = await slices.next();
        const items = itemsOf(first.value ?? [], slices);
        return { [LISTS[name].field]: items } as Answer;
      });
  }

  async *#slices(name: ListMethod, request: ListRequest, signal: AbortSignal): AsyncGenerator<object[], void> {
    const { client, over, explain, end } = this.#begin(signal);
    try {
      yield* readList(client, name, request, { signal: over, timeoutMs: ANSWER_WITHIN, clock: this.#options.clock });
    } catch (error) {
      throw explain(error);
    } finally {
      end();
    }
  }

  /** A stream is not retried, since its reader has seen a part of it. */
  #stream<Message>(
    name: string,
    open: (client: ControlClient) => ClientReadableStream<Message>,
    { signal }: Call,
    sink: Sink<Message>,
  ): Promise<void> {
    return this.#once(signal, (client, over) => relay(client, name, open(client), sink, over));
  }

  async #patiently<Answer>(signal: AbortSignal, attempt: () => Promise<Answer>): Promise<Answer> {
    const { clock } = this.#options;
    let failedAt: Millis | undefined;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (hasCode(error, 'LIMIT_REACHED')) throw tooLarge();
        if (!(error instanceof SwarmError) || error.httpStatus !== 503 || hasCode(error, 'NOT_A_MANAGER')) throw error;
        // During a long outage, reads fail at once: requests for this host's own networks must not wait.
        failedAt ??= this.#lostAt ?? clock.monotonic();
        if (clock.monotonic() - failedAt >= PATIENCE) throw error;
      }
      await sleep(clock, RETRY, signal);
    }
  }

  /** Runs `work` over the current connection. Throws UNREACHABLE if there is none, or if it ends first. */
  async #once<Answer>(signal: AbortSignal, work: Work<Answer>): Promise<Answer> {
    const { client, over, explain, end } = this.#begin(signal);
    try {
      return await work(client, over);
    } catch (error) {
      throw explain(error);
    } finally {
      end();
    }
  }

  /** Begins a call over the current connection. Throws UNREACHABLE if there is none. */
  #begin(signal: AbortSignal): OpenCall {
    if (!this.#client) throw this.#whyNoClient();
    const call = new AbortController();
    const end = (): void => {
      this.#open.delete(call);
      signal.removeEventListener('abort', end);
    };
    if (!signal.aborted) this.#open.add(call);
    signal.addEventListener('abort', end); // a cancelled caller does not read its list to the end
    const explain = (error: unknown): unknown => {
      if (hasCode(error, 'ROLE_REFUSED')) return swarmError('NOT_A_MANAGER', {}); // the session will report this soon
      // These errors call the manager "this node", which would mislead this node's users.
      const hasGone = hasCode(error, 'NOT_A_MANAGER') || (hasCode(error, 'CANCELLED') && !signal.aborted);
      return call.signal.aborted || hasGone ? this.#whyNoClient() : error;
    };
    return { client: this.#client, over: AbortSignal.any([signal, call.signal]), explain, end };
  }

  #whyNoClient(): SwarmError {
    if (!this.#mayRead) return swarmError('NOT_A_MANAGER', {});
    const detail = this.#options.absence() || 'the connection was ended';
    return swarmError('UNREACHABLE', { addr: 'a manager', detail });
  }
}

async function* itemsOf(first: object[], others: AsyncIterable<object[]>): AsyncGenerator<object> {
  yield* first.splice(0); // or the slice would stay in memory until the list ends
  for await (const slice of others) yield* slice;
}

function tooLarge(): SwarmError {
  const limit = `${limits.message_bytes_max / 2 ** 20} MiB: filter the list, or ask a manager`;
  return swarmError('LIMIT_REACHED', { what: 'an answer on a worker', limit });
}

interface OpenCall {
  client: ControlClient;
  /** Aborted when the caller cancels, or the connection ends. */
  over: AbortSignal;
  /** Converts an error of the call to one for this node's users. */
  explain: (error: unknown) => unknown;
  end: () => void;
}

type Work<Answer> = (client: ControlClient, signal: AbortSignal) => Promise<Answer>;
