/** Forwards a connection to a port inside a container, for clients that cannot reach the container's networks. */
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { EngineClient } from '../../engine/client.js';
import { formatHttpHead } from '../../engine/http/headers.js';

interface InspectedContainer {
  State?: { Running?: boolean };
  HostConfig?: { NetworkMode?: string };
  NetworkSettings?: { Networks?: Record<string, { IPAddress?: string; GlobalIPv6Address?: string }> };
}

interface PortForwardRequest {
  engine: Pick<EngineClient, 'find'>;
  container: string;
  port: number;
  /** The client's connection, which will be upgraded. */
  stream: Duplex;
  /** The bytes that the client has already sent after its HTTP headers. */
  head: Buffer;
}

/**
 * Connects the client to the port. After the 101 response, bytes flow both ways, and each side closes its half
 * separately. Throws CONTAINER_NOT_FOUND, or PORT_SILENT if no address of the container accepts the connection.
 */
export async function connectToPort({ engine, container, port, stream, head }: PortForwardRequest): Promise<void> {
  const inspected = await engine.find<InspectedContainer>(`/containers/${container}/json`);
  if (!inspected?.State?.Running) throw swarmError('CONTAINER_NOT_FOUND', { id: container });
  const [, networkOwnerId] = /^container:(.+)$/.exec(inspected.HostConfig?.NetworkMode ?? '') ?? [];
  const networkOwner =
    networkOwnerId === undefined
      ? undefined
      : await engine.find<InspectedContainer>(`/containers/${networkOwnerId}/json`);
  const socket = await connectToAny(listAddresses(networkOwner ?? inspected), port);
  if (stream.destroyed) return void socket.destroy(); // the client has disconnected meanwhile
  acceptUpgrade(stream, head);
  socket.on('error', () => stream.destroy());
  stream.on('close', () => socket.destroy());
  stream.pipe(socket).pipe(stream);
}

/** Tells the client that its connection is now a raw stream, and puts `head` back into it. */
export function acceptUpgrade(stream: Duplex, head: Buffer): void {
  if (head.length > 0) stream.unshift(head);
  stream.write(
    formatHttpHead('HTTP/1.1 101 UPGRADED', [
      ['Connection', 'Upgrade'],
      ['Upgrade', 'tcp'],
    ]),
  );
}

/**
 * Returns a container's addresses in all its networks. This host can reach each of them, since it has its own address
 * in each network.
 */
function listAddresses({ HostConfig: host, NetworkSettings: settings }: InspectedContainer): string[] {
  if (host?.NetworkMode === 'host') return ['127.0.0.1', '::1'];
  const endpoints = Object.values(settings?.Networks ?? {});
  return endpoints
    .flatMap(({ IPAddress = '', GlobalIPv6Address = '' }) => [IPAddress, GlobalIPv6Address])
    .filter(Boolean);
}

async function connectToAny(addresses: readonly string[], port: number): Promise<Socket> {
  let why = 'it is in no network';
  for (const host of addresses) {
    try {
      return await openSocket(host, port);
    } catch (error) {
      why = getErrorMessage(error);
    }
  }
  throw swarmError('PORT_SILENT', { port, why });
}

function openSocket(host: string, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true });
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.off('error', reject);
      resolve(socket);
    });
  });
}
