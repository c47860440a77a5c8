/**
 * Validates the settings of a DNS zone whose records the swarm maintains. Takes them as users give them, and returns
 * them as they are stored. No error message shows the server or the credential.
 */
import { isIPv6 } from 'node:net';
import { limits } from '../../../lib/limits.js';
import { isInZone } from '../../../model/dns/names.js';
import { findHostProblem } from '../../../model/route/check.js';
import { isWildcard } from '../../../model/route/hosts.js';
import { normalizeHost } from '../../../model/route/syntax.js';
import type { DnsZoneSpec } from '../../../proto/types.js';
import { isCertificate } from '../../monitoring/channels/requests.js';
import { checkCount, fieldError, checkKnownEnum, specError } from '../../rules/validate/errors.js';

type ProviderAccess = DnsZoneSpec['access'];

const TTL = { usual: 60, most: 3_600, leastAtCloudflare: 30 };
const ALGORITHMS = ['sha1', 'sha224', 'sha256', 'sha384', 'sha512'].map((hash) => `hmac-${hash}`);

/**
 * `keeps` says which DNS names the swarm maintains in the zone: the host names of all of the reverse proxy's `routes`,
 * only the listed `names`, or `nothing`. `deploy_names` are the DNS names that users with the restricted role `deploy`
 * may use.
 */
export function normalizeZoneSpec(input: DnsZoneSpec): DnsZoneSpec {
  const name = normalizeHost(input.name.trim());
  const why = isWildcard(name) ? 'a zone cannot be a wildcard' : findHostProblem(name);
  if (why !== undefined) throw fieldError('zone', input.name, `a name such as example.com (${why})`);
  checkKnownEnum('keeps', input.keeps);
  const access = normalizeAccess(input.access);
  const isCloudflare = access.provider === 'cloudflare';
  const [ttl, ttlMin] = [input.ttl || TTL.usual, isCloudflare ? TTL.leastAtCloudflare : 1];
  if (ttl < ttlMin || ttl > TTL.most) throw fieldError('TTL', `${ttl}s`, `from ${ttlMin} seconds to an hour`);
  if (input.proxied && !isCloudflare) throw specError('only Cloudflare has proxied records');
  const [names, deploy_names] = [normalizeNames(name, input.names), normalizeNames(name, input.deploy_names)];
  if (input.keeps === 'names' && names.length === 0) throw specError('name the names to keep with --name');
  if (input.keeps === 'nothing' && names.length > 0) throw specError('a zone that keeps nothing has no --name');
  return { ...input, name, access, ttl, names, deploy_names };
}

function normalizeNames(zone: string, input: readonly string[]): string[] {
  checkCount('names in the settings of a zone', input, limits.dns_listed_names_max);
  const names = input.map((text) => {
    const name = normalizeHost(text.trim());
    const why = findHostProblem(name);
    if (why === undefined && isInZone(name, zone)) return name;
    throw fieldError('name', text, `a whole name in the zone, such as www.${zone}${why ? ` (${why})` : ''}`);
  });
  return [...new Set(names)].sort();
}

function normalizeAccess({ provider, server, secret, ca_certificate }: ProviderAccess): ProviderAccess {
  checkKnownEnum('provider', provider);
  if (secret.trim() === '') throw specError('the credential is empty');
  if (Math.max(secret.length, server.length) > limits.dns_secret_bytes_max)
    throw specError(`a credential and a server have at most ${limits.dns_secret_bytes_max} bytes each`);
  if (ca_certificate !== '' && (provider === 'rfc2136' || !isCertificate(ca_certificate)))
    throw specError('--ca-file is for a server with HTTPS, and takes a certificate in PEM format');
  if (server.trim() === '' && provider !== 'cloudflare') throw specError(`the provider ${provider} needs --server`);
  return provider === 'rfc2136'
    ? { provider, server: parseNameServer(server.trim()), secret: parseTsigKey(secret), ca_certificate }
    : { provider, server: server.trim() && parseServerUrl(server.trim()), secret: parseToken(secret), ca_certificate };
}

function parseNameServer(text: string): string {
  const urlText = `dns://${isIPv6(text) ? `[${text}]` : text}`;
  const url = /^[\w.:[\]-]+$/.test(text) && URL.canParse(urlText) ? new URL(urlText) : undefined;
  if (!url?.hostname || url.port === '0') throw specError('write the name server as HOST or HOST:PORT');
  return `${url.hostname}:${url.port || 53}`;
}

function parseServerUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && /^https?:$/.test(url.protocol) && url.username + url.password === '') return url.href;
  throw specError('write the server as https://HOST/PATH, without a user or a password');
}

function parseToken(text: string): string {
  const token = text.trim().replace(/^Bearer\s+/i, '');
  if (/^[!-~]+$/.test(token)) return token;
  throw specError('a token is one word of ASCII characters. Give a file with nothing else in it');
}

/** Accepts what tsig-keygen and keymgr print, and the form of `nsupdate -y`. */
function parseTsigKey(text: string): string {
  const findField = (pattern: string): string | undefined =>
    new RegExp(String.raw`(?:^|[\s{;])${pattern}\s+"?([\w.+/=-]+)`, 'i').exec(
      text.replace(/^\s*(#|\/\/).*/gm, ''),
    )?.[1];
  const shortForm = /^(?:([\w-]+):)?([\w.-]+):([\w+/=]+)$/.exec(text.trim())?.slice(1);
  const [algorithm = 'hmac-sha256', name, secret] =
    shortForm ?? ['algorithm:?', '(?:id:|key)', 'secret:?'].map(findField);
  if (!name || !secret || !/^[A-Za-z\d+/]+={0,2}$/.test(secret))
    throw specError('a TSIG key is what tsig-keygen or "keymgr -t" prints, or one line as ALGORITHM:NAME:BASE64');
  const keyName = name.toLowerCase().replace(/\.$/, '');
  if (findHostProblem(keyName.replaceAll('_', 'x')) !== undefined)
    throw specError('the name of the TSIG key is not a DNS name');
  if (!ALGORITHMS.includes(algorithm.toLowerCase()))
    throw specError(`the algorithm of the TSIG key must be one of ${ALGORITHMS.join(', ')}`);
  return `${algorithm.toLowerCase()}:${keyName}:${secret}`;
}
