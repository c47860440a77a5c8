/**
 * The key `x-route`: the HTTP routes of a service. Whether the routes fit their service and each other is checked later
 * (check/routes.ts).
 */
import { messageOf } from '../../lib/errors.js';
import { PROTOCOLS, TLS_WORDS } from '../../model/route/check.js';
import { emptyGuard, GUARD_KEYS, routeOf, splitRoute, type WrittenRoute } from '../../model/route/syntax.js';
import { either, listOf, scalar } from './form.js';
import { accepting, field, flag, invalid, list, missing, oneOf, placed, record, required } from './read.js';
import { entry, saysNothing, text, textOrNumber, textOrTexts, whole, withZero, wrong, type Reader } from './read.js';

const keys = record({
  host: required(text, 'The name that visitors use, or a wildcard such as `*.example.com`.'),
  path: field(text, 'Only requests for this path and those below it. Default: all.'),
  port: field(withZero(whole), 'The port at which the tasks listen. Default: the only one that the service names.'),
  protocol: field(oneOf(...PROTOCOLS), 'What the tasks speak. gRPC needs `h2c`. Default: `http`.'),
  redirect: field(text, 'Sends visitors to this URL, with the path and the query that they asked for.'),
  certificate: field(text, 'The secret with your own certificate, its chain and its key, as PEM.'),
  tls: field(
    oneOf(...TLS_WORDS),
    'Where the certificate comes from. `none` serves plain HTTP. Default: `acme`, but `internal` for private names.',
  ),
  timeout: field(
    text,
    'How long a request or a WebSocket may be idle, such as `15m`. Default: 5 minutes for an answer, and an hour for WebSockets and `h2c`.',
  ),
  log: field(flag, 'Keeps an access log, without query strings, with the logs of the service. Default: false.'),
  allow: field(textOrTexts, 'The IP allowlist: networks or addresses, such as `10.1.0.0/16`. Default: all.'),
  users: field(
    text,
    'For basic authentication: the secret with a line `NAME:PASSWORD` or `NAME:HASH` for each user. Default: no password is needed.',
  ),
  rate: field(textOrNumber, 'The rate limit for each client on each node, such as `10/s`, `600/m` or `1000/h`.'),
  strip: field(flag, 'Removes `path` from requests before the tasks get them. Default: false.'),
  retry: field(flag, 'Sends a GET or HEAD to another task, if its task dies before it answers. Default: false.'),
  hold: field(flag, 'Lets requests wait for up to a minute while the service restarts. Default: true.'),
});

const shortForm = scalar('`HOST[:PORT][/PATH][,KEY=VALUE…]`');

const route = placed<WrittenRoute>(either(shortForm, keys.form), (node, context) => {
  const checked = (read: () => WrittenRoute, shown?: string): WrittenRoute | undefined => {
    try {
      const written = read();
      routeOf(written, shown);
      return written;
    } catch (error) {
      return invalid(node, context, messageOf(error));
    }
  };
  if (node.kind === 'scalar' && node.value === '') return undefined; // an optional host's empty variable
  if (node.kind === 'scalar' && typeof node.value === 'string') {
    const short = node.value;
    return checked(() => splitRoute(short), short);
  }
  if (node.kind !== 'map') return wrong(node, context, 'a route such as shop.example.com:8080, or a mapping');
  for (const key of context.skipInterpolation ? [] : GUARD_KEYS) {
    const value = entry(node, key);
    const isEmpty = value && (saysNothing(value) || (value.kind === 'list' && value.items.length === 0));
    if (isEmpty) return invalid(value, context, emptyGuard(key));
  }
  const { host, ...rest } = keys(node, context) ?? {};
  if (host === undefined) return missing(node, context, ['host'], '"host" must be given');
  return context.skipInterpolation ? { host, ...rest } : checked(() => ({ host, ...rest }));
});

export const routes: Reader<WrittenRoute[]> = accepting(
  either(shortForm, keys.form, listOf(route.form)),
  (node, context) => {
    if (node.kind === 'list') return list(route)(node, context);
    const only = route(node, context);
    return only && [only];
  },
);
