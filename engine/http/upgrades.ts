/** Routes HTTP upgrade requests, which ask to switch their connection to another protocol. */
import { ServerResponse, type IncomingMessage, type Server } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { formatHeadWithoutUpgrade } from './headers.js';

/** Passes the requests that `accepts` selects to `handle`, with their connections. Others are served as plain HTTP. */
export function onUpgrade(
  server: Server | TlsServer,
  accepts: (request: IncomingMessage) => boolean,
  handle: (request: IncomingMessage, client: Duplex, head: Buffer) => void,
): void {
  server.on('upgrade', (request: IncomingMessage, client: Duplex, head: Buffer) => {
    // The server has detached from the connection, so it could not finish an earlier response.
    if (hasResponseInProgress(client, request)) return void client.destroy();
    if (accepts(request)) {
      client.on('error', () => undefined); // the client has disconnected
      return handle(request, client, head);
    }
    // Node.js before 24.9 cannot choose which requests to upgrade. So replay this request without its upgrade headers.
    client.unshift(Buffer.concat([Buffer.from(formatHeadWithoutUpgrade(request), 'latin1'), head]));
    server.emit('setSecureContext' in server ? 'secureConnection' : 'connection', client);
  });
}

/**
 * Whether a response still uses the connection. The only way to find out is to try to assign it to a second response.
 */
function hasResponseInProgress(client: Duplex, request: IncomingMessage): boolean {
  const probe = new ServerResponse(request);
  try {
    probe.assignSocket(client as Socket);
  } catch {
    return true;
  }
  probe.detachSocket(client as Socket);
  return false;
}
