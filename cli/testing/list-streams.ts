import type { handleUnaryCall, ServerWritableStream, UntypedServiceImplementation } from '@grpc/grpc-js';
import { LISTS } from '../../proto/rpc/lists.js';

/** Adds the stream of each list that `handlers` serve as a unary call, since the command reads only the streams. */
export function withListStreams(handlers: UntypedServiceImplementation): UntypedServiceImplementation {
  const streams = Object.entries(LISTS).flatMap(([method, { stream }]) => {
    const list = handlers[method] as handleUnaryCall<object, object> | undefined;
    const serve = (call: ServerWritableStream<object, object>): void =>
      list?.(call, (error, response) => {
        if (error) return void call.emit('error', error);
        call.write(response ?? {});
        call.end();
      });
    return list ? [[stream, serve] as const] : [];
  });
  return { ...Object.fromEntries(streams), ...handlers };
}
