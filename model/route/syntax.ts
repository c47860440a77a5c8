/**
 * Parses and formats routes as users write them. Stack files have a long form with one key for each option. Stack
 * files, flags and the route label share one short form: `HOST[:PORT][/PATH][,KEY=VALUE…]`, with the keys of the long
 * form.
 */
import { domainToASCII } from 'node:url';
import { cut } from '../../lib/cut.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { bitsOf, blockOf, formatBlock, parseAddress, parseCidr } from '../../lib/ip.js';
import { suggestion } from '../../lib/suggestion.js';
import { formatDuration, parseDuration } from '../../lib/units.js';
import { makeRoute } from '../../proto/objects.js';
import type { Route } from '../../proto/types.js';
import { portProblem, PROTOCOLS, RATE_FORM, redirectTarget, routeProblem, timeoutProblem, TLS_WORDS } from './check.js';
import { isPrivateHost } from './hosts.js';
import { parseRate, rulesInWords } from './rules.js';

/** The long form. `host` may also include the port and the path. */
export interface WrittenRoute {
  host: string;
  path?: string;
  port?: number;
  protocol?: string;
  redirect?: string;
  certificate?: string;
  tls?: string;
  timeout?: string;
  log?: string | boolean;
  /** Each entry may have several networks, separated by commas or spaces. */
  allow?: string[];
  users?: string;
  rate?: string;
  strip?: string | boolean;
  retry?: string | boolean;
  hold?: string | boolean;
}

/**
 * The options that restrict access. An empty value is rejected: it may come from an unset variable, and would leave the
 * route open.
 */
export const GUARD_KEYS = ['allow', 'users', 'rate'];
const FLAG_KEYS = ['log', 'strip', 'retry', 'hold'] as const;
const KEYS = [
  'host',
  'path',
  'port',
  'protocol',
  'redirect',
  'certificate',
  'tls',
  'timeout',
  ...GUARD_KEYS,
  ...FLAG_KEYS,
];
export const emptyGuard = (key: string): string => `"${key}" is empty: give it a value, or leave it out`;
/** The same spellings of booleans as in stack files. */
const [YES, NO] = [/^(true|y|yes|on)$/i, /^(false|n|no|off)$/i];
const SHOWN_BYTES_MAX = 300;

export const invalidRoute = (route: string, why: string): SwarmError =>
  swarmError('INVALID_ROUTE', { route: cut(route, SHOWN_BYTES_MAX), why });

/** Parses the short form. An omitted port is 0. Throws INVALID_ROUTE. */
export const parseRoute = (text: string): Route => routeOf(splitRoute(text), text);

/** Parses several routes that are separated by white space. Throws INVALID_ROUTE. */
export const parseRoutes = (text: string): Route[] =>
  text
    .split(',')
    .map((part) => part.trim())
    .join(',')
    .split(/\s+/)
    .filter(Boolean)
    .map(parseRoute);

/** Converts the short form to the long one. Throws INVALID_ROUTE. */
export function splitRoute(text: string): WrittenRoute {
  const fields = new Map<string, string>();
  const allow: string[] = [];
  let key = 'host';
  for (const [at, part] of text.split(',').entries()) {
    const [, named, value = ''] = /^(?:([a-z]+)\s*=)?(.*)$/s.exec(part.trim()) ?? [];
    const isNextNetwork = key === 'allow' && named === undefined && /[\d:]/.test(part);
    if (at > 0 && !part.includes('=') && !isNextNetwork) throw invalidRoute(text, whyNoOption(part.trim()));
    if (!isNextNetwork) key = named ?? 'host';
    if (!KEYS.includes(key))
      throw invalidRoute(text, `unknown option "${key}"${suggestion(key, KEYS) || `: use one of ${KEYS.join(', ')}`}`);
    if (fields.has(key)) throw invalidRoute(text, `"${key}" is given twice`);
    if (value.trim() === '' && GUARD_KEYS.includes(key)) throw invalidRoute(text, emptyGuard(key));
    if (key === 'allow') allow.push(value);
    else if (value.trim() !== '') fields.set(key, value.trim());
  }
  const { host = '', port, ...rest } = Object.fromEntries(fields);
  if (host === '' && fields.size + allow.length > 0)
    throw invalidRoute(text, 'the host name is missing. In a list with brackets, put a route with options in quotes');
  if (port !== undefined && !/^\d+$/.test(port)) throw invalidRoute(text, `"${port}" is not a port`);
  return { host, ...(port !== undefined && { port: Number(port) }), ...(allow.length > 0 && { allow }), ...rest };
}

const whyNoOption = (part: string): string =>
  FLAG_KEYS.some((key) => key === part)
    ? `write "${part}=true"`
    : 'a comma begins an option, such as tls=internal. Write each host as a route of its own';

/** The port may also follow the path. */
const ADDRESS = /^(?:(?<scheme>https?):\/\/)?(?<host>[^:/]*)(?::(?<port>\d+))?(?<path>\/[^:]*)?(?::(?<late>\d+))?$/i;

