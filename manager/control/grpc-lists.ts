/**
 * Binds the list calls of the control API to gRPC: as streams of chunks (slices), and as single messages for older
 * clients.
 */
import type { handleServerStreamingCall, handleUnaryCall } from '@grpc/grpc-js';
import type { Writable } from 'node:stream';
import type { Call } from '../../model/cluster-api.js';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { writeSlices, type Listing } from '../../lib/listing.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import { codec, methodsOf } from '../../proto/messages.js';
import { contextOf, endWithError, unary } from '../../proto/rpc/handlers.js';
import { LISTS, type FieldOf, type ListMethod } from '../../proto/rpc/lists.js';

type List<Method extends ListMethod> = (
  request: ListRequest,
  call: Call,
) => Promise<Record<FieldOf<Method>, Listing<object>>>;

/**
 * In protobuf, concatenating encoded lists gives the encoding of the combined list. So each item can be encoded
 * separately.
 */
function encoderOf(method: ListMethod): (item: object) => Buffer {
  const answer = codec(must(methodsOf('Control')[method], method).responseType);
  return (item) => answer.encode({ [LISTS[method].field]: [item] });
}

export function wholeList<Method extends ListMethod>(
  method: Method,
  list: List<Method>,
): handleUnaryCall<ListRequest, object> {
  const field: FieldOf<Method> = LISTS[method].field;
  const encode = encoderOf(method);
  return unary(async (request: ListRequest, call) => {
    const slices: Buffer[] = [];
    const keep = (slice: Buffer[]): Promise<void> => Promise.resolve(void slices.push(Buffer.concat(slice)));
    const rest = await writeSlices((await list(request, call))[field], encode, keep);
    return Buffer.concat([...slices, ...rest]);
  });
}

export function slicedList<Method extends ListMethod>(
  method: Method,
  list: List<Method>,
): handleServerStreamingCall<ListRequest, object> {
  const field: FieldOf<Method> = LISTS[method].field;
  const encode = encoderOf(method);
  return (stream) => {
    const call = contextOf(stream);
    const write = (slice: Buffer[]): Promise<void> => send(stream, Buffer.concat(slice));
    const serve = async (): Promise<void> => {
      const rest = await writeSlices((await list(stream.request, call))[field], encode, write);
      if (!stream.writable) return;
      stream.write(Buffer.concat(rest));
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
    const ended = (): void => reject(swarmError('CANCELLED', { why: 'the stream has ended' }));
    if (!stream.writable) return ended();
    stream.once('close', ended).write(message, () => {
      stream.off('close', ended);
      resolve();
    });
  });
}
