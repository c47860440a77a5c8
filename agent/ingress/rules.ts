/**
 * Translates the rules of a reverse proxy route (allowed networks, rate limit, passwords, path stripping, retries) to
 * lines of its HAProxy backend. The rules are placed in the backend for two reasons: they do not slow down other
 * routes, and no HAProxy process can load the backend without its rules. Pure.
 */
import { createHash } from 'node:crypto';
import { limits } from '../../lib/limits.js';
import { getRouteKey } from '../../model/route/hosts.js';
import { isPrivateRoute, getBackendPath } from '../../model/route/rules.js';
import { SHA_PREFIX } from '../../model/route/users.js';
import type { RateLimit } from '../../proto/gen/swarm/v1/RateLimit.js';
import type { SiteUser } from '../../proto/gen/swarm/v1/SiteUser.js';
import type { UserList } from '../../proto/gen/swarm/v1/UserList.js';
import type { Route } from '../../proto/types.js';
import { formatRulesName, type BackendRules } from './setup.js';
import { formatSection, formatTextResponse } from './syntax.js';

type RuleFragment = Pick<BackendRules, 'lines'> & Partial<Pick<BackendRules, 'sections'>>;

/**
 * `restrictedRoutes` are the routes of the same service and host that restrict access, by address, password or rate.
 * `userLists` has the users of each password secret. Returns undefined if the route needs no rules.
 */
export function buildRouteRules(
  route: Route,
  restrictedRoutes: readonly Route[],
  userLists: readonly UserList[],
): BackendRules | undefined {
  const { allow, rate, users, strip_path, retry, hold_off, compress, path } = route;
  const siblingRoutes = restrictedRoutes.filter((other) => other !== route && other.port === route.port);
  const fragments: (RuleFragment | false | null)[] = [
    allow.length > 0 && buildAllowListRules(allow),
    // Before the passwords, so that the rate limit also applies to password guesses.
    rate && buildRateLimitRules(rate, getRouteKey(route)),
    users && buildBasicAuthRules(userLists.find(({ secret_id }) => secret_id === users.secret_id)?.users ?? []),
    strip_path && buildStripPathRules(path),
    siblingRoutes.length > 0 && buildAmbiguousPathRules(getBackendPath(route), siblingRoutes.map(getBackendPath)),
    retry && RETRY_RULES,
    // `hold_off` means that requests fail at once while the service has no task. Other routes to this port may differ
    // in that, or in `compress`, so this route needs a backend of its own. Routes with equal rules share a backend, so
    // these add an HAProxy comment whose only purpose is to make the rules differ.
    hold_off && { lines: ['# holds no requests'] },
    compress !== 'unset' && { lines: [`# compression ${compress}`] },
  ];
  const used = fragments.flatMap((fragment) => fragment || []);
  if (used.length === 0) return undefined;
  const [lines, sections] = [
    used.flatMap((fragment) => fragment.lines),
    used.flatMap((fragment) => fragment.sections ?? []),
  ];
  const name = formatRulesName(isPrivateRoute(route), computeDigest([...lines, ...sections]));
  // By default, a backend retries a request many times, to wait for a replacement task. `failsFast` turns off these
  // extra retries. It is also set with `retry`, because a request that crashes its task would otherwise be repeated for
  // all those extra retries.
  return {
    name,
    lines,
    sections,
    failsFast: retry || hold_off,
    compresses: compress !== 'off',
  };
}

const computeDigest = (texts: readonly string[]): string =>
  createHash('sha256').update(texts.join('\n')).digest('hex').slice(0, 24);

const buildAllowListRules = (networks: readonly string[]): RuleFragment => ({
  lines: [
    ...networks.map((network) => `acl allowed src ${network}`),
    `http-request ${formatTextResponse(403, 'This site is not open to your address.')} unless allowed`,
  ],
});

/** With IPv6, one client has a whole /64 network. */
const CLIENT_KEY = 'src,ipmask(32,64)';

const buildRateTable = (key: string, seconds: number): string =>
  `stick-table type ${key} size ${limits.route_visitors_max} expire ${2 * seconds}s store gpc0_rate(${seconds}s)`;

/** Rejected requests do not count, so a client that is too fast still gets the allowed number. */
const buildRateLimitRules = ({ requests, seconds }: RateLimit, routeKey: string): RuleFragment => ({
  lines: [
    `description ${routeKey}`, // each route has a backend of its own, and so its own counts
    buildRateTable('ipv6', seconds),
    `http-request track-sc0 ${CLIENT_KEY}`,
    `http-request ${buildTooManyResponse('requests', seconds)} if { sc_gpc0_rate(0) ge ${requests} }`,
    'http-request sc-inc-gpc0(0)',
  ],
});

const buildTooManyResponse = (what: string, seconds: number): string =>
  `${formatTextResponse(429, `Too many ${what}. Try again later.`)} hdr retry-after ${seconds}`;

/** If there are several Authorization headers, HAProxy checks the first. */
const AUTH_HEADER_DIGEST = 'req.fhdr(authorization,1),sha2(256)';
const WRONG_PASSWORDS_TABLE = 'wrong_passwords';

