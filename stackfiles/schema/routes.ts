/**
 * Parses the stack file key `x-route`: the HTTP routes by which the cluster's reverse proxy sends requests to a
 * service. Whether the routes fit their service and each other is checked later (check/routes.ts). `defineReader` makes
 * a parser ("reader"), which turns a YAML node into a value, or reports a problem and returns undefined. Its `form`
 * describes the accepted syntax.
 */
import { getErrorMessage } from '../../lib/errors.js';
import { PROTOCOLS, TLS_MODES } from '../../model/route/check.js';
import {
  describeEmptyRestriction,
  ACCESS_RESTRICTION_KEYS,
  normalizeRoute,
  parseShortForm,
  type RouteDefinition,
} from '../../model/route/syntax.js';
import { either, listOf, scalar } from './form.js';
import {
  defineReader,
  field,
  flag,
  reportInvalid,
  list,
  reportMissing,
  oneOf,
  defineLocatedReader,
  record,
  required,
} from './read.js';
import {
  findChild,
  isBlankScalar,
  text,
  textOrNumber,
  textOrList,
  wholeNumber,
  withZero,
  reportWrongType,
  type ValueReader,
} from './read.js';

const routeKeys = record({
  host: required(text, 'The name that visitors use, or a wildcard such as `*.example.com`.'),
  path: field(text, 'Only requests for this path and those below it. Default: all.'),
  port: field(
    withZero(wholeNumber),
    'The port at which the tasks listen. Default: the only one that the service names.',
  ),
  protocol: field(
    oneOf(...PROTOCOLS),
    'What the tasks speak. gRPC needs `h2c`. With `https`, their certificates are not verified. Default: `http`.',
  ),
  redirect: field(
    text,
    'Sends visitors to this URL, with the path and the query that they asked for. A path such as `/new` replaces `path` on the same host.',
  ),
  certificate: field(text, 'The secret with your own certificate, its chain and its key, as PEM.'),
  tls: field(
    oneOf(...TLS_MODES),
    'Where the certificate comes from. `none` serves plain HTTP. Default: `acme`, but `internal` for private names.',
  ),
  timeout: field(
    text,
    'How long a request or a WebSocket may be idle, such as `15m`. Default: 5 minutes for an answer, and an hour for WebSockets and `h2c`.',
  ),
  log: field(flag, 'Keeps an access log, without query strings, with the logs of the service. Default: false.'),
  allow: field(textOrList, 'The IP allowlist: networks or addresses, such as `10.1.0.0/16`. Default: all.'),
  users: field(
    text,
    'For basic authentication: the secret with a line `NAME:PASSWORD` or `NAME:HASH` for each user. Default: no password is needed.',
  ),
  rate: field(textOrNumber, 'The rate limit for each client on each node, such as `10/s`, `600/m` or `1000/h`.'),
  strip: field(
    flag,
    'Removes `path` from requests before the tasks get them, or before they are redirected. Default: false.',
  ),
  retry: field(flag, 'Sends a GET or HEAD to another task, if its task dies before it answers. Default: false.'),
  hold: field(
    withZero(flag),
    'Lets requests wait for up to a minute while the service or one that it needs restarts. Default: true.',
  ),
  compress: field(withZero(flag), 'Compresses responses with text, by gzip. Default: true.'),
});

const shortForm = scalar('`HOST[:PORT][/PATH][,KEY=VALUE…]`');

/**
 * Reads one route. The keys that restrict access (`ACCESS_RESTRICTION_KEYS`: allow, users, rate) must not be empty,
 * since an unset variable would then leave the route open. With `skipInterpolation`, values still contain `${…}`, so
 * they cannot be validated.
 */
const route = defineLocatedReader<RouteDefinition>(either(shortForm, routeKeys.form), (node, context) => {
  const validate = (read: () => RouteDefinition, displayText?: string): RouteDefinition | undefined => {
    try {
      const parsed = read();
      normalizeRoute(parsed, displayText);
      return parsed;
    } catch (error) {
      return reportInvalid(node, context, getErrorMessage(error));
    }
  };
  if (node.kind === 'scalar' && node.value === '') return undefined; // host from an empty variable
  if (node.kind === 'scalar' && typeof node.value === 'string') {
    const short = node.value;
    return validate(() => parseShortForm(short), short);
  }
  if (node.kind !== 'map') return reportWrongType(node, context, 'a route such as shop.example.com:8080, or a mapping');
  for (const key of context.skipInterpolation ? [] : ACCESS_RESTRICTION_KEYS) {
    const value = findChild(node, key);
    const isEmpty = value && (isBlankScalar(value) || (value.kind === 'list' && value.items.length === 0));
    if (isEmpty) return reportInvalid(value, context, describeEmptyRestriction(key));
  }
  const { host, ...rest } = routeKeys(node, context) ?? {};
  if (host === undefined) return reportMissing(node, context, ['host'], '"host" must be given');
  return context.skipInterpolation ? { host, ...rest } : validate(() => ({ host, ...rest }));
});

export const routes: ValueReader<RouteDefinition[]> = defineReader(
  either(shortForm, routeKeys.form, listOf(route.form)),
  (node, context) => {
    if (node.kind === 'list') return list(route)(node, context);
    const single = route(node, context);
    return single && [single];
  },
);
