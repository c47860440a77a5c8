/**
 * Asks Docker Hub for the digest of a tag without using up its pull limit. Docker Hub counts each GET of a manifest as
 * a pull, but not a HEAD request, and engines have no call that sends only the HEAD.
 */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import {
  getImageDigest,
  withoutDigest,
  DOCKER_HUB_CONFIG_KEY,
  parseImageRegistry,
  withTag,
} from '../../../model/image/reference.js';
import { readLoginField } from '../../../model/image/registry-login.js';
import { sendOutboundRequest, type OutboundResponse } from '../../routes/outbound/http.js';

/** The URLs are fixed and redirects are not followed, so that no response can send credentials to another host. */
export const DOCKER_HUB = { tokens: 'https://auth.docker.io/token', registry: 'https://registry-1.docker.io' };

/** The formats that engines accept. With fewer, Docker Hub would return the digest of a different manifest. */
export const MANIFEST_MEDIA_TYPES = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

/** A response has the token twice, and a token takes a few kilobytes. */
const TOKEN_RESPONSE_BYTES_MAX = 256 * 1024;

/**
 * Returns undefined for an image of another registry, or if the request fails. The engine may then still find the
 * digest, since it supports proxies, mirrors and more kinds of credentials.
 */
export async function fetchHubDigest(
  { image, login }: { image: string; login: string },
  { clock, log, signal, hub = DOCKER_HUB }: { clock: Clock; log: Log; signal: AbortSignal; hub?: typeof DOCKER_HUB },
): Promise<string | undefined> {
  if (parseImageRegistry(image) !== DOCKER_HUB_CONFIG_KEY) return undefined;
  const [name = '', tag = ''] = withTag(withoutDigest(image).replace(/^(?:index\.)?docker\.io\//, '')).split(':');
  const repository = name.includes('/') ? name : `library/${name}`;
  const request = async (method: string, url: string, headers: Record<string, string>): Promise<OutboundResponse> => {
    const bounds = { timeout: limits.hub_answer_ms, bytesMax: TOKEN_RESPONSE_BYTES_MAX };
    const response = await sendOutboundRequest(clock, new URL(url), { method, headers, signal, ...bounds });
    if (response.status === 200) return response;
    throw new Error(`${method} ${url}: status ${response.status}`);
  };
  try {
    const scope = new URLSearchParams({ service: 'registry.docker.io', scope: `repository:${repository}:pull` });
    const tokenResponse = await request('GET', `${hub.tokens}?${scope.toString()}`, toBasicAuthHeaders(login));
    const { token = '' } = JSON.parse(tokenResponse.text) as { token?: string };
    const headers = { Accept: MANIFEST_MEDIA_TYPES, Authorization: `Bearer ${token}` };
    const manifest = await request(
      'HEAD',
      `${hub.registry}/v2/${repository}/manifests/${getImageDigest(image) || tag}`,
      headers,
    );
    return manifest.headers['docker-content-digest']?.toString();
  } catch (error) {
    log.info({ image, reason: getErrorMessage(error) }, 'cannot ask Docker Hub directly; asking through the engine');
    return undefined;
  }
}

export function toBasicAuthHeaders(login: string): Record<string, string> {
  const [user, password] = [readLoginField(login, 'username'), readLoginField(login, 'password')];
  return password === '' ? {} : { Authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` };
}
