/** Parses the URL of a request. */
import { swarmError } from '../../lib/errors.js';
import { splitVersion } from '../versions.js';

export interface Target {
  /** Node in the prefix `/node/REF`. Undefined if the request is for this host. */
  node: string | undefined;
  /** The minor API version that the client requests. Undefined if the path has no version. */
  asked: number | undefined;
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
const NAMELESS = /^\/node\/(v\d+\.\d+\/|_ping$)/;

/** Matches paths that stay the same when they are decoded, normalized and encoded. */
const PLAIN = /^(\/[\w-][\w.-]*)+$/;

/** Throws VERSION_REFUSED, BODY_UNREADABLE. */
export function targetOf(url: string): Target {
  const at = url.indexOf('?');
  const [pathname, search] = at < 0 ? [url, ''] : [url.slice(0, at), url.slice(at)];
  const isPlain = PLAIN.test(pathname);
  const whole = isPlain ? pathname : cleaned(decoded(pathname));
  if (NAMELESS.test(whole))
    throw swarmError('BODY_UNREADABLE', {
      problem: 'the address names no node: write /node/NAME after the host and port',
    });
  const [, node, rest = whole] = /^\/node\/([^/]+)(\/.*)$/.exec(whole) ?? [];
  const { asked, path } = splitVersion(rest);
  const encoded = isPlain ? path : path.split('/').map(encodeURIComponent).join('/');
  return { node, asked, path, url: encoded + search, query: new URLSearchParams(search) };
}

function decoded(pathname: string): string {
  try {
    return decodeURIComponent(pathname);
  } catch {
    throw swarmError('BODY_UNREADABLE', { problem: `invalid URL escape in ${pathname.slice(0, 200)}` });
  }
}

/** Resolves empty, "." and ".." segments. Engines would respond to them with a redirect to the normalized path. */
function cleaned(path: string): string {
  const steps: string[] = [];
  for (const step of path.split('/')) {
    if (step === '..') steps.pop();
    else if (step !== '' && step !== '.') steps.push(step);
  }
  return `/${steps.join('/')}${path.endsWith('/') && steps.length > 0 ? '/' : ''}`;
}
