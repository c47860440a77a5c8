/** Sends a request to an engine, and retries it if a keep-alive connection turns out to be closed. */
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

export interface Reply {
  answer: IncomingMessage;
  /** The raw connection after a protocol upgrade, including the data that has already arrived. */
  stream?: Duplex;
}

/**
 * Returns the engine's response. A keep-alive connection may close just as a request is sent on it. If `isRepeatable`,
 * the request is then sent again, unless `guard` rejects: the engine may have closed the connection because it is
 * stopping.
 */
export async function replyTo(
  send: () => ClientRequest,
  isRepeatable: boolean,
  guard?: () => Promise<void>,
): Promise<Reply> {
  for (;;) {
    const call = send();
    try {
      return await firstOf(call);
    } catch (error) {
      const isStale = call.reusedSocket && CLOSED.includes((error as NodeJS.ErrnoException).code ?? '');
      if (!isStale || !isRepeatable) throw error;
    }
    await guard?.();
  }
}
const CLOSED = ['ECONNRESET', 'EPIPE'];

function firstOf(call: ClientRequest): Promise<Reply> {
  return new Promise((resolve, reject) => {
    call.on('response', (answer) => resolve({ answer })).on('error', reject);
    call.on('upgrade', (answer, stream: Duplex, first: Buffer) => {
      stream.unshift(first);
      resolve({ answer, stream });
    });
  });
}
