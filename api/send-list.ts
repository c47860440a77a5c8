/** Sends a list as a JSON array, no faster than the client reads it. */
import { once } from 'node:events';
import { writeSlices, type Listing } from '../lib/listing.js';
import type { Exchange } from './exchange.js';

const JSON_TYPE = { 'Content-Type': 'application/json' };

/**
 * A short list is sent at once, with its length. A long one is sent in chunks. If it fails after the first of them, the
 * server closes the connection, so that no client takes a part for the whole. Throws CANCELLED if the client has gone.
 */
export async function sendList<Item>(
  { response, call }: Pick<Exchange, 'response' | 'call'>,
  items: Listing<Item>,
  toJson: (item: Item) => object,
): Promise<undefined> {
  let count = 0;
  const encode = (item: Item): string => `${count++ === 0 ? '[' : ','}${JSON.stringify(toJson(item))}`;
  const drained = async (): Promise<void> => {
    try {
      await once(response, 'drain', { signal: call.signal });
    } catch (error) {
      call.signal.throwIfAborted();
      throw error;
    }
  };
  const rest = await writeSlices(items, encode, (slice) => {
    call.signal.throwIfAborted();
    if (!response.headersSent) response.writeHead(200, JSON_TYPE);
    // A socket would keep a string together with its own copy of the bytes.
    return response.write(Buffer.from(slice.join(''))) ? Promise.resolve() : drained();
  });
  const text = count === 0 ? '[]\n' : `${rest.join('')}]\n`;
  if (!response.headersSent) response.writeHead(200, { ...JSON_TYPE, 'Content-Length': Buffer.byteLength(text) });
  response.end(text);
  return undefined;
}
