/**
 * Tracks the open streams of the manager's control API on the local socket, so that they can be ended with an error
 * when the manager closes. Otherwise a watching command would wait forever for changes that this host no longer
 * receives.
 */
import type {
  ServerDuplexStream,
  ServerWritableStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { SwarmError } from '../../lib/errors.js';
import { endWithError } from '../../proto/rpc/handlers.js';

type StreamingCall = ServerWritableStream<object, object> | ServerDuplexStream<object, object>;

export interface ClosableHandlers {
  readonly handlers: UntypedServiceImplementation;
  /** Ends all open streams with this error. */
  endStreams(reason: SwarmError): void;
}

/** Wraps `handlers` of `definition` so that their streams can be ended. */
export function trackOpenStreams(
  definition: ServiceDefinition,
  handlers: UntypedServiceImplementation,
): ClosableHandlers {
  const openCalls = new Set<StreamingCall>();
  const wrapped: UntypedServiceImplementation = { ...handlers };
  for (const [name, method] of Object.entries(definition)) {
    if (!method.responseStream) continue;
    const handle = handlers[name] as (call: StreamingCall) => void;
    wrapped[name] = (call: StreamingCall) => {
      openCalls.add(call);
      call.once('close', () => openCalls.delete(call));
      handle(call);
    };
  }
  return {
    handlers: wrapped,
    endStreams: (reason) => {
      for (const call of openCalls) endWithError(call, reason);
    },
  };
}
