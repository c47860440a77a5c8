/**
 * Chooses the HTTP proxy for a URL from the environment, by the conventions of curl. No I/O. Node.js's own choice
 * ignores ALL_PROXY, a proxy without a scheme, and the subnets and subdomains of NO_PROXY.
 */
import { BlockList, isIP } from 'node:net';
import type { Io } from '../../app.js';

export interface HttpProxy {
  /** It may have a login, so messages show only its host. */
  url: URL;
  /** The environment variable that names the proxy. */
  variable: string;
}

/** Returns the host name, without the brackets of an IPv6 address. */
const getUrlHost = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');
const getUrlPort = ({ port, protocol }: URL): string => port || (protocol === 'https:' ? '443' : '80');

/** Returns undefined if no proxy applies. Throws if the variable's value is not an HTTP proxy. */
export function selectProxy(target: URL, env: Io['env']): HttpProxy | undefined {
  const findFirstSet = (...names: string[]) =>
    names
      .flatMap((name) => [name, name.toUpperCase()])
      .map((variable) => ({ variable, value: env[variable]?.trim() ?? '' }))
      .find(({ value }) => value !== '');
  const setting = findFirstSet(target.protocol.replace(':', '_proxy'), 'all_proxy');
  const exceptions =
    findFirstSet('no_proxy')
      ?.value.toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  if (!setting || exceptions.some((entry) => matchesNoProxyEntry(entry, target))) return undefined;

  const { variable, value } = setting;
  const text = value.includes('://') ? value : `http://${value}`;
  if (!/^https?:/i.test(text) || !URL.canParse(text))
    throw new Error(`$${variable} must name an HTTP proxy, such as http://proxy.example.com:3128`);
  // Node.js refuses a login with a "%" that begins no escape.
  return { url: new URL(text.replace(/%(?![\da-f]{2})/gi, '%25')), variable };
}

/** An entry of no_proxy is "*", a subnet, or a host with its subdomains and perhaps a port. */
function matchesNoProxyEntry(entry: string, target: URL): boolean {
  const host = getUrlHost(target);
  const [, network, prefix] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isInSubnet(host, network, Number(prefix));
  const suffix = entry.replace(/^\*?\.?/, '.');
  const names = [host, target.hostname, `${target.hostname}:${getUrlPort(target)}`];
  return entry === '*' || names.some((name) => `.${name}`.endsWith(suffix));
}

function isInSubnet(host: string, network: string, prefix: number): boolean {
  const [family, bits] = isIP(network) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  if (isIP(network) === 0 || prefix > bits) return false;
  const subnet = new BlockList();
  subnet.addSubnet(network, prefix, family);
  return subnet.check(host, family);
}
