/** Authorizes every gRPC call: its handler only runs if the caller is known, allowed to make it, and not too old. */
import { ServerInterceptingCall, ServerListenerBuilder, type Metadata, type ServerInterceptor } from '@grpc/grpc-js';
import { must } from '../../lib/assert.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Caller, GrantHolder } from './caller.js';
import { createCallerRefusal, isPeerTooOld } from './feature-level.js';
import { toMethodName, findPolicyError } from './policy.js';
import type { RateLimitedLog } from './anonymous-limits.js';
import type { TcpConnection } from './tcp-connection.js';
import { toStatus } from './to-status.js';

/** What is known about a call besides its messages. */
export interface AuthorizedCall {
  caller: Caller;
  /** The service and the method, such as "Control.GetNode". */
  method: string;
  /** address:port of the other side, for logs. */
  peer: string;
  /** Undefined unless the call came over TCP. */
  connection: TcpConnection | undefined;
  log: Log;
}

/** Keyed by the metadata object that the handler receives, so a client can neither send nor forge these values. */
const authorizedCalls = new WeakMap<Metadata, AuthorizedCall>();

interface Call {
  metadata: Metadata;
}

export function getAuthorizedCall(call: Call): AuthorizedCall {
  return must(authorizedCalls.get(call.metadata), 'the caller of a call');
}

export function getCaller(call: Call): Caller {
  return getAuthorizedCall(call).caller;
}

export interface AuthorizationOptions {
  caller: Caller;
  /** A removed node is rejected, whatever its permissions are. */
  isRemoved: (nodeId: string) => boolean;
  /** Whether the caller was demoted after its manager's certificate was issued. Checked with each call. */
  wasDemoted?: () => boolean;
  /** Whether this worker may read the cluster's state. Checked with each call. */
  isReader: (nodeId: string) => boolean;
  /**
   * Returns why the role of an authenticated user (`holder`, the owner of a certificate or sign-in) forbids a method,
   * such as "LocalNode.Leave". If omitted, users may call no method.
   */
  refusalByRole?: ((holder: GrantHolder, method: string) => SwarmError | undefined) | undefined;
  peer: string;
  connection?: TcpConnection | undefined;
  log: Log;
  rejectionLog: Pick<RateLimitedLog, 'info'>;
}

/** Returns the interceptor that authorizes the calls of one connection. */
export function createAuthInterceptor(options: AuthorizationOptions): ServerInterceptor {
  return (descriptor, call) => {
    const listener = new ServerListenerBuilder()
      .withOnReceiveMetadata((metadata, next) => {
        const error = authorizeCall(descriptor.path, metadata, options);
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
export function authorizeCall(path: string, metadata: Metadata, options: AuthorizationOptions): SwarmError | undefined {
  const { peer, log, connection } = options;
  const caller = getEffectiveCaller(options);
  const error = findAuthError(path, caller, options);
  if (error) {
    options.rejectionLog.info({ method: path, peer, code: error.code }, error.message);
    return error;
  }
  // This refusal is not logged, since daemons repeat their calls until they are upgraded.
  if (isPeerTooOld(metadata))
    return createCallerRefusal(caller.kind === 'local' || caller.kind === 'user' ? 'command' : 'daemon');
  authorizedCalls.set(metadata, { caller, method: toMethodName(path), peer, connection, log });
  return undefined;
}

const createUnavailableError = (_: GrantHolder, method: string): SwarmError =>
  swarmError('METHOD_REFUSED', { method, detail: 'is not available' });

function findAuthError(path: string, caller: Caller, options: AuthorizationOptions): SwarmError | undefined {
  const { isReader, isRemoved, refusalByRole = createUnavailableError } = options;
  if (caller.kind === 'user') return findPolicyError(path, caller) ?? refusalByRole(caller.holder, toMethodName(path));
  if (caller.kind !== 'node') return findPolicyError(path, caller);
  const id = caller.nodeId;
  return (
    findPolicyError(path, caller, isReader(id)) ?? (isRemoved(id) ? swarmError('NODE_REMOVED', { id }) : undefined)
  );
}

/**
 * Returns the caller with its current permissions. A former manager has those of a worker, whatever its certificate
 * says.
 */
function getEffectiveCaller({ caller, wasDemoted }: AuthorizationOptions): Caller {
  if (caller.kind !== 'node' || caller.role !== 'manager' || !wasDemoted?.()) return caller;
  return { ...caller, role: 'worker' };
}
