/**
 * Checks requests on the read-only Docker API socket against an allowlist. That socket is for reverse proxies and
 * monitors, which run in containers that others can reach. Only known harmless paths and parameters are allowed, since
 * new engine versions add more.
 */
import type { IncomingMessage } from 'node:http';
import { swarmError } from '../lib/errors.js';
import { requestsUpgrade } from '../engine/http/headers.js';
import { canShowEnvironment } from './ps-args.js';
import type { RequestTarget } from '../engine/http/target.js';

const LOG_PARAMETERS = ['stdout', 'stderr', 'follow', 'since', 'until', 'tail', 'timestamps', 'details'];

/**
 * Requests that show objects and their state, with their parameters. Left out: join tokens and keys, files of
 * containers and images, and requests that make the engine contact other hosts.
 */
const ALLOWED_READS: readonly (readonly [path: RegExp, parameters: readonly string[]])[] = [
  [/^\/(_ping|version|info)$/, []],
  [/^\/events$/, ['since', 'until', 'filters']],
  [/^\/system\/df$/, ['type', 'verbose']],
  [/^\/containers\/json$/, ['all', 'limit', 'size', 'since', 'before', 'filters']],
  [/^\/containers\/[^/]+\/json$/, ['size']],
  [/^\/containers\/[^/]+\/top$/, ['ps_args']],
  [/^\/containers\/[^/]+\/stats$/, ['stream', 'one-shot']],
  [/^\/containers\/[^/]+\/changes$/, []],
  [/^\/(containers|services|tasks)\/[^/]+\/logs$/, LOG_PARAMETERS],
  [/^\/exec\/[^/]+\/json$/, []],
  [/^\/images\/json$/, ['all', 'filter', 'filters', 'digests', 'shared-size', 'manifests', 'identity']],
  [/^\/images\/.+\/json$/, ['manifests', 'platform']],
  [/^\/images\/.+\/history$/, ['platform']],
  [/^\/(networks|volumes|plugins|nodes|tasks|secrets|configs)$/, ['filters']],
  [/^\/services$/, ['filters', 'status']],
  [/^\/services\/[^/]+$/, ['insertDefaults']],
  [/^\/networks\/[^/]+$/, ['verbose', 'scope']],
  [/^\/(nodes|tasks|secrets|configs)\/[^/]+$/, []],
  [/^\/volumes\/(?!.+\/archive$).+$/, []],
  [/^\/plugins\/.+\/json$/, []],
];

/**
 * Returns the path and query (the request target) of an allowed request, with a query that is rebuilt from the allowed
 * parameters. Other parameters are dropped rather than rejected: engines ignore unknown parameters, so some clients
 * send them. Throws READ_ONLY.
 */
export async function validateReadRequest(request: IncomingMessage, target: RequestTarget): Promise<RequestTarget> {
  const { method = '' } = request;
  const readOnlyError = (detail = ''): Error => swarmError('READ_ONLY', { method, path: target.path + detail });
  const parameters = ALLOWED_READS.find(([path]) => path.test(target.path))?.[1];
  if (!parameters || (method !== 'GET' && method !== 'HEAD')) throw readOnlyError();
  if (requestsUpgrade(request)) throw readOnlyError(' with an upgrade');
  if (await hasBody(request)) throw readOnlyError(' with a body');
  const query = new URLSearchParams([...target.query].filter(([name]) => parameters.includes(name)));
  if (canShowEnvironment(query)) throw readOnlyError(' with options of ps other than "-ef" or "aux"');
  const [path = ''] = target.url.split('?');
  return { ...target, query, url: query.size > 0 ? `${path}?${query.toString()}` : path };
}

/** A chunked body may be empty, so this waits for its first chunk. */
function hasBody(request: IncomingMessage): Promise<boolean> | boolean {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  if (Number(length) > 0) return true;
  if (encoding === undefined) return false;
  return new Promise((resolve) => {
    request.once('data', () => resolve(true));
    request.once('end', () => resolve(false));
    request.once('close', () => resolve(true));
  });
}
