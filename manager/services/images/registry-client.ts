/** Downloads an image's configuration by the OCI Distribution API. Engines have no call for that but a whole pull. */
import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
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
import type { RegistryTransport } from './registry-transport.js';

/** Returns the URLs to try, in their order. There are none if the engine uses a proxy or a mirror for the image. */
export function listRegistryOrigins(image: string, settings: RegistrySettings): string[] {
  const registry = parseImageRegistry(image);
  if (registry === DOCKER_HUB_CONFIG_KEY) return settings.reachesHubDirectly ? [DOCKER_HUB.registry] : [];
  if (settings.usesProxy) return [];
  return [`https://${registry}`, ...(isInsecureRegistry(registry, settings) ? [`http://${registry}`] : [])];
}

/** Whether the engine accepts any certificate of the registry, and also contacts it without TLS. */
export function isInsecureRegistry(registry: string, { insecureRegistries }: RegistrySettings): boolean {
  const address = registry.replace(/:\d+$/, '').replace(/^localhost$/, '127.0.0.1');
  return insecureRegistries.some((entry) => entry === registry || containsAddress(entry, address));
}

const REDIRECTS_MAX = 10;

const isRedirect = ({ statusCode = 0 }: IncomingMessage): boolean => [301, 302, 303, 307, 308].includes(statusCode);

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
  transport: RegistryTransport,
): Promise<unknown> {
  const repository = toFullImageName(withoutDigest(image)).replace(/^[^/]*\/|:[^:]*$/g, '');
  let credentials: Record<string, string> | undefined;
  const download = async (kind: 'manifests' | 'blobs', digest = ''): Promise<unknown> => {
    if (!/^sha256:[0-9a-f]{64}$/.test(digest)) throw new Error('a digest is missing or not SHA-256');
    const url = new URL(`${origin}/v2/${repository}/${kind}/${digest}`);
    const request = (target: URL): Promise<IncomingMessage> =>
      transport.get(target, { Accept: MANIFEST_MEDIA_TYPES, ...(target.origin === url.origin && credentials) });
    let response = await request(url);
    if (response.statusCode === 401 && !credentials) {
      response.destroy();
      const challenge = response.headers['www-authenticate'] ?? '';
      credentials = await answerChallenge({ url, challenge, repository, login }, transport);
      response = await request(url);
    }
    // Registries redirect to their storage.
    for (let target = url, hops = 0; isRedirect(response) && hops < REDIRECTS_MAX; hops++) {
      response.destroy();
      target = new URL(response.headers.location ?? '', target);
      response = await request(target);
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
  { url, challenge, repository, login }: { url: URL; challenge: string; repository: string; login: string },
  transport: RegistryTransport,
): Promise<Record<string, string>> {
  if (!/^bearer /i.test(challenge)) return toBasicAuthHeaders(login);
  const readParameter = (name: string): string => new RegExp(`\\b${name}="([^"]*)"`, 'i').exec(challenge)?.[1] ?? '';
  const realm = new URL(readParameter('realm'));
  if (realm.protocol !== 'https:' && realm.protocol !== url.protocol)
    throw new Error('the token service of the registry has no TLS');
  realm.searchParams.set('service', readParameter('service'));
  realm.searchParams.set('scope', `repository:${repository}:pull`);
  const body = await readBody(await transport.get(realm, toBasicAuthHeaders(login)));
  const { token, access_token } = JSON.parse(body.toString()) as { token?: string; access_token?: string };
  return { Authorization: `Bearer ${token ?? access_token ?? ''}` };
}

async function readBody(response: IncomingMessage): Promise<Buffer> {
  if (response.statusCode !== 200) {
    response.destroy();
    throw new Error(`the registry has answered with status ${response.statusCode}`);
  }
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Uint8Array>) {
    size += chunk.length;
    if (size > limits.image_manifest_bytes_max) throw new Error('the answer of the registry is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
