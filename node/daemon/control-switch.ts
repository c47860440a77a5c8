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

type Streaming = ServerWritableStream<object, object> | ServerDuplexStream<object, object>;

export interface SwitchedHandlers {
  readonly handlers: UntypedServiceImplementation;
  /** Ends all open streams with this error. */
  end(why: SwarmError): void;
}

/** Wraps `handlers` of `definition` so that their streams can be ended. */
export function switched(definition: ServiceDefinition, handlers: UntypedServiceImplementation): SwitchedHandlers {
  const open = new Set<Streaming>();
  const wrapped: UntypedServiceImplementation = { ...handlers };
  for (const [name, method] of Object.entries(definition)) {
    if (!method.responseStream) continue;
    const handle = handlers[name] as (call: Streaming) => void;
    wrapped[name] = (call: Streaming) => {
      open.add(call);
      call.once('close', () => open.delete(call));
      handle(call);
    };
  }
  return {
    handlers: wrapped,
    end: (why) => {
      for (const call of open) endWithError(call, why);
    },
  };
}
