/** `ClusterApi` over the control socket, as far as the code in model/, stackfiles/deploy/ and web/ needs it. */
import type { ClientReadableStream } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import { limits } from '../lib/limits.js';
import { shellQuote } from '../lib/shell-quote.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import {
  methodsFrom,
  type Call,
  type ClusterApi,
  type ClusterMethod,
  type RequestTo,
  type Sink,
} from '../model/cluster-api.js';
import { makeGrant } from '../proto/access-objects.js';
import { makeSilence } from '../proto/alert-objects.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import { fieldsOf } from '../proto/messages.js';
import { makeDnsZone } from '../proto/dns-objects.js';
import {
  makeCluster,
  makeConfig,
  makeNetwork,
  makeSecret,
  makeServiceRevision,
  makeStackRevision,
  makeVolume,
} from '../proto/objects.js';
import type { CallName } from '../proto/rpc/calls.js';
import type { UnaryMethod } from '../proto/rpc/client.js';
import type { Context } from '../stackfiles/deploy/context.js';
import type { PageMethod } from '../web/server/backend.js';
import type { App } from './app.js';
import { unary, type CallOptions } from './call.js';
import { streamError } from './clients.js';
import { WITH_TEST } from './commands/alert/channels.js';

/** A registry or a backup target may be far away, and the engine may first try other addresses of it. */
const FAR = { timeoutMs: 60_000 };
const AT_PROVIDER = { ...FAR, notice: 'Waiting for the provider of the zone.', shownBy: 'swarm dns ls' };
const TO_ALL_MANAGERS = {
  timeoutMs: limits.fileset_replicate_ms,
  readsOnly: true,
  notice: 'Waiting until the managers have the project files.',
};

type ClientMethod =
  PageMethod | 'findHostPaths' | 'findProjectVolumes' | Extract<ClusterMethod, `${string}Dns${string}`>;

type OptionsFor<Method extends ClusterMethod> = (request: RequestTo<Method>) => CallOptions<unknown>;

/** For the calls that take long, and for those that `unary` cannot look up. The others need no row. */
const OPTIONS: { [Method in ClusterMethod]?: OptionsFor<Method> } = {
  deployStack: ({ stack }) => ({ shownBy: `swarm stack history ${shellQuote(stack)}` }),
  resolveImage: () => FAR,
  commitFilesets: () => TO_ALL_MANAGERS,
  uploadFileset: () => TO_ALL_MANAGERS,
  previewFileset: () => FAR,
  promote: () => ({ shownBy: 'swarm service ls' }),
  moveVolume: () => ({ shownBy: 'swarm volume ls' }),
  listBackups: () => FAR,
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
 * By the name of the message. An older manager leaves out the parts that it does not know. Nodes, services and tasks
 * have always been complete, and completing them again would take half the time of a short command.
 */
const COMPLETE: Partial<Record<string, (message: object) => object>> = {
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

/** Returns what a command gives to these libraries. Ctrl-C interrupts their waits. */
export function contextOf({ control, io }: App): Context & ClusterAccess<ClientMethod> {
  return {
    cluster: clusterClient(control),
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
    clock: io.clock,
    random: io.random,
    onInterrupt: (listener) => io.onInterrupt(listener),
  };
}

/** Each method retries as `unary` does, and finds out in the same way whether a change without an answer was made. */
export function clusterClient(control: ControlClient): Pick<ClusterApi, ClientMethod> {
  return methodsFrom(({ name, method, responseType, isStream }) => async (request, call, sink) => {
    if (isStream) return pipe(control, name, request, call, must(sink, 'a sink'));
    const options = (OPTIONS[method] as OptionsFor<ClusterMethod> | undefined)?.(request);
    return completed(responseType, await unary(control, name as UnaryMethod<ControlClient>, request, options));
  });
}

/** Completes the stored objects in an answer: the answer itself, or its fields. */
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

/** Resolves when the stream is complete, or the call is cancelled. A watch is never complete. */
function pipe(
  control: ControlClient,
  name: CallName,
  request: object,
  { signal }: Call,
  sink: Sink<unknown>,
): Promise<void> {
  const stream = (control[name] as (request: object) => ClientReadableStream<unknown>).call(control, request);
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
