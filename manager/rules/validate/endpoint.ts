/** Validates a service's endpoint mode and published ports. A `sticky` service sends each client to the same task. */
import { isIP } from 'node:net';
import { swarmError } from '../../../lib/errors.js';
import { isWildcardAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { EndpointSpec, PortConfig, ServiceSpec } from '../../../proto/types.js';
import { checkCount, fieldError, checkKnownEnum, specError } from './errors.js';

const PORT_MAX = 65_535;

export function checkEndpoint({ endpoint_spec: endpoint, sticky }: ServiceSpec): void {
  if (!endpoint) return;
  checkKnownEnum('endpoint mode', endpoint.mode);
  if (sticky && endpoint.mode === 'dnsrr')
    throw specError('a sticky service needs endpoint mode vip: with dnsrr, clients choose the task themselves');
  checkCount('published ports', endpoint.ports, limits.service_ports_max);
  const textBytes = endpoint.ports.reduce((sum, { name, host_ip }) => sum + Buffer.byteLength(name + host_ip), 0);
  if (textBytes > limits.service_port_words_max) {
    const what = `the size of the names and addresses of published ports (${textBytes} bytes)`;
    throw swarmError('LIMIT_REACHED', { what, limit: limits.service_port_words_max });
  }
  /** The addresses at which each port and protocol is published. "" means all addresses. */
  const published = new Map<string, string[]>();
  for (const port of endpoint.ports) {
    checkPort(port, endpoint.mode);
    if (port.published_port === 0) continue;
    const key = `${port.published_port}/${port.protocol}`;
    const addresses = published.getOrInsert(key, []);
    const isTaken =
      port.host_ip === '' ? addresses.length > 0 : addresses.includes('') || addresses.includes(port.host_ip);
    if (isTaken) throw specError(`EndpointSpec: duplicate published ports provided: ${key}`);
    addresses.push(port.host_ip);
  }
}

/**
 * Replaces wildcard host IPs such as 0.0.0.0 with "". Code that compares or publishes ports treats any other value as
 * one specific address.
 */
export function withNormalizedHostIps(spec: ServiceSpec): ServiceSpec {
  const { endpoint_spec: endpoint } = spec;
  const isExplicitWildcard = ({ host_ip }: PortConfig): boolean => host_ip !== '' && isWildcardAddress(host_ip);
  if (!endpoint?.ports.some(isExplicitWildcard)) return spec;
  const ports = endpoint.ports.map((port) => (isExplicitWildcard(port) ? { ...port, host_ip: '' } : port));
  return { ...spec, endpoint_spec: { ...endpoint, ports } };
}

function checkPort(port: PortConfig, mode: EndpointSpec['mode']): void {
  const { target_port: target, published_port: publishedPort } = port;
  checkKnownEnum('port protocol', port.protocol);
  checkKnownEnum('publish mode', port.publish_mode);
  if (target < 1 || target > PORT_MAX) throw fieldError('target port', target, 'a port from 1 to 65535');
  if (publishedPort > PORT_MAX)
    throw fieldError('published port', publishedPort, 'a port from 1 to 65535, or 0 to have one chosen');
  if (port.host_ip !== '' && isIP(port.host_ip) === 0)
    throw fieldError('host IP', port.host_ip, 'an IP address of the nodes, such as 127.0.0.1');
  if (port.publish_mode === 'ingress' && isIP(port.host_ip) === 6)
    throw fieldError('host IP', port.host_ip, 'an IPv4 address, since the routing mesh publishes ports only on IPv4');
  if (port.publish_mode === 'ingress' && mode === 'dnsrr')
    throw specError("EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
}
