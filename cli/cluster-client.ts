/** The CLI's client of the cluster: implements `ClusterApi` with gRPC calls to a manager's `Control` service. */
import type { ClientReadableStream } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import { limits } from '../lib/limits.js';
import type { LazyList } from '../lib/listing.js';
import { shellQuote } from '../lib/shell-quote.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import {
  buildClusterMethods,
  type MethodResponse,
  type ClusterCall,
  type ClusterMethod,
  type ClusterMethods,
  type MethodRequest,
  type StreamSink,
} from '../model/cluster-api.js';
import { makeGrant } from '../proto/access-objects.js';
import { makeAlertChannel, makeSilence } from '../proto/alert-objects.js';
import type { ControlCalls } from '../proto/gen/calls.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import { getMessageFields } from '../proto/messages.js';
import { makeStackFollow } from '../proto/follow-objects.js';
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
import type { ControlCallName } from '../proto/rpc/calls.js';
import type { RpcRequest, UnaryMethod } from '../proto/rpc/client.js';
import type { ListMethod } from '../proto/rpc/lists.js';
import type { DeployContext } from '../client/context.js';
import { callAfterScheduledBackup } from './backup-wait.js';
import { callUnary, type UnaryCallOptions } from './call.js';
import { withPauseWatch, type PauseWatch } from './follow-pauses.js';
import { toStreamError } from './clients.js';

// Re-exported so that `App` loads all clients with one dynamic import: each import is another bundle file to read at
// startup.
export { connectControl, connectNode } from './clients.js';

type StreamName = {
  [Name in ControlCallName]: ControlCalls[Name]['isStream'] extends true ? Name : never;
}[ControlCallName];
type WithArrays<Lists> = { [Field in keyof Lists]: Lists[Field] extends LazyList<infer Item> ? Item[] : never };

/** A manager may produce a list lazily, and leave out default values. A client receives arrays, and every field. */
type ClientResponse<Name extends ControlCallName> = Name extends ListMethod
  ? WithArrays<MethodResponse<Uncapitalize<Name>>>
  : Name extends StreamName | 'VerifyNetworks'
    ? ControlCalls[Name]['answer']
    : MethodResponse<Uncapitalize<Name>>;

/**
 * A command may pass options, which override `DEFAULT_CALL_OPTIONS`. Code that the CLI shares with the manager passes a
 * `ClusterCall` (the caller's identity and an abort signal) instead.
 */
type UnaryMethods = {
  [Name in Exclude<ControlCallName, StreamName> as Uncapitalize<Name>]: (
    request: RpcRequest<ControlClient, Name>,
    options?: UnaryCallOptions<ClientResponse<Name>> | ClusterCall,
  ) => Promise<ClientResponse<Name>>;
};

export interface ClusterClient extends UnaryMethods, Pick<ClusterMethods, Uncapitalize<StreamName>> {
  /** Reads a stream as an async iterable. Ends without an error when `signal` is aborted. */
  stream<Name extends StreamName>(
    name: Name,
    request: Parameters<ControlClient[Name]>[0],
    signal?: AbortSignal,
  ): AsyncIterable<ClientResponse<Name>>;
  close(): void;
}

/**
 * For calls that wait for an image registry or for backup storage. Those may be slow to reach, and the engine may first
 * try several of their addresses.
 */
const EXTERNAL_CALL = { timeoutMs: 60_000 };
/** For calls that wait for the API of the provider that hosts a DNS zone. */
const DNS_PROVIDER_CALL = {
  ...EXTERNAL_CALL,
  notice: 'Waiting for the provider of the zone.',
  checkCommand: 'swarm dns ls',
};
/**
 * For calls that store filesets: the files and folders that a stack file mounts by relative paths, and that a deploy
 * uploads.
 */
const FILESET_REPLICATION_CALL = {
  timeoutMs: limits.fileset_replicate_ms,
  isIdempotent: true,
  notice: 'Waiting until the managers have the project files.',
};
/** For calls that send a test message through an alert channel, such as a webhook. */
const TEST_MESSAGE_CALL = {
  timeoutMs: 3 * limits.channel_attempt_ms,
  notice: 'Waiting for the receiver to take the test message.',
  checkCommand: 'swarm alert ls',
};

type OptionsFactory<Method extends ClusterMethod> = (request: MethodRequest<Method>) => UnaryCallOptions<unknown>;

/**
 * Default options by method. A slow call gets a longer timeout, and a `notice` to print while it waits. `checkCommand`
 * is suggested to the user if the response to a change is lost, and `callUnary` cannot find out whether the change was
 * applied.
 */
