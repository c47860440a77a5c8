/**
 * Parses and formats HTTP routes as users write them. Like an Ingress rule, a route sends the requests for a host and a
 * path to a port of a service, or redirects them. Stack files have a long form with one key for each option. Stack
 * files, flags and the label `swarm-ts.route` share one short form: `HOST[:PORT][/PATH][,KEY=VALUE…]`, with the keys of
 * the long form.
 */
import { domainToASCII } from 'node:url';
import { truncateToBytes } from '../../lib/truncate.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { getAddressBits, toIpBlock, formatBlock, parseIpAddress, parseCidr } from '../../lib/ip.js';
import { suggestWord } from '../../lib/suggestion.js';
import { formatDuration, parseDuration } from '../../lib/units.js';
import { makeRoute } from '../../proto/objects.js';
import type { Route } from '../../proto/types.js';
import {
  findPortProblem,
  PROTOCOLS,
  RATE_FORMAT_HINT,
  findRouteProblem,
  findTimeoutProblem,
  TLS_MODES,
} from './check.js';
import { isPrivateHost } from './hosts.js';
import { isRelativeRedirect, parseRedirectTarget } from './redirects.js';
import { parseRate, formatRuleOptions } from './rules.js';

/** The long form. `host` may also include the port and the path. */
export interface RouteDefinition {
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
  /** The name of a secret with the users for basic authentication. */
  users?: string;
  rate?: string;
  /** Whether the route's path is removed from requests. */
  strip?: string | boolean;
  retry?: string | boolean;
  /** Whether requests wait while the service has no task, instead of getting 503 at once. */
  hold?: string | boolean;
  /** Whether responses with text are compressed. They are, unless it is false. */
  compress?: string | boolean;
}

/**
 * The options that restrict access. An empty value is rejected: it may come from an unset variable, and would leave the
 * route open.
 */
export const ACCESS_RESTRICTION_KEYS = ['allow', 'users', 'rate'];
const FLAG_KEYS = ['log', 'strip', 'retry', 'hold', 'compress'] as const;
const KEYS = [
  'host',
  'path',
  'port',
  'protocol',
  'redirect',
  'certificate',
  'tls',
  'timeout',
  ...ACCESS_RESTRICTION_KEYS,
  ...FLAG_KEYS,
];
export const describeEmptyRestriction = (key: string): string => `"${key}" is empty: give it a value, or leave it out`;
/** The same spellings of booleans as in stack files. */
const [TRUE_PATTERN, FALSE_PATTERN] = [/^(true|y|yes|on)$/i, /^(false|n|no|off)$/i];
const QUOTED_BYTES_MAX = 300;

export const createInvalidRouteError = (route: string, why: string): SwarmError =>
  swarmError('INVALID_ROUTE', { route: truncateToBytes(route, QUOTED_BYTES_MAX), why });

/** Parses the short form. An omitted port is 0. Throws INVALID_ROUTE. */
export const parseRoute = (text: string): Route => normalizeRoute(parseShortForm(text), text);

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
export function parseShortForm(text: string): RouteDefinition {
  const fields = new Map<string, string>();
  const allow: string[] = [];
  let key = 'host';
  for (const [index, part] of text.split(',').entries()) {
    const [, optionName, value = ''] = /^(?:([a-z]+)\s*=)?(.*)$/s.exec(part.trim()) ?? [];
    const isNextNetwork = key === 'allow' && optionName === undefined && /[\d:]/.test(part);
    if (index > 0 && !part.includes('=') && !isNextNetwork)
      throw createInvalidRouteError(text, explainInvalidOption(part.trim()));
    if (!isNextNetwork) key = optionName ?? 'host';
    if (!KEYS.includes(key))
      throw createInvalidRouteError(
        text,
        `unknown option "${key}"${suggestWord(key, KEYS) || `: use one of ${KEYS.join(', ')}`}`,
      );
    if (fields.has(key)) throw createInvalidRouteError(text, `"${key}" is given twice`);
    if (value.trim() === '' && ACCESS_RESTRICTION_KEYS.includes(key))
      throw createInvalidRouteError(text, describeEmptyRestriction(key));
    if (key === 'allow') allow.push(value);
    else if (value.trim() !== '') fields.set(key, value.trim());
  }
  const { host = '', port, ...rest } = Object.fromEntries(fields);
  if (host === '' && fields.size + allow.length > 0)
    throw createInvalidRouteError(
      text,
      'the host name is missing. In a list with brackets, put a route with options in quotes',
    );
  if (port !== undefined && !/^\d+$/.test(port)) throw createInvalidRouteError(text, `"${port}" is not a port`);
  return { host, ...(port !== undefined && { port: Number(port) }), ...(allow.length > 0 && { allow }), ...rest };
}

