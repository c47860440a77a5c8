/** Binds the control API to gRPC, for `swarm` and other managers. */
import type { ServerWritableStream } from '@grpc/grpc-js';
import type {
  MethodResponse,
  ClusterCall,
  ClusterMethod,
  ClusterMethods,
  StreamSink,
} from '../../model/cluster-api.js';
import type { ControlCalls } from '../../proto/gen/calls.js';
import type { ControlHandlers } from '../../proto/gen/swarm/v1/Control.js';
import { CONTROL_CALLS } from '../../proto/rpc/calls.js';
import { buildCallContext, endWithError, unary } from '../../proto/rpc/handlers.js';
import { isListMethod, LISTS } from '../../proto/rpc/lists.js';
import { isForwarded } from '../monitoring/logs/requests.js';
import { createStreamingListHandler, createUnaryListHandler } from './grpc-lists.js';

/**
 * The methods of the API, except that a method becomes `never` if its result has a field that its protobuf response
 * lacks. This turns such a field into a compile error.
 */
type SerializableMethods = {
  [Method in ClusterMethod]: keyof MethodResponse<Method> extends keyof ControlCalls[Capitalize<Method>]['answer']
    ? ClusterMethods[Method]
    : never;
};

export function createControlHandlers(api: SerializableMethods): ControlHandlers {
  const handlers = CONTROL_CALLS.flatMap(({ name, method, isStream }): [string, unknown][] => {
    const serve = api[method] as (request: object, call: ClusterCall, sink?: StreamSink<object>) => Promise<never>;
    if (!isListMethod(name)) return [[name, isStream ? createStreamHandler(serve) : unary(serve)]];
    return [
      [name, createUnaryListHandler(name, serve)],
      [LISTS[name].stream, createStreamingListHandler(name, serve)],
    ];
  });
  return Object.fromEntries(handlers) as ControlHandlers;
}

function createStreamHandler<Request extends object, Message extends object>(
  serve: (request: Request, call: ClusterCall, sink: StreamSink<Message>) => Promise<void>,
): (stream: ServerWritableStream<Request, Message>) => void {
  return (stream) => {
    const { caller, signal } = buildCallContext(stream);
    const closed = new AbortController(); // also aborts when this side has ended the stream
    stream.on('close', () => closed.abort());
    const sink: StreamSink<Message> = {
      write: (message) => stream.write(message),
      onDrain: (listener) => stream.once('drain', listener),
    };
    const call = {
      caller,
      signal: AbortSignal.any([signal, closed.signal]),
      isForwarded: isForwarded(stream.metadata),
    };
    serve(stream.request, call, sink).then(
      () => stream.end(),
      (error: unknown) => endWithError(stream, error),
    );
  };
}
