/** Authorizes every call: its handler only runs if the caller is known and allowed to make it. */
import { ServerInterceptingCall, ServerListenerBuilder, type Metadata, type ServerInterceptor } from '@grpc/grpc-js';
import { must } from '../../lib/assert.js';
import type { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Caller } from './caller.js';
import { methodName, refusal } from './policy.js';
import type { SeldomLog } from './strangers.js';
import { toStatus } from './to-status.js';

/** What is known about a call besides its messages. */
export interface CallFacts {
  caller: Caller;
  /** "Control.GetNode" */
  method: string;
  /** address:port of the other side, for logs. */
  peer: string;
  log: Log;
}

/** By the metadata object that the handler receives, so the caller can neither send nor forge these facts. */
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
  /** Returns a reason to refuse a node, whatever its permissions are. */
  veto: (nodeId: string) => SwarmError | undefined;
  /** Whether the caller was demoted after its manager's certificate was issued. Checked with each call. */
  wasDemoted?: () => boolean;
  /** Whether this worker may read the swarm. Checked with each call. */
  isReader: (nodeId: string) => boolean;
  peer: string;
  log: Log;
  /** Log of refused calls. */
  refusals: Pick<SeldomLog, 'info'>;
}

/** Returns the interceptor that authorizes the calls of one connection. */
export function gate(options: GateOptions): ServerInterceptor {
  return (descriptor, call) => {
    const listener = new ServerListenerBuilder()
      .withOnReceiveMetadata((metadata, next) => {
        const caller = presently(options);
        const error =
          caller.kind === 'node'
            ? (refusal(descriptor.path, caller, options.isReader(caller.nodeId)) ?? options.veto(caller.nodeId))
            : refusal(descriptor.path, caller);
        if (error) {
          options.refusals.info({ method: descriptor.path, peer: options.peer, code: error.code }, error.message);
          return call.sendStatus(toStatus(error));
        }
        const method = methodName(descriptor.path);
        factsByMetadata.set(metadata, { caller, method, peer: options.peer, log: options.log });
        next(metadata);
      })
      .build();
    return new ServerInterceptingCall(call, { start: (next) => next(listener) });
  };
}

/**
 * Returns the caller with its present permissions. A former manager has those of a worker,
 * whatever its certificate says.
 */
function presently({ caller, wasDemoted }: GateOptions): Caller {
  if (caller.kind !== 'node' || caller.role !== 'manager' || !wasDemoted?.()) return caller;
  return { ...caller, role: 'worker' };
}
