/** The addresses of git repositories that a stack can follow, and the keys of their SSH servers. */
import { createHash } from 'node:crypto';
import { unescape } from 'node:querystring';
import { swarmError } from '../../lib/errors.js';

export interface GitRemote {
  protocol: 'ssh' | 'https';
  /** "" if the URL names none. */
  user: string;
  /** An IPv6 address has no brackets. */
  host: string;
  port: number;
}

/** No part may begin with "-", which ssh or git would take for an option. */
const USER = String.raw`(?:(?<user>\w[\w.+%-]*)@)?`;
const HOST = String.raw`(?<host>\w[\w.-]*|\[[\da-f:]+\])`;
const PATH = String.raw`[\w.~/][\w.~%+@/-]*`;
const URL_FORM = new RegExp(String.raw`^(?<protocol>ssh|https)://${USER}${HOST}(?::(?<port>\d{1,5}))?/${PATH}$`, 'i');
const SCP_FORM = new RegExp(`^${USER}${HOST}:(?!//)${PATH}$`, 'i');
/** GitHub and Gitea also accept a token in place of the user's name. */
const TOKEN_AS_USER = /^https:\/\/(?:(?:gh[a-z]_|github_pat_|glpat-)[\w.-]{16,}|[a-z\d]{40,})@/i;
const DEFAULT_PORTS = { ssh: 22, https: 443 };

/** Throws INVALID_FIELD or USAGE. No error repeats a URL that may contain a password. */
export function parseGitRemote(url: string): GitRemote {
  const parts = (URL_FORM.exec(url) ?? SCP_FORM.exec(url))?.groups;
  if (TOKEN_AS_USER.test(url) || (!parts && /:.*@/.test(url.replace(/^\w+:\/\//, ''))))
    throw swarmError('USAGE', {
      why: "the repository's URL must not contain a password or token, since every role can read it. Give the token separately (--token-file)",
    });
  const protocol = parts?.['protocol']?.toLowerCase() === 'https' ? 'https' : 'ssh';
  const port = Number(parts?.['port'] ?? DEFAULT_PORTS[protocol]);
  if (!parts || port < 1 || port > 65_535)
    throw swarmError('INVALID_FIELD', {
      field: 'repository',
      value: url.slice(0, 200),
      expected:
        'an address such as git@example.com:acme/shop.git, ssh://git@example.com:2222/shop.git or https://example.com/acme/shop.git',
    });
  const { user = '', host = '' } = parts;
  return { protocol, user, host: host.replace(/^\[|\]$/g, '').toLowerCase(), port };
}

/** Returns the name that goes with a token. Most servers accept any, and GitHub's apps need the default. */
export const findTokenUser = ({ user, host }: GitRemote): string =>
  unescape(user) || (host === 'bitbucket.org' ? 'x-token-auth' : 'x-access-token');

export type DeployKeyType = 'ed25519' | 'rsa';

/** Azure DevOps accepts only RSA. On a company's own server, its repositories have "_git" in their path. */
export function chooseDeployKeyType(url: string): DeployKeyType {
  const isAzure =
    /^(ssh\.dev\.azure|vs-ssh\.visualstudio)\.com$/.test(parseGitRemote(url).host) || url.includes('/_git/');
  return isAzure ? 'rsa' : 'ed25519';
}

export const isSameServer = (a: GitRemote, b: GitRemote): boolean =>
  a.protocol === b.protocol && a.host === b.host && a.port === b.port;

/** Returns "SHA256:…" for a public key in the form "TYPE BASE64", as `ssh-keygen -l` and git providers show it. */
export function computeKeyFingerprint(key: string): string {
  const digest = createHash('sha256').update(Buffer.from(key.split(' ')[1] ?? '', 'base64'));
  return `SHA256:${digest.digest('base64').replace(/=+$/, '')}`;
}
