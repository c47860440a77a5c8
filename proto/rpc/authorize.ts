/** Authorizes every gRPC call: its handler only runs if the caller is known and allowed to make it. */
import { ServerInterceptingCall, ServerListenerBuilder, type Metadata, type ServerInterceptor } from '@grpc/grpc-js';
import { must } from '../../lib/assert.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Caller, Holder } from './caller.js';
import { methodName, refusal } from './policy.js';
import type { SeldomLog } from './strangers.js';
import type { TcpConnection } from './tcp-connection.js';
import { toStatus } from './to-status.js';

/** What is known about a call besides its messages. */
export interface CallFacts {
  caller: Caller;
  /** "Control.GetNode" */
  method: string;
  /** address:port of the other side, for logs. */
  peer: string;
  /** Undefined unless the call came over TCP. */
  connection: TcpConnection | undefined;
  log: Log;
}

/** Keyed by the metadata object that the handler receives, so a client can neither send nor forge these values. */
const factsByMetadata = new WeakMap<Metadata, CallFacts>();

interface Call {
  metadata: Metadata;
}

export function factsOf(call: Call): CallFacts {
  return must(factsByMetadata.get(call.metadata), 'the caller of a call');
}

export function callerOf(call: Call): Caller {
  return factsOf(call).caller;
}

export interface GateOptions {
  caller: Caller;
  /** A removed node is rejected, whatever its permissions are. */
  isRemoved: (nodeId: string) => boolean;
  /** Whether the caller was demoted after its manager's certificate was issued. Checked with each call. */
  wasDemoted?: () => boolean;
  /** Whether this worker may read the swarm. Checked with each call. */
  isReader: (nodeId: string) => boolean;
  /** Returns why a user's role forbids a method, such as "LocalNode.Leave". If omitted, users may call no method. */
  refusalByRole?: ((holder: Holder, method: string) => SwarmError | undefined) | undefined;
  peer: string;
  connection?: TcpConnection | undefined;
  log: Log;
  refusals: Pick<SeldomLog, 'info'>;
}

/** Returns the interceptor that authorizes the calls of one connection. */
export function gate(options: GateOptions): ServerInterceptor {
  return (descriptor, call) => {
    const listener = new ServerListenerBuilder()
      .withOnReceiveMetadata((metadata, next) => {
        const error = admit(descriptor.path, metadata, options);
        if (error) call.sendStatus(toStatus(error));
        else next(metadata);
      })
      .build();
    return new ServerInterceptingCall(call, { start: (next) => next(listener) });
  };
}

/**
 * Returns the error if the call is rejected. Otherwise records the call, so that its handler can use
 * `getAuthorizedCall`.
 */
export function admit(path: string, metadata: Metadata, options: GateOptions): SwarmError | undefined {
  const { peer, log, connection } = options;
  const caller = presently(options);
  const error = whyRefused(path, caller, options);
  if (error) options.refusals.info({ method: path, peer, code: error.code }, error.message);
  else factsByMetadata.set(metadata, { caller, method: methodName(path), peer, connection, log });
  return error;
}

const unavailable = (_: Holder, method: string): SwarmError =>
  swarmError('METHOD_REFUSED', { method, detail: 'is not available' });

function whyRefused(path: string, caller: Caller, options: GateOptions): SwarmError | undefined {
  const { isReader, isRemoved, refusalByRole = unavailable } = options;
  if (caller.kind === 'user') return refusal(path, caller) ?? refusalByRole(caller.holder, methodName(path));
  if (caller.kind !== 'node') return refusal(path, caller);
  const id = caller.nodeId;
  return refusal(path, caller, isReader(id)) ?? (isRemoved(id) ? swarmError('NODE_REMOVED', { id }) : undefined);
}

/**
 * Returns the caller with its current permissions. A former manager has those of a worker, whatever its certificate
 * says.
 */
function presently({ caller, wasDemoted }: GateOptions): Caller {
  if (caller.kind !== 'node' || caller.role !== 'manager' || !wasDemoted?.()) return caller;
  return { ...caller, role: 'worker' };
}
