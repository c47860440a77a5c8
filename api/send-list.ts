/** Streams a list as a JSON array, with backpressure. */
import { once } from 'node:events';
import { writeSlices, type LazyList } from '../lib/listing.js';
import type { ApiExchange } from './exchange.js';

const JSON_TYPE = { 'Content-Type': 'application/json' };

/**
 * A short list is sent at once, with a Content-Length. A long list is sent in chunks. After an error past the first
 * chunk, the server closes the connection, so that no client mistakes a partial list for a complete one. Throws
 * CANCELLED if the client has disconnected.
 */
export async function sendList<Item>(
  { response, call }: Pick<ApiExchange, 'response' | 'call'>,
  items: LazyList<Item>,
  toJson: (item: Item) => object,
): Promise<undefined> {
  let count = 0;
  const encode = (item: Item): string => `${count++ === 0 ? '[' : ','}${JSON.stringify(toJson(item))}`;
  const waitForDrain = async (): Promise<void> => {
    try {
      await once(response, 'drain', { signal: call.signal });
    } catch (error) {
      call.signal.throwIfAborted();
      throw error;
    }
  };
  const lastSlice = await writeSlices(items, encode, (slice) => {
    call.signal.throwIfAborted();
    if (!response.headersSent) response.writeHead(200, JSON_TYPE);
    // Writes a Buffer to save memory: a socket would retain a string as well as its own copy of the bytes.
    return response.write(Buffer.from(slice.join(''))) ? Promise.resolve() : waitForDrain();
  });
  const text = count === 0 ? '[]\n' : `${lastSlice.join('')}]\n`;
  if (!response.headersSent) response.writeHead(200, { ...JSON_TYPE, 'Content-Length': Buffer.byteLength(text) });
  response.end(text);
  return undefined;
}
