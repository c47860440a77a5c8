/**
 * Tells whether two deploys come from the same git repository. Two projects often have the same files and service
 * names, and then one would replace the other and take its volumes.
 */
import { posix } from 'node:path';
import type { GitRepository } from '../../proto/gen/swarm/v1/GitRepository.js';

/** What follows the credentials, in a URL and in the form of scp. Anything unusual might be a part of a password. */
const URL_REST = /^([\w.-]+|\[[\da-f:]+\])(?::\d*)?\/+([\w.~%+/-]+)$/;
const SCP_REST = /^([\w.-]{2,}|\[[\da-f:]+\]):\/*([\w.~%+/-]+)$/;

/**
 * Returns "github.com/acme/shop" for all spellings of that remote. Returns "" for a local path, and for a URL in which
 * credentials cannot be told from the rest.
 */
export function normalizeRemote(url: string): string {
  const [, scheme, address = ''] = /^([a-z+]+:\/\/)?([^?#]*)(?:[?#][^@]*)?$/.exec(url.trim().toLowerCase()) ?? [];
  const [, host, path] = (scheme ? URL_REST : SCP_REST).exec(address.slice(address.lastIndexOf('@') + 1)) ?? [];
  if (host === undefined || path === undefined) return '';
  // Some providers have another host for SSH. Azure DevOps and Bitbucket Server also have other paths.
  const name = path.replace(/(\.git)?\/*$/, '').replace(/^(v3|scm)\/|(?<=\/)_git\//g, '');
  return `${host.replace(/^(ssh|altssh|www)\./, '')}/${name}`;
}

/**
 * A fork or a mirror has the history and the name of its origin, while projects from one template share only the
 * history. A host without a dot may be an alias in the user's SSH configuration.
 */
export function isOtherRepository(a: GitRepository, b: GitRepository): boolean {
  const hasRoots = a.root_commit !== '' && b.root_commit !== '';
  if (a.remote === '' || b.remote === '') return hasRoots && a.root_commit !== b.root_commit;
  if (hasRoots && a.root_commit === b.root_commit) return posix.basename(a.remote) !== posix.basename(b.remote);
  const hasAlias = [a, b].some(({ remote }) => /^[^.]*\//.test(remote));
  const [x, y] = [a, b].map(({ remote }) => (hasAlias ? remote.replace(/^[^/]*/, '') : remote));
  return x !== y;
}

export const describeRepository = ({ remote, root_commit }: GitRepository): string =>
  remote || `that begins with the commit ${root_commit.slice(0, 7)}`;