/**
 * HAProxy would hash the password for each request, which takes milliseconds. So these rules cache a digest of each
 * accepted header, and allow each client only a few wrong passwords.
 */
function buildBasicAuthRules(users: readonly SiteUser[]): RuleFragment {
  if (users.length === 0)
    return { lines: [`http-request ${formatTextResponse(503, 'This site is closed: its users cannot be read.')}`] };
  const isSha = ({ hash }: SiteUser): boolean => hash.startsWith(SHA_PREFIX);
  const listName = `users_${computeDigest(users.map(({ name, hash }) => `${name}:${hash}`))}`;
  const cryptUsers = users.filter((user) => !isSha(user));
  const passwordPrompt = `${formatTextResponse(401, 'This site needs a password.')} hdr www-authenticate 'Basic realm="Restricted", charset="UTF-8"'`;
  return {
    sections: [
      formatSection(
        `userlist ${listName}`,
        cryptUsers.map(({ name, hash }) => `user ${escapeWord(name)} password ${escapeWord(hash)}`),
      ),
      formatSection(`backend ${listName}`, ['stick-table type binary len 32 size 10k expire 1h']),
      formatSection(`backend ${WRONG_PASSWORDS_TABLE}`, [buildRateTable('binary len 20', 60)]),
    ],
    lines: [
      'acl is_new var(txn.new) -m found',
      'acl has_passed sc_tracked(2)',
      `acl matches http_auth(${listName})`,
      ...users
        .filter(isSha)
        .map(({ name, hash }) => escapeWord(`${name}:${hash.slice(SHA_PREFIX.length)}`))
        .map((pair) => `acl matches var(txn.user),concat(:,txn.sha) -m str -- ${pair}`),
      `http-request set-var(txn.new) bool(1) unless { ${AUTH_HEADER_DIGEST},in_table(${listName}) -m bool }`,
      'http-request set-var(txn.user) http_auth_user if is_new',
      `http-request ${passwordPrompt} if is_new !{ var(txn.user) -m found }`,
      `http-request track-sc1 ${CLIENT_KEY},concat(/,txn.user),sha1 table ${WRONG_PASSWORDS_TABLE} if is_new`,
      `http-request ${buildTooManyResponse('wrong passwords', 60)} if is_new { sc_gpc0_rate(1) ge ${limits.route_wrong_passwords_max} }`,
      'http-request set-var(txn.sha) http_auth_pass,sha1,base64 if is_new',
      `http-request track-sc2 ${AUTH_HEADER_DIGEST} table ${listName} if is_new matches`,
      'http-request sc-inc-gpc0(1) if is_new !has_passed',
      `http-request ${passwordPrompt} if is_new !has_passed`,
      'http-request set-header x-forwarded-user %[http_auth_user]',
      'http-request del-header authorization',
    ],
  };
}

/** Escapes text so that HAProxy's configuration parser reads it as exactly one literal word. */
const escapeWord = (word: string): string =>
  Buffer.from(word)
    .toString('latin1')
    .replace(/[^\w./:]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

const buildStripPathRules = (path: string): RuleFragment => ({
  lines: [`http-request set-path %[path,regsub(^${path}/?,/)]`, `http-request set-header x-forwarded-prefix ${path}`],
});

/**
 * Normalizes a path as some servers do: they ignore case, parameters after ";" and repeated slashes, or end the path at
 * "?".
 */
const NORMALIZE_PATH = String.raw`url_dec,lower,regsub(";[^/]*",/,g),regsub("[/\x5c?#\x01-\x1f]+",/,g),concat(,,/)`;

/**
 * Rejects ambiguous URL paths. The proxy chooses a route by the path as it is written, but the application may
 * normalize the path. So a client could otherwise reach a restricted path through an open route, for example as
 * "/public/../admin".
 */
function buildAmbiguousPathRules(ownPath: string, restrictedPaths: readonly string[]): RuleFragment {
  const longerPaths = restrictedPaths
    .map((path) => `${path.toLowerCase()}/`)
    .filter((path) => path.length > ownPath.length + 1);
  const bypassMatchers = [
    '-m sub /../ /./',
    ...longerPaths.filter((path) => path.startsWith(`${ownPath.toLowerCase()}/`)).map((path) => `-m beg ${path}`),
  ];
  return {
    lines: [
      `http-request set-var(txn.read) 'path,${NORMALIZE_PATH}'`,
      // A proxy inside the task may decode the path once more before the application does.
      `http-request set-var(txn.reread) 'var(txn.read),${NORMALIZE_PATH}' if { var(txn.read) -m sub % }`,
      'acl detour path -m sub %00 %2500',
      ...['txn.read', 'txn.reread'].flatMap((name) =>
        bypassMatchers.map((match) => `acl detour var(${name}) ${match}`),
      ),
      `http-request ${formatTextResponse(400, 'This path is ambiguous.')} if detour || !{ var(txn.read) -m found }`,
    ],
  };
}

/** METH_GET includes HEAD. */
const RETRY_RULES: RuleFragment = {
  lines: ['retry-on conn-failure empty-response', 'http-request disable-l7-retry unless METH_GET'],
};
