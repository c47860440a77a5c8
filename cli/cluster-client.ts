/** The CLI's client of the cluster: implements `ClusterApi` with gRPC calls to a manager's `Control` service. */
import type { ClientReadableStream } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import { limits } from '../lib/limits.js';
import type { Listing } from '../lib/listing.js';
import { shellQuote } from '../lib/shell-quote.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import {
  methodsFrom,
  type AnswerOf,
  type Call,
  type ClusterMethod,
  type ClusterMethods,
  type RequestTo,
  type Sink,
} from '../model/cluster-api.js';
import { makeGrant } from '../proto/access-objects.js';
import { makeAlertChannel, makeSilence } from '../proto/alert-objects.js';
import type { ControlCalls } from '../proto/gen/calls.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import { fieldsOf } from '../proto/messages.js';
import { makeDnsZone } from '../proto/dns-objects.js';
import {
  makeBackupTarget,
  makeCluster,
  makeConfig,
  makeNetwork,
  makeSecret,
  makeServiceRevision,
  makeStackRevision,
  makeVolume,
} from '../proto/objects.js';
import type { CallName } from '../proto/rpc/calls.js';
import type { RequestOf, UnaryMethod } from '../proto/rpc/client.js';
import type { ListMethod } from '../proto/rpc/lists.js';
import type { Context } from '../stackfiles/deploy/context.js';
import { unary, type CallOptions } from './call.js';
import { streamError } from './clients.js';

// Re-exported so that `App` loads all clients with one dynamic import: each import is another bundle file to read at
// startup.
export { connectControl, connectNode } from './clients.js';

type StreamName = { [Name in CallName]: ControlCalls[Name]['isStream'] extends true ? Name : never }[CallName];
type Collected<Lists> = { [Field in keyof Lists]: Lists[Field] extends Listing<infer Item> ? Item[] : never };

/** A manager may produce a list lazily, and leave out default values. A client receives arrays, and every field. */
type Received<Name extends CallName> = Name extends ListMethod
  ? Collected<AnswerOf<Uncapitalize<Name>>>
  : Name extends StreamName | 'VerifyNetworks'
    ? ControlCalls[Name]['answer']
    : AnswerOf<Uncapitalize<Name>>;

/**
 * A command may pass options, which override `DEFAULT_CALL_OPTIONS`. Code that also runs inside a manager passes its
 * `Call` instead.
 */
type UnaryMethods = {
  [Name in Exclude<CallName, StreamName> as Uncapitalize<Name>]: (
    request: RequestOf<ControlClient, Name>,
    options?: CallOptions<Received<Name>> | Call,
  ) => Promise<Received<Name>>;
};

export interface ClusterClient extends UnaryMethods, Pick<ClusterMethods, Uncapitalize<StreamName>> {
  /** Reads a stream as an async iterable. Ends without an error when `signal` is aborted. */
  stream<Name extends StreamName>(
    name: Name,
    request: Parameters<ControlClient[Name]>[0],
    signal?: AbortSignal,
  ): AsyncIterable<Received<Name>>;
  close(): void;
}

/** A registry or a backup target may be slow to reach, and the engine may first try several of its addresses. */
const FAR = { timeoutMs: 60_000 };
const AT_PROVIDER = { ...FAR, notice: 'Waiting for the provider of the zone.', shownBy: 'swarm dns ls' };
const TO_ALL_MANAGERS = {
  timeoutMs: limits.fileset_replicate_ms,
  readsOnly: true,
  notice: 'Waiting until the managers have the project files.',
};
const WITH_TEST = {
  timeoutMs: 3 * limits.channel_attempt_ms,
  notice: 'Waiting for the receiver to take the test message.',
  shownBy: 'swarm alert ls',
};

type OptionsFor<Method extends ClusterMethod> = (request: RequestTo<Method>) => CallOptions<unknown>;

/** Defaults for slow calls, and for changes whose outcome `callUnary` cannot verify by a lookup. */
const OPTIONS: { [Method in ClusterMethod]?: OptionsFor<Method> } = {
  deployStack: ({ stack }) => ({ shownBy: `swarm stack history ${shellQuote(stack)}` }),
  resolveImage: () => FAR,
  commitFilesets: () => TO_ALL_MANAGERS,
  uploadFileset: () => TO_ALL_MANAGERS,
  previewFileset: () => FAR,
  measureHostFolder: ({ path }) => ({ timeoutMs: limits.conversion_measure_ms, notice: `Measuring ${path}.` }),
  promote: () => ({ shownBy: 'swarm service ls' }),
  moveVolume: () => ({ shownBy: 'swarm volume ls' }),
  verifyNetworks: () => ({ timeoutMs: 90_000 }), // every node reads back the state of its kernel
  listBackups: () => FAR,
  listBackupSets: () => ({ ...FAR, notice: 'Waiting for the backup target.' }),
  restoreStack: () => ({ ...FAR, shownBy: 'swarm stack backups' }),
  addAlertChannel: () => WITH_TEST,
  testAlertChannel: () => WITH_TEST,
  removeAlertChannel: () => ({ shownBy: 'swarm alert ls' }),
  addDnsZone: () => AT_PROVIDER,
  updateDnsZone: () => AT_PROVIDER,
  takeDnsName: () => AT_PROVIDER,
  removeDnsZone: () => ({ shownBy: 'swarm dns ls' }),
  setSilence: () => ({ shownBy: 'swarm alert silences' }),
  endSilence: () => ({ shownBy: 'swarm alert silences' }),
  revokeGrants: () => ({ shownBy: 'swarm ui ls' }),
};

