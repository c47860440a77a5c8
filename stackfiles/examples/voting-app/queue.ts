import { createClient } from '@redis/client';

const RECONNECT_MS = 200;

export type VoteQueue = ReturnType<typeof createQueue>;

/** Creates a client for the Redis that the services share. The client reconnects by itself. */
export function createQueue(timeoutMs: number) {
  const client = createClient({
    socket: {
      host: process.env['REDIS_HOST'] ?? 'redis',
      connectTimeout: timeoutMs,
      socketTimeout: timeoutMs,
      reconnectStrategy: RECONNECT_MS,
    },
    pingInterval: timeoutMs / 2, // otherwise an idle connection would time out
  });
  client.on('error', (error: Error) => console.error(`redis: ${error.message}`));
  return client;
}
