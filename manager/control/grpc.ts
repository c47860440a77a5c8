/**
 * Serves the cluster's control API over gRPC, for the `swarm` CLI and other managers. The result of a list call is
 * streamed in chunks ("slices"), unless the caller asks for a single message.
 */
import type { Writable } from 'node:stream';
import type { handleServerStreamingCall, handleUnaryCall, ServerWritableStream } from '@grpc/grpc-js';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { writeSlices, type LazyList } from '../../lib/listing.js';
import type {
  ClusterCall,
  ClusterMethod,
  ClusterMethods,
  MethodResponse,
  StreamSink,
} from '../../model/cluster-api.js';
import type { ControlCalls } from '../../proto/gen/calls.js';
import type { ControlHandlers } from '../../proto/gen/swarm/v1/Control.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import { getCodec, getServiceMethods } from '../../proto/messages.js';
import { CONTROL_CALLS } from '../../proto/rpc/calls.js';
import { buildCallContext, endWithError, unary } from '../../proto/rpc/handlers.js';
import { isListMethod, LISTS, type ListItemsField, type ListMethod } from '../../proto/rpc/lists.js';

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
    const call = { caller, signal: AbortSignal.any([signal, closed.signal]) };
    serve(stream.request, call, sink).then(
      () => stream.end(),
      (error: unknown) => endWithError(stream, error),
    );
  };
}

type ListHandler<Method extends ListMethod> = (
  request: ListRequest,
  call: ClusterCall,
) => Promise<Record<ListItemsField<Method>, LazyList<object>>>;

export function createUnaryListHandler<Method extends ListMethod>(
  method: Method,
  list: ListHandler<Method>,
): handleUnaryCall<ListRequest, object> {
  const field: ListItemsField<Method> = LISTS[method].field;
  const encode = createItemEncoder(method);
  return unary(async (request: ListRequest, call) => {
    const slices: Buffer[] = [];
    const collect = (slice: Buffer[]): Promise<void> => Promise.resolve(void slices.push(Buffer.concat(slice)));
    const lastSlice = await writeSlices((await list(request, call))[field], encode, collect);
    return Buffer.concat([...slices, ...lastSlice]);
  });
}

export function createStreamingListHandler<Method extends ListMethod>(
  method: Method,
  list: ListHandler<Method>,
): handleServerStreamingCall<ListRequest, object> {
  const field: ListItemsField<Method> = LISTS[method].field;
  const encode = createItemEncoder(method);
  return (stream) => {
    const call = buildCallContext(stream);
    const write = (slice: Buffer[]): Promise<void> => send(stream, Buffer.concat(slice));
    const serve = async (): Promise<void> => {
      const lastSlice = await writeSlices((await list(stream.request, call))[field], encode, write);
      if (!stream.writable) return;
      stream.write(Buffer.concat(lastSlice));
      stream.end();
    };
    serve().catch((error: unknown) => stream.writable && endWithError(stream, error));
  };
}

/**
 * In protobuf, concatenating encoded lists gives the encoding of the combined list. So each item can be encoded
 * separately.
 */
function createItemEncoder(method: ListMethod): (item: object) => Buffer {
  const responseCodec = getCodec(must(getServiceMethods('Control')[method], method).responseType);
  return (item) => responseCodec.encode({ [LISTS[method].field]: [item] });
}

/**
 * Resolves when the message is sent. Waiting for "drain" instead would let 16 messages queue up, whatever their size.
 * Throws CANCELLED if the caller has disconnected, or if this manager has ended the stream because it is stopping.
 */
function send(stream: Writable, message: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    const rejectAsEnded = (): void => reject(swarmError('CANCELLED', { why: 'the stream has ended' }));
    if (!stream.writable) return rejectAsEnded();
    stream.once('close', rejectAsEnded).write(message, () => {
      stream.off('close', rejectAsEnded);
      resolve();
    });
  });
}
