import { connect, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { getErrorMessage } from '../../lib/errors.js';

/*
 * Connects two networks. It runs in the network of a lab's switch, and receives servers that listen in another network
 * (forward.ts), with the targets of their connections. This works because a socket stays in the network in which it was
 * created.
 */

async function join(client: Socket, upstream: Socket): Promise<void> {
  try {
    await Promise.all([pipeline(client, upstream), pipeline(upstream, client)]);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // One side closed before the other, as browsers do.
    if (code !== 'ECONNRESET' && code !== 'EPIPE' && code !== 'ERR_STREAM_PREMATURE_CLOSE') {
      console.error(`a forwarded connection: ${getErrorMessage(error)}`);
    }
    client.destroy();
    upstream.destroy();
  }
}

process.on('message', (target: { host: string; port: number }, server: unknown) => {
  (server as Server).on('connection', (client) => void join(client, connect({ ...target, allowHalfOpen: true })));
});
// Ctrl-C is for the parent process
for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => undefined);
process.on('disconnect', () => process.exit());
process.send?.('ready');
