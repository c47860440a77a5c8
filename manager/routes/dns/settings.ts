/**
 * Validates the settings of a DNS zone as users give them, and returns them as they are stored. No error message shows
 * the server or the credential.
 */
import { isIPv6 } from 'node:net';
import { limits } from '../../../lib/limits.js';
import { isInZone } from '../../../model/dns/names.js';
import { hostProblem } from '../../../model/route/check.js';
import { isWildcard } from '../../../model/route/hosts.js';
import { normalHost } from '../../../model/route/syntax.js';
import type { DnsZoneSpec } from '../../../proto/types.js';
import { isCertificate } from '../../monitoring/channels/requests.js';
import { checkCount, invalid, knownWord, problem } from '../../rules/validate/problem.js';

type Access = DnsZoneSpec['access'];

const TTL = { usual: 60, most: 3_600, leastAtCloudflare: 30 };
const ALGORITHMS = ['sha1', 'sha224', 'sha256', 'sha384', 'sha512'].map((hash) => `hmac-${hash}`);

export function checkedSpec(given: DnsZoneSpec): DnsZoneSpec {
  const name = normalHost(given.name.trim());
  const why = isWildcard(name) ? 'a zone cannot be a wildcard' : hostProblem(name);
  if (why !== undefined) throw invalid('zone', given.name, `a name such as example.com (${why})`);
  knownWord('keeps', given.keeps);
  const access = checkedAccess(given.access);
  const isCloudflare = access.provider === 'cloudflare';
  const [ttl, least] = [given.ttl || TTL.usual, isCloudflare ? TTL.leastAtCloudflare : 1];
  if (ttl < least || ttl > TTL.most) throw invalid('TTL', `${ttl}s`, `from ${least} seconds to an hour`);
  if (given.proxied && !isCloudflare) throw problem('only Cloudflare has proxied records');
  const [names, deploy_names] = [namesIn(name, given.names), namesIn(name, given.deploy_names)];
  if (given.keeps === 'names' && names.length === 0) throw problem('name the names to keep with --name');
  if (given.keeps === 'nothing' && names.length > 0) throw problem('a zone that keeps nothing has no --name');
  return { ...given, name, access, ttl, names, deploy_names };
}

function namesIn(zone: string, given: readonly string[]): string[] {
  checkCount('names in the settings of a zone', given, limits.dns_listed_names_max);
  const names = given.map((text) => {
    const name = normalHost(text.trim());
    const why = hostProblem(name);
    if (why === undefined && isInZone(name, zone)) return name;
    throw invalid('name', text, `a whole name in the zone, such as www.${zone}${why ? ` (${why})` : ''}`);
  });
  return [...new Set(names)].sort();
}

function checkedAccess({ provider, server, secret, ca_certificate }: Access): Access {
  knownWord('provider', provider);
  if (secret.trim() === '') throw problem('the credential is empty');
  if (Math.max(secret.length, server.length) > limits.dns_secret_bytes_max)
    throw problem(`a credential and a server have at most ${limits.dns_secret_bytes_max} bytes each`);
  if (ca_certificate !== '' && (provider === 'rfc2136' || !isCertificate(ca_certificate)))
    throw problem('--ca-file is for a server with HTTPS, and takes a certificate in PEM format');
  if (server.trim() === '' && provider !== 'cloudflare') throw problem(`the provider ${provider} needs --server`);
  return provider === 'rfc2136'
    ? { provider, server: nameServerOf(server.trim()), secret: keyOf(secret), ca_certificate }
    : { provider, server: server.trim() && urlOf(server.trim()), secret: tokenOf(secret), ca_certificate };
}

function nameServerOf(text: string): string {
  const written = `dns://${isIPv6(text) ? `[${text}]` : text}`;
  const url = /^[\w.:[\]-]+$/.test(text) && URL.canParse(written) ? new URL(written) : undefined;
  if (!url?.hostname || url.port === '0') throw problem('write the name server as HOST or HOST:PORT');
  return `${url.hostname}:${url.port || 53}`;
}

function urlOf(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && /^https?:$/.test(url.protocol) && url.username + url.password === '') return url.href;
  throw problem('write the server as https://HOST/PATH, without a user or a password');
}

function tokenOf(text: string): string {
  const token = text.trim().replace(/^Bearer\s+/i, '');
  if (/^[!-~]+$/.test(token)) return token;
  throw problem('a token is one word of ASCII characters. Give a file with nothing else in it');
}

/** Accepts what tsig-keygen and keymgr print, and the form of `nsupdate -y`. */
function keyOf(text: string): string {
  const field = (pattern: string): string | undefined =>
    new RegExp(String.raw`(?:^|[\s{;])${pattern}\s+"?([\w.+/=-]+)`, 'i').exec(
      text.replace(/^\s*(#|\/\/).*/gm, ''),
    )?.[1];
  const short = /^(?:([\w-]+):)?([\w.-]+):([\w+/=]+)$/.exec(text.trim())?.slice(1);
  const [algorithm = 'hmac-sha256', name, secret] = short ?? ['algorithm:?', '(?:id:|key)', 'secret:?'].map(field);
  if (!name || !secret || !/^[A-Za-z\d+/]+={0,2}$/.test(secret))
    throw problem('a TSIG key is what tsig-keygen or "keymgr -t" prints, or one line as ALGORITHM:NAME:BASE64');
  const keyName = name.toLowerCase().replace(/\.$/, '');
  if (hostProblem(keyName.replaceAll('_', 'x')) !== undefined)
    throw problem('the name of the TSIG key is not a DNS name');
  if (!ALGORITHMS.includes(algorithm.toLowerCase()))
    throw problem(`the algorithm of the TSIG key must be one of ${ALGORITHMS.join(', ')}`);
  return `${algorithm.toLowerCase()}:${keyName}:${secret}`;
}