/** Validates the long form, and returns the route in its canonical form. An omitted port is 0. Throws INVALID_ROUTE. */
export function routeOf(written: WrittenRoute, shown = written.host): Route {
  const refuse = (why: string): never => {
    throw invalidRoute(shown, why);
  };
  const only = <Value>(key: string, ...values: (Value | undefined)[]): Value | undefined => {
    const given = values.filter((value) => value !== undefined);
    return given.length > 1 ? refuse(`the ${key} is given twice`) : given[0];
  };
  const word = <Word extends string>(key: 'tls' | 'protocol', words: readonly Word[]): Word | undefined =>
    written[key] === undefined
      ? undefined
      : (words.find((one) => one === written[key]?.toLowerCase()) ?? refuse(`"${key}" is one of ${words.join(', ')}`));
  const flag = (key: (typeof FLAG_KEYS)[number], byDefault = false): boolean => {
    const value = String(written[key] ?? byDefault);
    return YES.test(value) || (NO.test(value) ? false : refuse(`"${key}" is true or false`));
  };

  const address = ADDRESS.exec(written.host.trim())?.groups ?? refuse(whyNoAddress(written.host));
  const host = normalHost(address.host ?? '');
  const inAddress = only('port', address.port, address.late);
  const port = only('port', inAddress === undefined ? undefined : Number(inAddress), written.port);
  const { certificate = '', redirect, timeout, allow, users, rate } = written;
  const tls = word('tls', TLS_WORDS) ?? usualTls(host, certificate);
  if (address.scheme && (address.scheme.toLowerCase() === 'http') !== (tls === 'none'))
    refuse(`leave out "${address.scheme}://". A route is served by HTTPS, unless "tls" is none`);
  const route = {
    ...makeRoute({ host, tls, secret_name: certificate, protocol: word('protocol', PROTOCOLS) ?? 'http' }),
    path: normalPath(only('path', normalPath(address.path ?? '') || undefined, written.path) ?? ''),
    port: port ?? 0,
    redirect: redirect === undefined ? '' : normalRedirect(redirect),
    idle_timeout: parseDuration(timeout ?? '') ?? 0,
    log_requests: flag('log'),
    allow: allow === undefined ? [] : normalNetworks(allow, refuse),
    users: users === undefined ? null : { secret_id: '', secret_name: users },
    rate: rate === undefined ? null : (parseRate(rate) ?? refuse(RATE_FORM)),
    strip_path: flag('strip'),
    retry: flag('retry'),
    hold_off: !flag('hold', true),
  };
  const isOpen = port === undefined && redirect === undefined;
  const why =
    portProblem(port ?? 1) ??
    (timeout === undefined ? undefined : timeoutProblem(route.idle_timeout)) ??
    routeProblem(isOpen ? { ...route, port: 1 } : route);
  return why === undefined ? route : refuse(why);
}

const whyNoAddress = (text: string): string =>
  /\[|::/.test(text)
    ? 'an IPv6 address cannot be a host: use a name'
    : 'expected HOST[:PORT][/PATH], such as shop.example.com:8080';

function usualTls(host: string, certificate: string): Route['tls'] {
  if (certificate !== '') return 'secret';
  return isPrivateHost(host) ? 'internal' : 'acme';
}

/** A bare address stands for the network that contains only that address. */
function normalNetworks(written: readonly string[], refuse: (why: string) => never): string[] {
  const words = written.flatMap((text) => text.split(/[\s,]+/)).filter(Boolean);
  const networks = words.map((word) => {
    const address = parseAddress(word);
    const cidr =
      parseCidr(address ? `${word}/${bitsOf(address.family)}` : word) ??
      refuse(`"${word}" is neither an address nor a network such as 10.1.0.0/16`);
    const block = blockOf(cidr);
    return block.base === cidr.address.value
      ? formatBlock(block)
      : refuse(
          `"${word}" may mean one address or its network: leave out "/${cidr.prefix}", or write ${formatBlock(block)}`,
        );
  });
  return networks.length > 0 ? [...new Set(networks)] : refuse(emptyGuard('allow'));
}

/**
 * Only international names are converted to Punycode, since the conversion also decodes `%` and drops invisible
 * characters.
 */
export function normalHost(text: string): string {
  const isInternational = /[^ -~]/.test(text) && /^[\p{L}\p{M}\p{N}*.\u3002-]+$/u.test(text);
  return ((isInternational && domainToASCII(text)) || text.toLowerCase()).replace(/\.$/, '');
}

/** A path matches everything below it, so "/api/" and "/api/*" mean "/api". */
const normalPath = (text: string): string => text.trim().replace(/\/\*?$/, '');

function normalRedirect(text: string): string {
  const url = text.includes('://') ? text.trim() : `https://${text.trim()}`;
  const target = redirectTarget(url.replace(/^[a-z]+/i, (scheme) => scheme.toLowerCase()));
  if (!target) return url;
  const { scheme, host, port, path } = target;
  return `${scheme}://${normalHost(host)}${port === undefined ? '' : `:${port}`}${path.replace(/\/$/, '')}`;
}

/** Returns the short form, without options that have their default value. */
export function formatRoute(route: Route): string {
  const { host, port, path, protocol, redirect, tls, secret_name, idle_timeout, log_requests } = route;
  return [
    `${host}${port === 0 ? '' : `:${port}`}${path}`,
    ...(protocol === 'http' ? [] : [`protocol=${protocol}`]),
    ...(redirect === '' ? [] : [`redirect=${redirect}`]),
    ...(secret_name === '' ? [] : [`certificate=${secret_name}`]),
    ...(tls === usualTls(host, secret_name) ? [] : [`tls=${tls}`]),
    ...(idle_timeout === 0 ? [] : [`timeout=${formatDuration(idle_timeout).replace(/(?<=[hm])(0[ms])+$/, '')}`]),
    ...(log_requests ? ['log=true'] : []),
    ...rulesInWords(route),
  ].join(',');
}
