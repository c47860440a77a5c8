import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import type { PortConfig } from '../../proto/types.js';
import { parseHostAddress, parsePort } from '../../stackfiles/schema/short-forms.js';
import { parseCsv } from './csv.js';
import type { UnmatchedValue } from './edit.js';
import { splitPair } from './pairs.js';
import { parseChoice } from './units.js';

const PROTOCOLS = ['tcp', 'udp', 'sctp'] as const;

/**
 * Parses Docker's --publish: "published=8080,target=80,protocol=tcp,mode=host", or the short forms "8080:80/tcp" and
 * "8000-8009:80-89" (mode ingress). A range of published ports may map to one container port. Unlike Docker, also
 * accepts a node address to which the port is restricted: "127.0.0.1:8080:80", "[::1]:8080:80", "host_ip=127.0.0.1". A
 * published port of 0 means that the managers choose one.
 */
export function parsePublishFlag(flag: string, text: string): PortConfig[] {
  return text.includes('=') ? [parseLongSyntax(flag, text)] : parseShortSyntax(flag, text);
}

function parseShortSyntax(flag: string, text: string): PortConfig[] {
  const ports = parsePort(text);
  if ('error' in ports) throw createInvalidFlagError(flag, text, ports.error);
  return ports.map(({ target, published = 0, protocol, host_ip = '' }) => {
    const port = { name: '', protocol, target_port: target, published_port: published, host_ip };
    return { ...port, publish_mode: 'ingress' };
  });
}

function parseLongSyntax(flag: string, text: string): PortConfig {
  const port: PortConfig = {
    name: '',
    protocol: 'tcp',
    target_port: 0,
    published_port: 0,
    publish_mode: 'ingress',
    host_ip: '',
  };
  for (const field of parseCsv(flag, text)) {
    const [key, value] = splitPair(field);
    switch (key.toLowerCase()) {
      case 'published':
        port.published_port = value === '0' ? 0 : parsePortField(flag, text, field);
        break;
      case 'target':
        port.target_port = parsePortField(flag, text, field);
        break;
      case 'protocol':
        port.protocol = parseChoice(`${flag} protocol`, value, PROTOCOLS);
        break;
      case 'mode':
        port.publish_mode = parseChoice(`${flag} mode`, value, ['ingress', 'host']);
        break;
      case 'host_ip':
      case 'host-ip':
        port.host_ip = parseAddress(flag, text, value);
        break;
      default:
        throw createInvalidFlagError(flag, text, `no "${key}": use one of published, target, protocol, mode, host_ip`);
    }
  }
  if (port.target_port === 0) throw createInvalidFlagError(flag, text, 'a target, the port in the container');
  return port;
}

function parseAddress(flag: string, text: string, value: string): string {
  const address = parseHostAddress(value.replace(/^\[(.*)\]$/, '$1'));
  if (address === undefined) throw createInvalidFlagError(flag, text, `host_ip "${value}" is not an IP address`);
  return address;
}

/** Identifies a published port. As in Docker, one port of the container may be published several times. */
export const getPortKey = ({ published_port, target_port, protocol, publish_mode, host_ip }: PortConfig): string =>
  `${host_ip} ${published_port}:${target_port}/${protocol}/${publish_mode}`;

/**
 * --publish-rm: removes, in place, the ports that match `values`, and returns the values that matched nothing.
 * `published` are the service's current ports, with the numbers that the managers assigned where the specification has
 * 0.
 * - "80" and "80/udp" match a container port, however it is published.
 * - "8080:80" matches only the container port that is published as 8080.
 * - "127.0.0.1::80" also requires that address, and "target=80,mode=host" that mode.
 */
export function removePorts(
  ports: PortConfig[],
  values: readonly string[],
  { flag, published }: { flag: string; published: readonly PortConfig[] },
): UnmatchedValue[] {
  const resolvedPorts = ports.map((port) => ({ ...port, published_port: resolvePublishedPort(port, published) }));
  const matched = new Set<PortConfig>();
  const unmatched = values.flatMap((value): UnmatchedValue[] => {
    const selectors = parsePublishFlag(flag, value);
    const unmatchedSelectors = selectors.filter((candidate) => {
      const matchingPorts = resolvedPorts.filter((port) => matchesSelector(port, candidate, /mode=/.test(value)));
      for (const port of matchingPorts) matched.add(port);
      return matchingPorts.length === 0;
    });
    if (unmatchedSelectors.length === 0) return [];
    if (unmatchedSelectors.length < selectors.length) return [unmatchedSelectors.map(formatPort).join(', ')];
    return [
      {
        value,
        hint: formatPairHint(
          resolvedPorts.filter((port) => port.published_port === unmatchedSelectors[0]?.target_port),
        ),
      },
    ];
  });
  ports.splice(0, ports.length, ...ports.filter((_, index) => !matched.has(must(resolvedPorts[index], 'a port'))));
  return unmatched;
}

/** Returns the published port number, even if the managers assigned that number. */
const resolvePublishedPort = (port: PortConfig, published: readonly PortConfig[]): number =>
  port.published_port ||
  (published.find((candidate) => getPortKey({ ...candidate, published_port: 0 }) === getPortKey(port))
    ?.published_port ??
    0);

const matchesSelector = (port: PortConfig, selector: PortConfig, byMode: boolean): boolean =>
  port.target_port === selector.target_port &&
  port.protocol === selector.protocol &&
  (selector.published_port === 0 || selector.published_port === port.published_port) &&
  (!byMode || selector.publish_mode === port.publish_mode) &&
  (selector.host_ip === '' || selector.host_ip === port.host_ip);

/** Returns a port as users write it: "80", "8080:80/udp". */
const formatPort = ({ published_port, target_port, protocol }: PortConfig): string =>
  `${published_port === 0 ? '' : `${published_port}:`}${target_port}${protocol === 'tcp' ? '' : `/${protocol}`}`;

/** Returns the hint for a user who gave a published port where the container's port is expected. */
const formatPairHint = (ports: readonly PortConfig[]): string =>
  ports.length === 0 ? '' : `give the port in the container, or the whole pair: ${ports.map(formatPort).join(', ')}`;

/** Parses the port of a field such as "target=80". */
function parsePortField(flag: string, text: string, field: string): number {
  const [key, value] = splitPair(field);
  const port = Number(value);
  if (/^\d{1,5}$/.test(value) && port >= 1 && port <= 65535) return port;
  const hint = /^\d+-\d+$/.test(value) ? '; ranges are written as in 8000-8009:80-89' : '';
  throw createInvalidFlagError(flag, text, `${key} "${value}" is not one port from 1 to 65535${hint}`);
}

const createInvalidFlagError = (flag: string, text: string, expected: string) =>
  swarmError('INVALID_FIELD', { field: flag, value: text, expected });
