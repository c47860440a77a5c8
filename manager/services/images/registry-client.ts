/** Downloads an image's configuration by the OCI Distribution API. Engines have no call for that but a whole pull. */
import { createHash } from 'node:crypto';
import { containsAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import {
  DOCKER_HUB_CONFIG_KEY,
  getImageDigest,
  parseImageRegistry,
  toFullImageName,
  withoutDigest,
} from '../../../model/image/reference.js';
import type { RegistrySettings } from './digests.js';
import { DOCKER_HUB, MANIFEST_MEDIA_TYPES, toBasicAuthHeaders } from './docker-hub.js';

/** Returns the URLs to try, in their order. There are none if the engine uses a proxy or a mirror for the image. */
export function listRegistryOrigins(image: string, settings: RegistrySettings): string[] {
  const registry = parseImageRegistry(image);
  if (registry === DOCKER_HUB_CONFIG_KEY) return settings.reachesHubDirectly ? [DOCKER_HUB.registry] : [];
  if (settings.usesProxy) return [];
  const address = registry.replace(/:\d+$/, '').replace(/^localhost$/, '127.0.0.1');
  const isInsecure = settings.insecureRegistries.some((entry) => entry === registry || containsAddress(entry, address));
  return [`https://${registry}`, ...(isInsecure ? [`http://${registry}`] : [])];
}

interface Manifest {
  manifests?: { digest?: string; platform?: { os?: string } }[];
  config?: { digest?: string };
}

/**
 * Returns the `config` section of an image with a digest. Of several platforms it reads the first, since they are built
 * from one Dockerfile. Each document must have the digest that led to it, so no other content can reach the caller.
 */
export async function downloadImageConfig(
  { origin, image, login }: { origin: string; image: string; login: string },
  signal: AbortSignal,
): Promise<unknown> {
  const repository = toFullImageName(withoutDigest(image)).replace(/^[^/]*\/|:[^:]*$/g, '');
  let credentials: Record<string, string> | undefined;
  const download = async (kind: 'manifests' | 'blobs', digest = ''): Promise<unknown> => {
    if (!/^sha256:[0-9a-f]{64}$/.test(digest)) throw new Error('a digest is missing or not SHA-256');
    // Registries redirect to their storage. `fetch` sends no Authorization header to another origin.
    const request = (): Promise<Response> =>
      fetch(`${origin}/v2/${repository}/${kind}/${digest}`, {
        headers: { Accept: MANIFEST_MEDIA_TYPES, ...credentials },
        signal,
      });
    let response = await request();
    if (response.status === 401 && !response.redirected && !credentials) {
      await response.body?.cancel();
      credentials = await answerChallenge(response, { repository, login }, signal);
      response = await request();
    }
    const body = await readBody(response);
    if (`sha256:${createHash('sha256').update(body).digest('hex')}` !== digest)
      throw new Error(`the registry has sent other content for ${digest}`);
    return JSON.parse(body.toString());
  };
  const top = (await download('manifests', getImageDigest(image))) as Manifest;
  const platformDigest = top.manifests?.find(({ platform }) => platform?.os === 'linux')?.digest;
  const manifest = top.manifests ? ((await download('manifests', platformDigest)) as Manifest) : top;
  return ((await download('blobs', manifest.config?.digest)) as { config?: unknown }).config;
}

/** Returns the header with which to repeat a request. The login leaves TLS only if the registry itself has none. */
async function answerChallenge(
  { url, headers }: Response,
  { repository, login }: { repository: string; login: string },
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const challenge = headers.get('WWW-Authenticate') ?? '';
  if (!/^bearer /i.test(challenge)) return toBasicAuthHeaders(login);
  const readParameter = (name: string): string => new RegExp(`\\b${name}="([^"]*)"`, 'i').exec(challenge)?.[1] ?? '';
  const realm = new URL(readParameter('realm'));
  if (realm.protocol !== 'https:' && realm.protocol !== new URL(url).protocol)
    throw new Error('the token service of the registry has no TLS');
  realm.searchParams.set('service', readParameter('service'));
  realm.searchParams.set('scope', `repository:${repository}:pull`);
  const body = await readBody(await fetch(realm, { headers: toBasicAuthHeaders(login), redirect: 'error', signal }));
  const { token, access_token } = JSON.parse(body.toString()) as { token?: string; access_token?: string };
  return { Authorization: `Bearer ${token ?? access_token ?? ''}` };
}

async function readBody(response: Response): Promise<Buffer> {
  if (!response.ok) {
    await response.body?.cancel();
    throw new Error(`the registry has answered with status ${response.status}`);
  }
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    size += chunk.length;
    if (size > limits.image_manifest_bytes_max) throw new Error('the answer of the registry is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
