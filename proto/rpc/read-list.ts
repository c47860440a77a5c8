/**
 * Reads the result of a list call from another node, with backpressure: no faster than the caller consumes the items.
 * The server streams the items in batches, called slices.
 */
import { InterceptingCall, status, type Interceptor, type ServiceError } from '@grpc/grpc-js';
import type { Clock, Millis } from '../../lib/clock.js';
import type { ControlClient } from '../gen/swarm/v1/Control.js';
import type { ListRequest } from '../gen/swarm/v1/ListRequest.js';
import { toCallError } from './client.js';
import { LISTS, type ListMethod, type ListSlice } from './lists.js';

export interface ReadListOptions {
  /** Timeout for each slice. The time that the caller spends between two slices does not count. */
  timeoutMs: Millis;
  /** Must be aborted if the caller stops reading without closing the generator. */
  signal: AbortSignal;
  clock: Clock;
}

/**
 * Yields the items in the slices in which the server streams them. Throws the error of the other side, UNREACHABLE if a
 * slice did not come in time, and CANCELLED if `signal` was aborted.
 */
export async function* readList(
  client: ControlClient,
  method: ListMethod,
  request: ListRequest,
  options: ReadListOptions,
): AsyncGenerator<object[], void> {
  const { field } = LISTS[method];
  for await (const slice of streamSlices(client, method, request, options)) yield slice[field];
}

/** A call that receives a message only on demand. By itself, grpc-js reads 16 messages ahead, whatever their size. */
class OnDemandCall extends InterceptingCall {
  override startRead(): void {
    // does nothing: only `demand` reads
  }
  demand(): void {
    super.startRead();
  }
}

async function* streamSlices(
  client: ControlClient,
  method: ListMethod,
  request: ListRequest,
  { timeoutMs, signal, clock }: ReadListOptions,
): AsyncGenerator<ListSlice<ListMethod>, void> {
  let call: OnDemandCall | undefined;
  const onDemand: Interceptor = (options, next) => (call = new OnDemandCall(next(options)));
  const stream = client[LISTS[method].stream](request, { interceptors: [onDemand] });
  stream.on('error', () => undefined); // the iterator throws it, unless the caller has stopped reading
  const slices = stream[Symbol.asyncIterator]() as AsyncIterator<ListSlice<ListMethod>, void>;
  const next = (): Promise<IteratorResult<ListSlice<ListMethod>, void>> => {
    const stopTimer = clock.after(timeoutMs, () => call?.cancelWithStatus(status.DEADLINE_EXCEEDED, 'too late'));
    call?.demand();
    return slices.next().finally(stopTimer);
  };
  const cancel = (): void => stream.cancel();
  if (signal.aborted) cancel();
  signal.addEventListener('abort', cancel, { once: true });
  try {
    for (let slice = await next(); !slice.done; slice = await next()) yield slice.value;
  } catch (error) {
    throw toCallError(client, method, error as ServiceError);
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}
