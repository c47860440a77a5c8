import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { HostPort } from '../../proto/rpc/address.js';

/**
 * Returns the local address that the kernel's routing table selects for traffic to another host. Sends nothing. Throws
 * if there is no route, or if the name does not resolve.
 */
export async function lookUpSourceAddress({ host, port }: HostPort): Promise<string> {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  try {
    return await new Promise<string>((resolve, reject) => {
      socket.once('error', reject);
      socket.once('connect', () => resolve(socket.address().address));
      socket.connect(port, host);
    });
  } finally {
    socket.close();
  }
}
