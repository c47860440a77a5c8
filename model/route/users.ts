/**
 * The users for the basic authentication of an HTTP route, which the reverse proxy (HAProxy) checks. They are read from
 * a secret in htpasswd format. No message quotes a line, since it may contain a password.
 */
import { createHash } from 'node:crypto';
import type { TextOrError } from '../../lib/decode-text.js';
import { limits } from '../../lib/limits.js';
import type { SiteUser } from '../../proto/gen/swarm/v1/SiteUser.js';
import type { Route, Secret } from '../../proto/types.js';
import { decodeStoredText } from '../stored-text.js';

/** `why` is a clause for users, such as "line 2 has no password". */
export type ParsedUsers = { users: SiteUser[] } | { why: string };

export const SHA_PREFIX = '{SHA}';
/** HAProxy refuses its whole configuration for one hash that crypt(3) cannot read, so these patterns are strict. */
const SHA = /^\{SHA\}[A-Za-z\d+/]{27}=$/;
const BCRYPT = /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z\d]{53}$/;
const SHA_CRYPT = /^\$([56])\$(?:rounds=([1-9]\d{3,8})\$)?[./A-Za-z\d]{1,16}\$([./A-Za-z\d]+)$/;
const MD5_CRYPT = /^\$1\$[./A-Za-z\d]{1,8}\$[./A-Za-z\d]{22}$/;
const DES_CRYPT = /^[./A-Za-z\d]{13}$/;
const ANY_HASH = /^(\$\$?[\w-]+\$|\{[\w-]+\})/;
const NAME = /^[^\s:\p{Cc}]{1,64}$/u;

const REMEDY = 'Make the line with "htpasswd -nB NAME"';

/** Returns what is wrong with a user's name or hash, as a phrase that continues "line 3". */
export function findUserProblem({ name, hash }: SiteUser): string | undefined {
  if (!NAME.test(name)) return 'needs a name of up to 64 characters without spaces';
  if (SHA.test(hash) || MD5_CRYPT.test(hash)) return undefined;
  const [, cost] = BCRYPT.exec(hash) ?? [];
  if (cost !== undefined) return findCostProblem('a bcrypt cost of', Number(cost), limits.route_bcrypt_cost_max);
  const [, kind, rounds = 0, digest = ''] = SHA_CRYPT.exec(hash) ?? [];
  if (digest.length === (kind === '5' ? 43 : 86))
    return findCostProblem('a number of rounds of', Number(rounds), limits.route_crypt_rounds_max);
  if (hash.startsWith('$$')) return 'has "$$", as for a Compose file: write each "$" once';
  if (hash.startsWith('$apr1$')) return `has Apache's own MD5 hash, which the proxy cannot check. ${REMEDY}`;
  return `has a hash that is damaged, or that the proxy cannot check. ${REMEDY}`;
}

const findCostProblem = (what: string, cost: number, max: number): string | undefined =>
  cost <= max ? undefined : `has ${what} ${cost}, and more than ${max} would stall the proxy. ${REMEDY}`;

/** Accepts lines of "name:hash" or "name:password", with any line ends, empty lines and comments. */
export function parseHtpasswd(decoded: TextOrError): ParsedUsers {
  if ('error' in decoded) return { why: decoded.error };
  const users = new Map<string, SiteUser>();
  for (const [index, line] of decoded.text.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const user = parseLine(line);
    if (typeof user === 'string') return { why: `line ${index + 1} ${user}` };
    if (users.has(user.name)) return { why: `line ${index + 1} has the name of an earlier line` };
    if (users.set(user.name, user).size > limits.route_users_max)
      return { why: `it has more than ${limits.route_users_max} users` };
  }
  return users.size > 0 ? { users: [...users.values()] } : { why: 'it has no user: write a line NAME:PASSWORD' };
}

/** Returns the user, or what is wrong. */
function parseLine(line: string): SiteUser | string {
  const colon = line.indexOf(':');
  if (colon < 0) return 'is not NAME:PASSWORD or NAME:HASH';
  const [name, password] = [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
  if (password === '') return 'has no password';
  if (DES_CRYPT.test(password)) return `has 13 letters or digits, which may be a password or a DES hash. ${REMEDY}`;
  // After a hash, nginx allows a comment.
  const hash = ANY_HASH.test(password) ? password.replace(/:.*/, '') : SHA_PREFIX + hashSha1(password);
  return findUserProblem({ name, hash }) ?? { name, hash };
}

const hashSha1 = (text: string): string => createHash('sha1').update(text).digest('base64');

/** Cached, since the data of a stored secret never changes. */
const parseCache = new WeakMap<Uint8Array, ParsedUsers>();

export function readUsersFromSecret(secret: Secret | undefined): ParsedUsers {
  if (!secret) return { why: 'it does not exist' };
  const { data, templating } = secret.spec;
  if (templating?.name) return { why: 'it is a template' };
  return parseCache.getOrInsertComputed(data, () => parseHtpasswd(decodeStoredText(data)));
}

/** Returns why the route's users secret is unusable, which locks everybody out, or undefined. */
export function findUsersProblem(
  { users }: Route,
  secrets: { get(id: string): Secret | undefined },
): string | undefined {
  if (!users) return undefined;
  const result = readUsersFromSecret(secrets.get(users.secret_id));
  return 'why' in result ? `the secret ${users.secret_name} cannot be used: ${result.why}` : undefined;
}
