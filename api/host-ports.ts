/** Rejects new containers that request a host port which a service already publishes. */
import { swarmError } from '../lib/errors.js';
import type { HostApi } from './host.js';

/** Part of a container's `HostConfig`, as clients send it. */
export type PortBindings = Record<string, { HostIp?: string; HostPort?: string }[]>;

/**
 * Throws PORT_OF_SERVICE if a service publishes one of these host ports. The engine does not know which ports services
 * publish: it would start the container, which would then get no connections. Bindings to IPv6 addresses are skipped,
 * since services publish at IPv4 addresses only.
 */
export function rejectServicePorts(host: Pick<HostApi, 'isPublished'>, bindings: PortBindings): void {
  for (const [containerPort, hostBindings] of Object.entries(bindings)) {
    const protocol = containerPort.split('/')[1] ?? 'tcp';
    for (const { HostIp: address = '', HostPort: port = '' } of hostBindings) {
      if (!/^\d+$/.test(port) || address.includes(':')) continue;
      const hostAddress = address === '0.0.0.0' ? '' : address;
      if (host.isPublished({ protocol, port: Number(port), address: hostAddress }))
        throw swarmError('PORT_OF_SERVICE', { address: address || '0.0.0.0', port });
    }
  }
}
