/**
 * Binds the list calls of the control API to gRPC: as streams of chunks (slices), and as single messages for older
 * clients.
 */
import type { handleServerStreamingCall, handleUnaryCall } from '@grpc/grpc-js';
import type { Writable } from 'node:stream';
import type { ClusterCall } from '../../model/cluster-api.js';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { writeSlices, type LazyList } from '../../lib/listing.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import { getCodec, getServiceMethods } from '../../proto/messages.js';
import { buildCallContext, endWithError, unary } from '../../proto/rpc/handlers.js';
import { LISTS, type ListItemsField, type ListMethod } from '../../proto/rpc/lists.js';

type ListHandler<Method extends ListMethod> = (
  request: ListRequest,
  call: ClusterCall,
) => Promise<Record<ListItemsField<Method>, LazyList<object>>>;

/**
 * In protobuf, concatenating encoded lists gives the encoding of the combined list. So each item can be encoded
 * separately.
 */
function createItemEncoder(method: ListMethod): (item: object) => Buffer {
  const responseCodec = getCodec(must(getServiceMethods('Control')[method], method).responseType);
  return (item) => responseCodec.encode({ [LISTS[method].field]: [item] });
}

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
