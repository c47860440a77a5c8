/** Routes HTTP upgrade requests, which ask to switch their connection to another protocol. */
import { ServerResponse, type IncomingMessage, type Server } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Duplex } from 'node:stream';

/**
 * Passes the requests that the server's `shouldUpgradeCallback` selects to `handle`. `client` is `request.socket`, or a
 * wrapper of it if the request's body has not arrived with its headers.
 */
export function onUpgrade(
  server: Server | TlsServer,
  handle: (request: IncomingMessage, client: Duplex, head: Buffer) => void,
): void {
  server.on('upgrade', (request: IncomingMessage, client: Duplex, head: Buffer) => {
    // The server has detached from the connection, so it could not finish an earlier response.
    if (hasResponseInProgress(request)) return void client.destroy();
    client.on('error', () => undefined); // the client has disconnected
    handle(request, client, head);
  });
}

/**
 * Whether a response still uses the connection. The only way to find out is to try to assign it to a second response.
 */
function hasResponseInProgress(request: IncomingMessage): boolean {
  const probe = new ServerResponse(request);
  try {
    probe.assignSocket(request.socket);
  } catch {
    return true;
  }
  probe.detachSocket(request.socket);
  return false;
}
