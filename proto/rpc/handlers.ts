/** Adapts plain handler functions, which return a response or throw, to gRPC's callbacks and streams. */
import type { handleUnaryCall, Metadata, StatusObject } from '@grpc/grpc-js';
import { AssertionFailure } from '../../lib/assert.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import { readAuthorHeader, resolveAuthor } from './author.js';
import { getAuthorizedCall, type AuthorizedCall } from './authorize.js';
import type { Caller } from './caller.js';
import { readFeatureLevel } from './feature-level.js';
import { asSwarmError, toStatus } from './to-status.js';

export interface RpcCallContext {
  caller: Caller;
  /** Aborted when the caller gave up, its deadline passed, or its connection ended. */
  signal: AbortSignal;
  /** address:port of the caller, for logs. */
  peer: string;
  /** The caller's feature level: a number that says which options its version knows. */
  featureLevel: number;
  /** Who requests the change, for the revision history and the audit log. "" if the caller names nobody. */
  author: string;
}

/** What every kind of grpc-js server call has. */
interface AnyCall {
  readonly metadata: Metadata;
  readonly cancelled: boolean;
  on(event: 'cancelled', listener: () => void): unknown;
}

/** Returns a gRPC handler that calls `handle`. If that throws, the call ends with the error. */
export function unary<Request extends object, Response extends object>(
  handle: (request: Request, context: RpcCallContext) => Promise<Response> | Response,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    const run = async (): Promise<Response> => handle(call.request, buildCallContext(call));
    run().then(
      (response) => callback(null, response),
      (error: unknown) => callback(toCallStatus(call, error)),
    );
  };
}

export function buildCallContext(call: AnyCall): RpcCallContext {
  const { caller, peer } = getAuthorizedCall(call);
  return {
    caller,
    peer,
    signal: createCancelSignal(call),
    featureLevel: readFeatureLevel(call.metadata),
    author: resolveAuthor(caller, readAuthorHeader(call.metadata)),
  };
}

/**
 * Ends a stream that we write to. Messages that were written before are still sent, and
 * then the error's code and message.
 */
export function endWithError(
  call: AnyCall & { emit(event: 'error', status: StatusObject): unknown },
  error: unknown,
): void {
  call.emit('error', toCallStatus(call, error)); // grpc-js takes the final status from this event
}

/** Returns what a client-streaming handler passes to its callback when it fails. */
export function toCallStatus(call: { readonly metadata: Metadata }, error: unknown): StatusObject {
  return toStatus(toCallerError(error, getAuthorizedCall(call)));
}

function createCancelSignal(call: AnyCall): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => controller.abort(swarmError('CANCELLED', { why: 'the caller has gone' }));
  if (call.cancelled) abort();
  else call.on('cancelled', abort);
  return controller.signal;
}

/**
 * Returns the error for the caller. Unexpected errors are logged. A failed assertion crashes the process, as
 * everywhere.
 */
function toCallerError(error: unknown, { method, peer, log }: AuthorizedCall): SwarmError {
  if (error instanceof SwarmError) return error;
  log.error({ err: error, method, peer }, 'a handler failed');
  if (error instanceof AssertionFailure) {
    queueMicrotask(() => {
      throw error;
    });
  }
  return asSwarmError(error);
}
