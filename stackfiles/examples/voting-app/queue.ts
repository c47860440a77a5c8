import { createClient } from '@redis/client';

const RECONNECT_MS = 200;

export type Queue = ReturnType<typeof createQueue>;

/** Creates a client for the Redis that the services share. The client reconnects by itself. */
export function createQueue(wait: number) {
  const client = createClient({
    socket: {
      host: process.env['REDIS_HOST'] ?? 'redis',
      connectTimeout: wait,
      socketTimeout: wait,
      reconnectStrategy: RECONNECT_MS,
    },
    pingInterval: wait / 2, // otherwise an idle connection would time out
  });
  client.on('error', (error: Error) => console.error(`redis: ${error.message}`));
  return client;
}
