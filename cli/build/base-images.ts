/** Renews the images that builds start from, and finds out which versions of them were used. */
import type { RegistryAuthLookup } from '../../client/stack/make-plan.js';
import type { EngineClient } from '../../engine/client.js';
import { SwarmError } from '../../lib/errors.js';
import { getImageDigest, toFullImageName, withoutDigest } from '../../model/image/reference.js';
import type { BuiltImageRecord } from '../../proto/gen/swarm/v1/BuiltImageRecord.js';
import type { App } from '../app.js';
import { isNotFound } from '../containers/engine.js';
import { getImagePath, type ImageInspectResponse } from '../containers/node-images.js';
import { listWithDependencies, type LinkedBuild } from './build-graph.js';
import type { ImageBuilder } from './builder.js';
import { withLocalEngine } from './local-engine.js';

/** The managers may have no way to the builder's registry, and a deploy must not wait long for a mere record. */
const LOOKUP_TIMEOUT_MS = 4_000;

/** The build has succeeded, so the deploy goes on. `swarm image outdated` shows that the version is unknown. */
function toNoDigests(error: unknown): string[] {
  if (error instanceof SwarmError) return [];
  throw error;
}

const toRepository = (image: string): string => toFullImageName(withoutDigest(image)).replace(/:[^/]*$/, '');

/** `digests` is empty for an image that no registry has given. */
async function inspectLocalCopy(
  engine: EngineClient,
  image: string,
): Promise<{ digests: string[]; platform: string } | undefined> {
  try {
    const { RepoDigests, Os, Architecture, Variant } = await engine.get<
      ImageInspectResponse & { RepoDigests?: string[] | null }
    >(`${getImagePath(image)}/json`);
    const names = (RepoDigests ?? []).filter((name) => toRepository(name) === toRepository(image));
    return { digests: names.map(getImageDigest), platform: [Os, Architecture, Variant].filter(Boolean).join('/') };
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/**
 * A builder prefers the engine's copy of an image, and asks the registry only if there is none. So this renews the
 * copies, which later builds then use too. Throws BASE_IMAGE_NOT_PULLED.
 */
export async function pullBaseImages(
  { io }: App,
  builder: ImageBuilder,
  builds: readonly LinkedBuild[],
): Promise<void> {
  const images = new Set(builds.flatMap(({ baseImages }) => baseImages.filter((image) => !image.includes('@'))));
  await withLocalEngine(io, async (engine) => {
    for (const image of images) {
      const copy = await inspectLocalCopy(engine, image);
      if (copy && copy.digests.length > 0) await builder.pull(image, copy.platform);
    }
  });
}

/** Returns the bases of each built image, also those that it has through another service's. Call it after the builds. */
export function identifyBaseImages(
  { io, cluster }: App,
  { stack, credentials }: { stack: string; credentials: RegistryAuthLookup },
  images: readonly { name: string; linked: LinkedBuild }[],
): Promise<BuiltImageRecord[]> {
  return withLocalEngine(io, (engine) => {
    // The managers use the login of one of these services.
    const services = images.map(({ linked }) => `${stack}_${linked.build.service}`);
    const findDigests = async (image: string, isPulled: boolean): Promise<string[]> => {
      if (image.includes('@')) return [getImageDigest(image)];
      const copy = isPulled ? undefined : await inspectLocalCopy(engine, image);
      if (copy) return copy.digests;
      // BuildKit has just asked the registry, and keeps what it got to itself.
      const request = { image, registry_auth: await credentials(image), services, dry_run: true };
      return [getImageDigest((await cluster.resolveImage(request, { timeoutMs: LOOKUP_TIMEOUT_MS })).image)].filter(
        Boolean,
      );
    };
    const digests = new Map<string, Promise<string[]>>();
    const records = images.map(async ({ name: builtName, linked }) => {
      const uses = listWithDependencies([linked]).flatMap(({ build, baseImages, dependencies }) =>
        baseImages.map((name) => [name, build.pull === true && dependencies.size === 0] as const),
      );
      const bases = [...new Map(uses)].map(async ([name, isPulled]) => ({
        name,
        digests: await digests.getOrInsertComputed(`${name} ${isPulled}`, () =>
          findDigests(name, isPulled).catch(toNoDigests),
        ),
      }));
      return { name: builtName, bases: await Promise.all(bases) };
    });
    return Promise.all(records);
  });
}
