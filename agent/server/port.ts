/** Forwards a connection to a port inside a container, for clients that cannot reach the container's networks. */
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { EngineClient } from '../../engine/client.js';
import { headText } from '../../engine/http/headers.js';

interface Inspected {
  State?: { Running?: boolean };
  HostConfig?: { NetworkMode?: string };
  NetworkSettings?: { Networks?: Record<string, { IPAddress?: string; GlobalIPv6Address?: string }> };
}

interface Wanted {
  engine: Pick<EngineClient, 'find'>;
  container: string;
  port: number;
  /** The client's connection, which will be upgraded. */
  stream: Duplex;
  head: Buffer;
}

/**
 * Connects the client to the port. After the 101 response, bytes flow both ways, and each side closes its half
 * separately. Throws PORT_SILENT, CONTAINER_NOT_FOUND.
 */
export async function connectToPort({ engine, container, port, stream, head }: Wanted): Promise<void> {
  const found = await engine.find<Inspected>(`/containers/${container}/json`);
  if (!found?.State?.Running) throw swarmError('CONTAINER_NOT_FOUND', { id: container });
  const [, ownerId] = /^container:(.+)$/.exec(found.HostConfig?.NetworkMode ?? '') ?? [];
  const owner = ownerId === undefined ? undefined : await engine.find<Inspected>(`/containers/${ownerId}/json`);
  const socket = await firstOf(addressesOf(owner ?? found), port);
  if (stream.destroyed) return void socket.destroy(); // the client has disconnected meanwhile
  if (head.length > 0) stream.unshift(head);
  stream.write(
    headText('HTTP/1.1 101 UPGRADED', [
      ['Connection', 'Upgrade'],
      ['Upgrade', 'tcp'],
    ]),
  );
  socket.on('error', () => stream.destroy());
  stream.on('close', () => socket.destroy());
  stream.pipe(socket).pipe(stream);
}

/**
 * Returns a container's addresses in all its networks. This host can reach each of them, since it has its own address
 * in each network.
 */
function addressesOf({ HostConfig: host, NetworkSettings: settings }: Inspected): string[] {
  if (host?.NetworkMode === 'host') return ['127.0.0.1', '::1'];
  const ends = Object.values(settings?.Networks ?? {});
  return ends.flatMap(({ IPAddress = '', GlobalIPv6Address = '' }) => [IPAddress, GlobalIPv6Address]).filter(Boolean);
}

async function firstOf(addresses: readonly string[], port: number): Promise<Socket> {
  let why = 'it is in no network';
  for (const host of addresses) {
    try {
      return await connected(host, port);
    } catch (error) {
      why = messageOf(error);
    }
  }
  throw swarmError('PORT_SILENT', { port, why });
}

function connected(host: string, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true });
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.off('error', reject);
      resolve(socket);
    });
  });
}
