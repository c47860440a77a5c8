import { get as request, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';

/** Returns the body of a successful HTTP request to a Unix socket. */
export async function get(socketPath: string, path: string, signal: AbortSignal): Promise<Buffer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ socketPath, path, signal, agent: false }, resolve).on('error', reject);
  });
  const body = await buffer(response);
  if (response.statusCode !== 200) throw new Error(`GET ${path}: ${response.statusCode} ${body.toString().trim()}`);
  return body;
}