/**
 * Functions that fill in default values, by message type. An older manager omits the fields that it does not know.
 * Nodes, services and tasks are left out: managers have always sent all their fields, and filling them in would take
 * half the time of a short command.
 */
const COMPLETE: Partial<Record<string, (message: object) => object>> = {
  AlertChannel: makeAlertChannel,
  BackupTarget: makeBackupTarget,
  Cluster: makeCluster,
  Config: makeConfig,
  DnsZone: makeDnsZone,
  Grant: makeGrant,
  Network: makeNetwork,
  Secret: makeSecret,
  ServiceRevision: makeServiceRevision,
  Silence: makeSilence,
  StackRevision: makeStackRevision,
  Volume: makeVolume,
};

/** The part of `App` that `createClusterContext` needs. */
interface AppParts {
  cluster: ClusterClient;
  io: Required<Pick<Context, 'clock' | 'random' | 'onInterrupt'>>;
}

/**
 * Returns the context that the shared code in model/ and stackfiles/deploy/ takes. Ctrl-C interrupts the waits of that
 * code.
 */
export function contextOf({ cluster, io }: AppParts): Context & ClusterAccess<ClusterMethod> {
  return {
    cluster,
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
    clock: io.clock,
    random: io.random,
    onInterrupt: (listener) => io.onInterrupt(listener),
  };
}

/**
 * Every unary method goes through `callUnary`, which retries, and checks whether a change without a response was
 * applied.
 */
export function clusterClient(control: ControlClient): ClusterClient {
  const methods = methodsFrom(({ name, method, responseType, isStream }) => async (request, call, sink) => {
    if (isStream) return pipe(control, name, request, call, must(sink, 'a sink'));
    const options = { ...(OPTIONS[method] as OptionsFor<ClusterMethod> | undefined)?.(request), ...call };
    return completed(responseType, await unary(control, name as UnaryMethod<ControlClient>, request, options));
  });
  return { ...methods, stream: iterate.bind(undefined, control), close: () => control.close() } as ClusterClient;
}

/** Fills in the default values of the stored objects in a response: either the response itself, or its fields. */
function completed(type: string, answer: object): object {
  const complete = COMPLETE[type];
  if (complete) return complete(answer);
  const fields = Object.entries(answer).map(([name, value]: [string, object | null]) => {
    const make = COMPLETE[fieldsOf(type)[name]?.type ?? ''];
    if (!make || !value) return [name, value] as const;
    return [name, Array.isArray(value) ? value.map(make) : make(value)] as const;
  });
  return Object.fromEntries(fields);
}

const open = (control: ControlClient, name: CallName, request: object): ClientReadableStream<unknown> =>
  (control[name] as (request: object) => ClientReadableStream<unknown>).call(control, request);

async function* iterate(
  control: ControlClient,
  name: StreamName,
  request: object,
  signal?: AbortSignal,
): AsyncIterable<unknown> {
  if (signal?.aborted) return;
  const stream = open(control, name, request);
  const cancel = (): void => stream.cancel();
  signal?.addEventListener('abort', cancel);
  try {
    yield* stream;
  } catch (error) {
    if (!signal?.aborted) throw streamError(control, `Control.${name}`, error as Error);
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

/** Resolves when the stream ends, or the call is cancelled. A watch never ends normally, so its end is an error. */
function pipe(
  control: ControlClient,
  name: CallName,
  request: object,
  { signal }: Call,
  sink: Sink<unknown>,
): Promise<void> {
  const stream = open(control, name, request);
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', end);
      stream.removeAllListeners('error').on('error', () => stream.destroy()); // a cancellation is reported as an error
      stream.cancel();
      settle();
    };
    const end = (): void => finish(resolve);
    const fail = (error?: Error): void => finish(() => reject(streamError(control, `Control.${name}`, error)));
    signal.addEventListener('abort', end);
    stream.on('data', (message: unknown) => {
      if (sink.write(message)) return;
      stream.pause();
      sink.onDrain(() => stream.resume());
    });
    stream.on('error', fail);
    stream.on('end', name === 'Watch' ? () => fail() : end);
    if (signal.aborted) end();
  });
}