const explainInvalidOption = (part: string): string =>
  FLAG_KEYS.some((key) => key === part)
    ? `write "${part}=true"`
    : 'a comma begins an option, such as tls=internal. Write each host as a route of its own';

/** The port may also follow the path (the group `late`). */
const ADDRESS_PATTERN =
  /^(?:(?<scheme>https?):\/\/)?(?<host>[^:/]*)(?::(?<port>\d+))?(?<path>\/[^:]*)?(?::(?<late>\d+))?$/i;

/**
 * Validates the long form, and returns the route in its canonical form. An omitted port is 0, and is validated as if it
 * were 1, since it may be inferred later. Throws INVALID_ROUTE.
 */
export function normalizeRoute(definition: RouteDefinition, displayText = definition.host): Route {
  const refuse = (reason: string): never => {
    throw createInvalidRouteError(displayText, reason);
  };
  const pickSingle = <Value>(key: string, ...values: (Value | undefined)[]): Value | undefined => {
    const given = values.filter((value) => value !== undefined);
    return given.length > 1 ? refuse(`the ${key} is given twice`) : given[0];
  };
  const parseChoice = <Word extends string>(key: 'tls' | 'protocol', choices: readonly Word[]): Word | undefined =>
    definition[key] === undefined
      ? undefined
      : (choices.find((choice) => choice === definition[key]?.toLowerCase()) ??
        refuse(`"${key}" is one of ${choices.join(', ')}`));
  const parseFlag = (key: (typeof FLAG_KEYS)[number], byDefault = false): boolean => {
    const value = String(definition[key] ?? byDefault);
    return TRUE_PATTERN.test(value) || (FALSE_PATTERN.test(value) ? false : refuse(`"${key}" is true or false`));
  };

  const address =
    ADDRESS_PATTERN.exec(definition.host.trim())?.groups ?? refuse(explainInvalidAddress(definition.host));
  const host = normalizeHost(address.host ?? '');
  const portInAddress = pickSingle('port', address.port, address.late);
  const port = pickSingle('port', portInAddress === undefined ? undefined : Number(portInAddress), definition.port);
  const { certificate = '', redirect, timeout, allow, users, rate } = definition;
  const tls = parseChoice('tls', TLS_MODES) ?? getDefaultTlsMode(host, certificate);
  if (address.scheme && (address.scheme.toLowerCase() === 'http') !== (tls === 'none'))
    refuse(`leave out "${address.scheme}://". A route is served by HTTPS, unless "tls" is none`);
  const redirectTarget = redirect === undefined ? '' : normalizeRedirect(redirect.trim(), parseFlag('strip'));
  const route: Route = {
    ...makeRoute({ host, tls, secret_name: certificate, protocol: parseChoice('protocol', PROTOCOLS) ?? 'http' }),
    path: normalizePath(pickSingle('path', normalizePath(address.path ?? '') || undefined, definition.path) ?? ''),
    port: port ?? 0,
    redirect: redirectTarget,
    idle_timeout: parseDuration(timeout ?? '') ?? 0,
    log_requests: parseFlag('log'),
    allow: allow === undefined ? [] : normalizeNetworks(allow, refuse),
    users: users === undefined ? null : { secret_id: '', secret_name: users },
    rate: rate === undefined ? null : (parseRate(rate) ?? refuse(RATE_FORMAT_HINT)),
    strip_path: parseFlag('strip') && !isRelativeRedirect(redirectTarget), // which replaces the path anyway
    retry: parseFlag('retry'),
    hold_off: !parseFlag('hold', true),
    ...(definition.compress !== undefined && { compress: parseFlag('compress') ? 'on' : 'off' }),
  };
  const lacksPort = port === undefined && redirect === undefined;
  const reason =
    findPortProblem(port ?? 1) ??
    (timeout === undefined ? undefined : findTimeoutProblem(route.idle_timeout)) ??
    findRouteProblem(lacksPort ? { ...route, port: 1 } : route);
  return reason === undefined ? route : refuse(reason);
}

