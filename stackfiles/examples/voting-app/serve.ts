import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { hostname } from 'node:os';

/** Common parts of the app's two web services: how they identify themselves, start and stop. */

/**
 * Shown at the foot of a page and in the headers: which container answered, its version, and the client that it saw.
 */
export interface ResponderInfo {
  container: string;
  version: string;
  client: string;
}

export type VotingAppHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  info: ResponderInfo,
) => void | Promise<void>;

const PORT = 80;
/** How long the server accepts requests after SIGTERM, so that clients that have just connected are served too. */
const DRAIN_MS = 500;

/**
 * Serves until SIGTERM, then finishes the open requests. Calls `onShutdown` before that, to end responses that never
 * end by themselves.
 */
export function serve(handler: VotingAppHandler, onShutdown: () => void = () => undefined): void {
  const container = process.env['TASK'] || hostname();
  const version = process.env['VERSION'] ?? '1';
  let isDraining = false;
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const client = (request.socket.remoteAddress ?? '').replace(/^::ffff:/, '');
    response.setHeader('x-server', container);
    response.setHeader('x-version', version);
    response.setHeader('x-client', client);
    response.setHeader('cache-control', 'no-store');
    if (isDraining) response.setHeader('connection', 'close');
    try {
      if (request.url === '/health') send(response, 200, 'text/plain', 'fine\n');
      else await handler(request, response, { container, version, client });
    } catch (error) {
      console.error(`${request.method} ${request.url}: ${error instanceof Error ? error.message : String(error)}`);
      if (response.headersSent) response.destroy();
      else send(response, 503, 'text/plain', 'Something this service needs does not answer. Try again in a moment.\n');
    }
  };
  const server = createServer((request, response) => void respond(request, response));
  server.listen(PORT, () => console.log(`version ${version} serves port ${PORT}`));
  process.once('SIGTERM', () => {
    isDraining = true;
    console.log('finishing what has begun');
    setTimeout(() => {
      onShutdown();
      server.close(() => process.exit());
    }, DRAIN_MS);
  });
}

export function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { 'content-type': `${type}; charset=utf-8`, 'content-length': Buffer.byteLength(body) });
  response.end(body);
}
