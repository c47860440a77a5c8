/**
 * Parses the URL of a request to swarmd's Docker API. The prefix `/node/REF` sends a request to the engine of another
 * node.
 */
import { swarmError } from '../../lib/errors.js';
import { splitVersion } from '../versions.js';

export interface RequestTarget {
  /** Node in the prefix `/node/REF`. Undefined if the request is for this host. */
  node: string | undefined;
  /** The minor API version that the client requests. Undefined if the path has no version. */
  apiVersion: number | undefined;
  /** Decoded path without the version, such as "/services/web". */
  path: string;
  /**
   * The same path with its query, as the engine receives it. It is built from the checked path, so that the engine
   * gets exactly what was checked.
   */
  url: string;
  query: URLSearchParams;
}

/** Matches `/node/` without a node name, followed directly by what clients append: the API version, or `_ping`. */
const MISSING_NODE_NAME = /^\/node\/(v\d+\.\d+\/|_ping$)/;

/** Matches paths that stay the same when they are decoded, normalized and encoded. */
const CANONICAL_PATH = /^(\/[\w-][\w.-]*)+$/;

/** Throws VERSION_REFUSED, BODY_UNREADABLE. */
export function parseRequestTarget(url: string): RequestTarget {
  const queryStart = url.indexOf('?');
  const [pathname, search] = queryStart < 0 ? [url, ''] : [url.slice(0, queryStart), url.slice(queryStart)];
  const isCanonical = CANONICAL_PATH.test(pathname);
  const fullPath = isCanonical ? pathname : normalizePath(decodePath(pathname));
  if (MISSING_NODE_NAME.test(fullPath))
    throw swarmError('BODY_UNREADABLE', {
      problem: 'the address names no node: write /node/NAME after the host and port',
    });
  const [, node, versionedPath = fullPath] = /^\/node\/([^/]+)(\/.*)$/.exec(fullPath) ?? [];
  const { apiVersion, path } = splitVersion(versionedPath);
  const encoded = isCanonical ? path : path.split('/').map(encodeURIComponent).join('/');
  return { node, apiVersion, path, url: encoded + search, query: new URLSearchParams(search) };
}

function decodePath(pathname: string): string {
  try {
    return decodeURIComponent(pathname);
  } catch {
    throw swarmError('BODY_UNREADABLE', { problem: `invalid URL escape in ${pathname.slice(0, 200)}` });
  }
}

/** Resolves empty, "." and ".." segments. Engines would respond to them with a redirect to the normalized path. */
function normalizePath(path: string): string {
  const segments: string[] = [];
  for (const segment of path.split('/')) {
    if (segment === '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  return `/${segments.join('/')}${path.endsWith('/') && segments.length > 0 ? '/' : ''}`;
}
