/**
 * Lets a worker's Docker API read the swarm's state from a manager, if the managers have given this worker permission.
 * It calls the manager with which the node's agent has its session (its long-lived connection), since the agent already
 * finds a working manager and notices when it is lost.
 *
 * This class keeps one connection of its own, which it closes when that session ends. It caches no responses, and does
 * not decide who may read.
 */
import type { ClientReadableStream } from '@grpc/grpc-js';
import type { AgentSessionInfo } from '../agent/owner.js';
import type { ClusterCall, ClusterReads, StreamSink } from '../model/cluster-api.js';
import { sleep, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import { Control } from '../proto/load.js';
import { connect, relayStream, unary, type RpcRequest, type UnaryMethod } from '../proto/rpc/client.js';
import type { LiveIdentity } from '../proto/rpc/identity.js';
import { LISTS, type ListMethod } from '../proto/rpc/lists.js';
import { readList } from '../proto/rpc/read-list.js';

/** How long reads are retried after a manager was lost. An election and a new session take much less. */
const RETRY_TIMEOUT: Millis = 5_000;
const RETRY_DELAY: Millis = 100;
/** Long, because a busy manager is slow, and the session notices a dead one. */
const CALL_TIMEOUT: Millis = 60_000;

export interface RemoteReaderOptions {
  identity: LiveIdentity;
  /** Whether this node may read the swarm's state, as last saved on this node. It applies until the first session. */
  mayRead: boolean;
  /** Returns why the agent has no session, or "". */
  getDisconnectReason: () => string;
  /** Called when reads begin to work, initially or after a change of manager. */
  onConnected: () => void;
  clock: Clock;
  log: Log;
}

export class RemoteReader {
  readonly #options: RemoteReaderOptions;
  /** The permission that the managers last sent. It stays in effect while there is no session. */
  #mayRead: boolean;
  #client: ControlClient | undefined;
  /** When the last session ended, or this daemon started. Undefined during a session. */
  #lostAt: Millis | undefined;
  /** One for each call over `#client`. */
  readonly #openCalls = new Set<AbortController>();

  readonly #api: ClusterReads = {
    getCluster: this.#createUnaryMethod('GetCluster'),
    listNodes: this.#createListMethod('ListNodes'),
    getNode: this.#createUnaryMethod('GetNode'),
    listServices: this.#createListMethod('ListServices'),
    getService: this.#createUnaryMethod('GetService'),
    listTasks: this.#createListMethod('ListTasks'),
    getTask: this.#createUnaryMethod('GetTask'),
    listSecrets: this.#createListMethod('ListSecrets'),
    getSecret: this.#createUnaryMethod('GetSecret'),
    listConfigs: this.#createListMethod('ListConfigs'),
    getConfig: this.#createUnaryMethod('GetConfig'),
    listNetworks: this.#createListMethod('ListNetworks'),
    getNetwork: this.#createUnaryMethod('GetNetwork'),
    watch: (request, call, sink) => this.#stream('Watch', (client) => client.Watch(request), call, sink),
    serviceLogs: (request, call, sink) =>
      this.#stream('ServiceLogs', (client) => client.ServiceLogs(request), call, sink),
    searchLogs: (request, call, sink) => this.#stream('SearchLogs', (client) => client.SearchLogs(request), call, sink),
    timeline: (request, call, sink) => this.#stream('Timeline', (client) => client.Timeline(request), call, sink),
  };

  constructor(options: RemoteReaderOptions) {
    this.#options = options;
    this.#mayRead = options.mayRead;
    this.#lostAt = options.clock.monotonic();
  }

  /** Undefined unless the managers let this node read. */
  get api(): ClusterReads | undefined {
    return this.#mayRead ? this.#api : undefined;
  }

  /** Must be called when a session starts or its properties change, and with undefined when it ends. */
  setSession(session: AgentSessionInfo | undefined): void {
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
    for (const call of this.#openCalls) call.abort();
    this.#client?.close();
    this.#client = undefined;
  }

  /** The cast is safe: the responses are objects from a manager's store, which have all their parts. */
  #createUnaryMethod<Name extends UnaryMethod<ControlClient>, Result>(name: Name) {
    return (request: RpcRequest<ControlClient, Name>, { signal }: ClusterCall): Promise<Result> =>
      this.#withRetries(signal, () =>
        this.#runCall(signal, (client, callSignal) =>
          unary(client, name, request, { signal: callSignal, timeoutMs: CALL_TIMEOUT }),
        ),
      ) as Promise<Result>;
  }

  /**
   * A manager streams a long list in slices of several items. The call is retried until the first slice has arrived.
   * The other slices are fetched while the caller reads.
   */
  #createListMethod<Result>(name: ListMethod) {
    return (request: ListRequest, { signal }: ClusterCall): Promise<Result> =>
      this.#withRetries(signal, async () => {
        const slices = this.#readSlices(name, request, signal);
        const first = await slices.next();
        const items = flattenSlices(first.value ?? [], slices);
        return { [LISTS[name].field]: items } as Result;
      });
  }

  async *#readSlices(name: ListMethod, request: ListRequest, signal: AbortSignal): AsyncGenerator<object[], void> {
    const { client, callSignal, translateError, end } = this.#beginCall(signal);
    try {
      yield* readList(client, name, request, {
        signal: callSignal,
        timeoutMs: CALL_TIMEOUT,
        clock: this.#options.clock,
      });
    } catch (error) {
      throw translateError(error);
    } finally {
      end();
    }
  }

  /** A stream is not retried, since the caller may already have received a part of it. */
  #stream<Message>(
    name: string,
    open: (client: ControlClient) => ClientReadableStream<Message>,
    { signal }: ClusterCall,
    sink: StreamSink<Message>,
  ): Promise<void> {
    return this.#runCall(signal, (client, callSignal) => relayStream(client, name, open(client), sink, callSignal));
  }

  async #withRetries<Result>(signal: AbortSignal, attempt: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#options;
    let failedAt: Millis | undefined;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (hasCode(error, 'LIMIT_REACHED')) throw createTooLargeError();
        if (!(error instanceof SwarmError) || error.httpStatus !== 503 || hasCode(error, 'NOT_A_MANAGER')) throw error;
        // Retries end RETRY_TIMEOUT after the session was lost, so during a long outage, reads fail at once. Otherwise,
        // Docker API requests about this host's own networks would wait for the retries.
        failedAt ??= this.#lostAt ?? clock.monotonic();
        if (clock.monotonic() - failedAt >= RETRY_TIMEOUT) throw error;
      }
      await sleep(clock, RETRY_DELAY, signal);
    }
  }

  /** Runs `work` over the current connection. Throws UNREACHABLE if there is none, or if it ends first. */
  async #runCall<Result>(signal: AbortSignal, work: CallBody<Result>): Promise<Result> {
    const { client, callSignal, translateError, end } = this.#beginCall(signal);
    try {
      return await work(client, callSignal);
    } catch (error) {
      throw translateError(error);
    } finally {
      end();
    }
  }

  /** Begins a call over the current connection. Throws UNREACHABLE if there is none. */
  #beginCall(signal: AbortSignal): OpenCall {
    if (!this.#client) throw this.#createDisconnectedError();
    const call = new AbortController();
    const end = (): void => {
      this.#openCalls.delete(call);
      signal.removeEventListener('abort', end);
    };
    if (!signal.aborted) this.#openCalls.add(call);
    signal.addEventListener('abort', end); // a cancelled caller does not read its list to the end
    const translateError = (error: unknown): unknown => {
      if (hasCode(error, 'ROLE_REFUSED')) return swarmError('NOT_A_MANAGER', {}); // the session will report this soon
      // The manager's errors NOT_A_MANAGER and CANCELLED speak of "this node", and mean the manager. That would mislead
      // this worker's users, so they are replaced.
      const isManagerGone = hasCode(error, 'NOT_A_MANAGER') || (hasCode(error, 'CANCELLED') && !signal.aborted);
      return call.signal.aborted || isManagerGone ? this.#createDisconnectedError() : error;
    };
    return { client: this.#client, callSignal: AbortSignal.any([signal, call.signal]), translateError, end };
  }

  #createDisconnectedError(): SwarmError {
    if (!this.#mayRead) return swarmError('NOT_A_MANAGER', {});
    const detail = this.#options.getDisconnectReason() || 'the connection was ended';
    return swarmError('UNREACHABLE', { addr: 'a manager', detail });
  }
}

async function* flattenSlices(first: object[], remaining: AsyncIterable<object[]>): AsyncGenerator<object> {
  yield* first.splice(0); // empties it, or it would stay in memory until the list ends
  for await (const slice of remaining) yield* slice;
}

function createTooLargeError(): SwarmError {
  const limit = `${limits.message_bytes_max / 2 ** 20} MiB: filter the list, or ask a manager`;
  return swarmError('LIMIT_REACHED', { what: 'an answer on a worker', limit });
}

interface OpenCall {
  client: ControlClient;
  /** Aborted when the caller cancels, or the connection ends. */
  callSignal: AbortSignal;
  /** Converts an error of the call to one for this node's users. */
  translateError: (error: unknown) => unknown;
  end: () => void;
}

type CallBody<Result> = (client: ControlClient, signal: AbortSignal) => Promise<Result>;
