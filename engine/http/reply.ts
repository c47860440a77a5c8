/** Sends a request to an engine, and retries it if a keep-alive connection turns out to be closed. */
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

export interface ResponseOrUpgrade {
  response: IncomingMessage;
  /** The raw connection after a protocol upgrade, including the data that has already arrived. */
  stream?: Duplex;
}

/**
 * Returns the engine's response. A keep-alive connection may close just as a request is sent on it. If `isRepeatable`,
 * the request is then sent again, unless `guard` rejects: the engine may have closed the connection because it is
 * stopping.
 */
export async function sendWithRetry(
  send: () => ClientRequest,
  isRepeatable: boolean,
  guard?: () => Promise<void>,
): Promise<ResponseOrUpgrade> {
  for (;;) {
    const call = send();
    try {
      return await waitForResponse(call);
    } catch (error) {
      const isStale =
        call.reusedSocket && CONNECTION_CLOSED_CODES.includes((error as NodeJS.ErrnoException).code ?? '');
      if (!isStale || !isRepeatable) throw error;
    }
    await guard?.();
  }
}
const CONNECTION_CLOSED_CODES = ['ECONNRESET', 'EPIPE'];

function waitForResponse(call: ClientRequest): Promise<ResponseOrUpgrade> {
  return new Promise((resolve, reject) => {
    call.on('response', (response) => resolve({ response })).on('error', reject);
    call.on('upgrade', (response, stream: Duplex, head: Buffer) => {
      stream.unshift(head);
      resolve({ response, stream });
    });
  });
}