const explainInvalidAddress = (text: string): string =>
  /\[|::/.test(text)
    ? 'an IPv6 address cannot be a host: use a name'
    : 'expected HOST[:PORT][/PATH], such as shop.example.com:8080';

function getDefaultTlsMode(host: string, certificate: string): Route['tls'] {
  if (certificate !== '') return 'secret';
  return isPrivateHost(host) ? 'internal' : 'acme';
}

/** A bare address stands for the network that contains only that address. */
function normalizeNetworks(written: readonly string[], refuse: (why: string) => never): string[] {
  const words = written.flatMap((text) => text.split(/[\s,]+/)).filter(Boolean);
  const networks = words.map((token) => {
    const address = parseIpAddress(token);
    const cidr =
      parseCidr(address ? `${token}/${getAddressBits(address.family)}` : token) ??
      refuse(`"${token}" is neither an address nor a network such as 10.1.0.0/16`);
    const block = toIpBlock(cidr);
    return block.base === cidr.address.value
      ? formatBlock(block)
      : refuse(
          `"${token}" may mean one address or its network: leave out "/${cidr.prefix}", or write ${formatBlock(block)}`,
        );
  });
  return networks.length > 0 ? [...new Set(networks)] : refuse(describeEmptyRestriction('allow'));
}

/**
 * Only international names are converted to Punycode, since the conversion also decodes `%` and drops invisible
 * characters.
 */
export function normalizeHost(text: string): string {
  const isInternational = /[^ -~]/.test(text) && /^[\p{L}\p{M}\p{N}*.\u3002-]+$/u.test(text);
  return ((isInternational && domainToASCII(text)) || text.toLowerCase()).replace(/\.$/, '');
}

/** A path matches everything below it, so "/api/" and "/api/*" mean "/api". */
const normalizePath = (text: string): string => text.trim().replace(/\/\*?$/, '');

/** A final slash means nothing in a URL that gets the request's whole path appended. */
function normalizeRedirect(text: string, stripsPath: boolean): string {
  if (isRelativeRedirect(text)) return text;
  const url = text.includes('://') ? text : `https://${text}`;
  const target = parseRedirectTarget(url.replace(/^[a-z]+/i, (scheme) => scheme.toLowerCase()));
  if (!target) return url;
  const { scheme, host, port, path } = target;
  const normalPath = stripsPath && path !== '/' ? path : path.replace(/\/$/, '');
  return `${scheme}://${normalizeHost(host)}${port === undefined ? '' : `:${port}`}${normalPath}`;
}

/** Returns the short form, without options that have their default value. */
export function formatRoute(route: Route): string {
  const { host, port, path, protocol, redirect, tls, secret_name, idle_timeout, log_requests } = route;
  return [
    `${host}${port === 0 ? '' : `:${port}`}${path}`,
    ...(protocol === 'http' ? [] : [`protocol=${protocol}`]),
    ...(redirect === '' ? [] : [`redirect=${redirect}`]),
    ...(secret_name === '' ? [] : [`certificate=${secret_name}`]),
    ...(tls === getDefaultTlsMode(host, secret_name) ? [] : [`tls=${tls}`]),
    ...(idle_timeout === 0 ? [] : [`timeout=${formatDuration(idle_timeout).replace(/(?<=[hm])(0[ms])+$/, '')}`]),
    ...(log_requests ? ['log=true'] : []),
    ...formatRuleOptions(route),
  ].join(',');
}
