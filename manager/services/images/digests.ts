import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import { isBuiltImageOfStack } from '../../../model/image/built.js';
import { parseImageRegistry, withDigest } from '../../../model/image/reference.js';
import { selectRegistryLogin } from '../../../model/image/registry-login.js';
import { readStackLabel } from '../../../model/labels.js';
import type { ResolveImageRequest } from '../../../proto/gen/swarm/v1/ResolveImageRequest.js';
import type { ResolveImageResponse } from '../../../proto/gen/swarm/v1/ResolveImageResponse.js';
import type { Platform } from '../../../proto/types.js';
import { checkImage } from '../../rules/validate/image.js';
import type { StoreView } from '../../store/types.js';

/**
 * Resolves the image's tag to its current digest. If the registry does not provide it, returns a warning instead of an
 * error, since nodes may have the image locally.
 */
export async function resolveImage(
  options: { registry: ImageRegistry; log: Log },
  view: StoreView,
  { image, registry_auth, services, dry_run }: ResolveImageRequest,
): Promise<ResolveImageResponse> {
  checkImage(image);
  const auth = registry_auth || findStoredAuth(view, image, services) || findBuildAuth(view, image, services);
  return queryRegistry(options, image, auth, { isDryRun: dry_run });
}

/** Like `resolveImage`, but for an image that is already validated, and with exactly the given credentials. */
export async function queryRegistry(
  { registry, log }: { registry: ImageRegistry; log: Log },
  image: string,
  auth: string,
  purpose = { isDryRun: false },
): Promise<ResolveImageResponse> {
  try {
    const { digest, platforms } = await registry.distribution(image, auth, purpose);
    return { image: withDigest(image, digest), platforms: platforms.map(toPlacementPlatform), warning: '', reason: '' };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    const reason = getErrorMessage(error);
    log.info({ image, reason }, 'the digest of an image is not known');
    return { image, platforms: [], warning: `${formatDigestWarning(image)}(${reason})`, reason };
  }
}

/** Returns the stored credentials of the first service that has some for the image's registry. */
export function findStoredAuth(view: StoreView, image: string, services: readonly string[]): string {
  for (const name of services) {
    const container = view.services.byName(name)?.spec.task_template.container_spec;
    const auth = container ? selectRegistryLogin(image, container) : '';
    if (auth !== '') return auth;
  }
  return '';
}

/** A built image has no login, so its base images need that of the followed branch which has built it. */
function findBuildAuth(view: StoreView, image: string, services: readonly string[]): string {
  for (const { spec } of services.flatMap((name) => view.services.byName(name) ?? [])) {
    const stack = readStackLabel(spec.labels);
    const logins = view.stackFollows.get(stack)?.credentials?.registry_logins ?? {};
    const [, login] = Object.entries(logins).find(([registry]) => registry === parseImageRegistry(image)) ?? [];
    if (login && isBuiltImageOfStack(stack, spec.task_template.container_spec.image)) return login;
  }
  return '';
}

/** Docker's wording (docker/cli, digestWarning), with its line breaks. */
function formatDigestWarning(image: string): string {
  return `image ${image} could not be accessed on a registry to record
its digest. Each node will access ${image} independently,
possibly leading to different nodes running different
versions of the image.
`;
}

/**
 * Images report the architecture "arm", but nodes report "armv7l". So such an image may be tried on any node, as in
 * Docker (docker/swarmkit#2294).
 */
function toPlacementPlatform({ architecture, os }: Platform): Platform {
  return { os, architecture: architecture.toLowerCase() === 'arm' ? '' : architecture };
}

/** Access to image registries, through the container engine of the manager's own host. */
export interface ImageRegistry {
  /**
   * Returns what the registry reports about the image, without pulling it. `registryAuth` is the engine's AuthConfig in
   * base64url, or "" for none. Rejects with a SwarmError if the registry refuses, does not know the image or does not
   * respond. For a dry run, the platforms may be omitted.
   */
  distribution(
    image: string,
    registryAuth: string,
    purpose?: { isDryRun: boolean },
  ): Promise<{ digest: string; platforms: Platform[] }>;
  /** Without this method, the manager contacts no registry itself. */
  getSettings?(): Promise<RegistrySettings | undefined>;
}

/** How the engine reaches registries. The manager contacts one itself only in a way that the engine would. */
export interface RegistrySettings {
  /** With neither a mirror nor a proxy. */
  reachesHubDirectly: boolean;
  usesProxy: boolean;
  /** Names and subnets. */
  insecureRegistries: readonly string[];
  /** Without it, only the CAs of Node.js count. */
  trust?: RegistryTrust | undefined;
}

/** Where the host keeps the certificates for registries. Any of these paths may be missing. */
export interface RegistryTrust {
  /** Has a folder for each registry, with CAs (`*.crt`) and a client certificate (`*.cert` and `*.key`). */
  certsDir: string;
  /** The places in which distributions keep the system's CAs. The first that exists counts. */
  systemCaFiles: readonly string[];
  /** A file with further CAs for all registries. */
  extraCaFile: string | undefined;
}
