/** Where the server of a followed repository answers HTTPS. A stack's token goes nowhere else. */
import { swarmError } from '../../lib/errors.js';
import type { FollowSpec } from '../../proto/types.js';
import { parseGitRemote } from './remote.js';

export interface WebAddress {
  /** Such as "https://git.example.com:3000". */
  origin: string;
  /** The decoded parts of the repository's path there, without ".git". */
  path: string[];
}

export function findWebAddress({ url, web_url }: Pick<FollowSpec, 'url' | 'web_url'>): WebAddress {
  const { protocol, host, port } = parseGitRemote(url);
  const hostInUrl = host.includes(':') ? `[${host}]` : host;
  const base = URL.parse(protocol === 'https' ? `https://${hostInUrl}:${port}` : web_url || `https://${hostInUrl}`);
  // No path of a repository has a colon.
  const path = url.includes('://') ? url.split('/').slice(3).join('/') : url.slice(url.lastIndexOf(':') + 1);
  const parts = `${base?.pathname ?? ''}/${path.replace(/(\.git)?\/*$/, '')}`.split('/');
  return { origin: base?.origin ?? '', path: parts.filter((part) => !/^\.{0,2}$/.test(part)).map(decodePart) };
}

const decodePart = (part: string): string =>
  new URLSearchParams(`part=${part.replaceAll('+', '%2B')}`).get('part') ?? '';

/** Returns "" or a URL without a final slash. Throws USAGE, without the URL, which may have a password. */
export function normalizeWebUrl({ url, web_url }: Pick<FollowSpec, 'url' | 'web_url'>): string {
  if (web_url.trim() === '') return '';
  const { protocol, host } = parseGitRemote(url);
  if (protocol !== 'ssh')
    throw swarmError('USAGE', { why: '--web-url is only for a repository that is reached by SSH' });
  const parsed = URL.parse(web_url.trim());
  if (parsed?.protocol !== 'https:' || parsed.href !== parsed.origin + parsed.pathname)
    throw swarmError('USAGE', { why: `--web-url must be an address such as https://${host}:3000, without a login` });
  if (parsed.hostname.replace(/^\[|\]$/g, '') !== host)
    throw swarmError('USAGE', {
      why: `--web-url must name the host ${host}, since the token goes only to the repository's own server. If its pages have another name, follow the repository by https://`,
    });
  return parsed.href.replace(/\/+$/, '');
}