const DEFAULT_CALL_OPTIONS: { [Method in ClusterMethod]?: OptionsFactory<Method> } = {
  deployStack: ({ stack }) => ({ checkCommand: `swarm stack history ${shellQuote(stack)}` }),
  resolveImage: () => EXTERNAL_CALL,
  renewSystemImages: () => ({ isIdempotent: true }),
  findImageVolumes: () => EXTERNAL_CALL,
  followStack: () => ({ ...EXTERNAL_CALL, checkCommand: 'swarm stack follow' }),
  controlStackFollow: () => ({ checkCommand: 'swarm stack follow' }),
  unfollowStack: () => ({ checkCommand: 'swarm stack follow' }),
  commitFilesets: () => FILESET_REPLICATION_CALL,
  uploadFileset: () => FILESET_REPLICATION_CALL,
  getStackDefinition: () => EXTERNAL_CALL,
  previewFileset: () => EXTERNAL_CALL,
  measureHostFolder: ({ path }) => ({ timeoutMs: limits.conversion_measure_ms, notice: `Measuring ${path}.` }),
  promote: () => ({ checkCommand: 'swarm service ls' }),
  moveVolume: () => ({ checkCommand: 'swarm volume ls' }),
  verifyNetworks: () => ({ timeoutMs: 90_000 }), // every node reads back the state of its kernel
  listBackups: () => EXTERNAL_CALL,
  listBackupSets: () => ({ ...EXTERNAL_CALL, notice: 'Waiting for the backup target.' }),
  restoreNodes: () => ({ checkCommand: 'swarm status' }),
  restoreStack: () => ({ ...EXTERNAL_CALL, checkCommand: 'swarm stack backups' }),
  addAlertChannel: () => TEST_MESSAGE_CALL,
  testAlertChannel: () => TEST_MESSAGE_CALL,
  removeAlertChannel: () => ({ checkCommand: 'swarm alert ls' }),
  addDnsZone: () => DNS_PROVIDER_CALL,
  updateDnsZone: () => DNS_PROVIDER_CALL,
  takeDnsName: () => DNS_PROVIDER_CALL,
  removeDnsZone: () => ({ checkCommand: 'swarm dns ls' }),
  setSilence: () => ({ checkCommand: 'swarm alert silences' }),
  endSilence: () => ({ checkCommand: 'swarm alert silences' }),
  shareWithStack: () => ({ checkCommand: 'swarm stack share' }),
  revokeGrants: () => ({ checkCommand: 'swarm access ls' }),
};

/**
 * Functions that fill in default values, by message type. A `Grant` is a user's certificate or sign-in, and a `Silence`
 * mutes alerts. A manager of the last release omits the fields that are new in this one. Nodes, services and tasks are
 * left out, since filling them in would take half the time of a short command.
 */
const DEFAULT_FILLERS: Partial<Record<string, (message: object) => object>> = {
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
  StackFollow: makeStackFollow,
  StackRevision: makeStackRevision,
  Volume: makeVolume,
};

/** The part of `App` that `createClusterContext` needs. */
interface ContextDependencies {
  cluster: ClusterClient;
  io: Required<Pick<DeployContext, 'clock' | 'random' | 'onInterrupt'>>;
}

/**
 * Returns the context for code that the CLI shares with the manager (in model/ and client/), such as deploying a stack.
 * Ctrl-C interrupts the waits of that code.
 */
export function createClusterContext({
  cluster,
  io,
}: ContextDependencies): DeployContext & ClusterAccess<ClusterMethod> {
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
 * applied. `send` may add to that.
 */
export function createClusterClient(control: ControlClient, send = callUnary): ClusterClient {
  const methods = buildClusterMethods(({ name, method, responseType, isStream }) => async (request, call, sink) => {
    if (isStream) return pipeToSink(control, name, request, call, must(sink, 'a sink'));
    const options = {
      ...(DEFAULT_CALL_OPTIONS[method] as OptionsFactory<ClusterMethod> | undefined)?.(request),
      ...call,
    };
    return fillDefaults(responseType, await send(control, name as UnaryMethod<ControlClient>, request, options));
  });
  return { ...methods, stream: iterateStream.bind(undefined, control), close: () => control.close() } as ClusterClient;
}

/** Only a command waits for scheduled backups. In the web UI, nobody could see or interrupt that wait. */
export const createCommandClient = (control: ControlClient): ClusterClient & PauseWatch =>
  withPauseWatch(createClusterClient(control, callAfterScheduledBackup));

/** Fills in the default values of the stored objects in a response: either the response itself, or its fields. */
function fillDefaults(type: string, response: object): object {
  const fill = DEFAULT_FILLERS[type];
  if (fill) return fill(response);
  const fields = Object.entries(response).map(([name, value]: [string, object | null]) => {
    const fillField = DEFAULT_FILLERS[getMessageFields(type)[name]?.type ?? ''];
    if (!fillField || !value) return [name, value] as const;
    return [name, Array.isArray(value) ? value.map(fillField) : fillField(value)] as const;
  });
  return Object.fromEntries(fields);
}

const openStream = (control: ControlClient, name: ControlCallName, request: object): ClientReadableStream<unknown> =>
  (control[name] as (request: object) => ClientReadableStream<unknown>).call(control, request);

async function* iterateStream(
  control: ControlClient,
  name: StreamName,
  request: object,
  signal?: AbortSignal,
): AsyncIterable<unknown> {
  if (signal?.aborted) return;
  const stream = openStream(control, name, request);
  const cancel = (): void => stream.cancel();
  signal?.addEventListener('abort', cancel);
  try {
    yield* stream;
  } catch (error) {
    if (!signal?.aborted) throw toStreamError(control, `Control.${name}`, error as Error);
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

/** Resolves when the stream ends, or the call is cancelled. A watch never ends normally, so its end is an error. */
function pipeToSink(
  control: ControlClient,
  name: ControlCallName,
  request: object,
  { signal }: ClusterCall,
  sink: StreamSink<unknown>,
): Promise<void> {
  const stream = openStream(control, name, request);
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', end);
      stream.removeAllListeners('error').on('error', () => stream.destroy()); // a cancellation is reported as an error
      stream.cancel();
      settle();
    };
    const end = (): void => finish(resolve);
    const fail = (error?: Error): void => finish(() => reject(toStreamError(control, `Control.${name}`, error)));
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
