/**
 * Builds the images of a stack's services in this machine's Docker engine. Each image is tagged with a digest of its
 * content (its "content tag"), so an unchanged build keeps its name.
 */
import type { EngineClient } from '../../engine/client.js';
import {
  listPlatformImages,
  formatPlatform,
  type PlatformImage,
  type InspectedImage,
} from '../../engine/images/platforms.js';
import { swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import {
  formatBuiltRepository,
  parseBuiltImageStack,
  toContentTag,
  isContentTag,
  computeMultiPlatformTag,
} from '../../model/image/built.js';
import type { NamedBuild, ServiceBuild } from '../../stackfiles/builds.js';
import type { Io } from '../app.js';
import { getImagePath, type ImageInspectResponse } from '../containers/node-images.js';
import { computeBuildKey } from './build-command.js';
import { withDependencyImages, type LinkedBuild } from './build-graph.js';
import type { ImageBuilder } from './builder.js';
import { ExportedImage, type ExportTools } from './exported-image.js';
import { withLocalEngine } from './local-engine.js';
import { parsePlatformBuild } from './platforms.js';
import { readFromImageStore } from './store/read-store.js';

/** The result of one build, for one platform. Services with equal builds share it. */
export interface ImageVariant {
  /** The platform (operating system and architecture) that the image was built for. */
  build: PlatformImage;
  /** The tag that is derived from the image's content. */
  tag: string;
  /** What `docker image inspect` returns for the image. */
  inspected: ImageInspectResponse;
  /** Reads the image's configuration and layers. */
  exported: ExportedImage;
}

/**
 * A service's image, with one variant for each platform. Each node gets the variant for its platform, under the same
 * name.
 */
export interface BuiltImage extends NamedBuild {
  /**
   * Keyed by the variant's image name in the local engine. Each variant has its own name there, since most engines keep
   * only one platform under a name.
   */
  variants: ReadonlyMap<string, ImageVariant>;
}

export interface BuildTools extends ExportTools {
  builder: Pick<ImageBuilder, 'build'>;
  engine: EngineClient;
  io: Pick<Io, 'random' | 'env'>;
  report(line: string): void;
}

export interface ImageBuildRequest {
  linked: LinkedBuild;
  platforms: readonly string[];
}

/**
 * Identical builds run only once, and each after those whose images it needs. Throws BUILD_FAILED,
 * BUILD_WRONG_PLATFORM, and errors of the local engine.
 */
export async function buildImages(
  tools: BuildTools,
  stack: string,
  requests: readonly ImageBuildRequest[],
): Promise<BuiltImage[]> {
  const variantsByKey = new Map<string, ImageVariant>();
  /** Returns the variant with its name in the local engine. */
  const ensureVariant = async (
    { build, dependencies }: LinkedBuild,
    platform: string,
  ): Promise<[string, ImageVariant]> => {
    const [repository, key] = [formatBuiltRepository(stack, build.service), computeBuildKey(build, platform)];
    let variant = variantsByKey.get(key);
    if (!variant) {
      const bases = new Map<string, string>();
      for (const [name, dependency] of dependencies) {
        const { platforms = [] } = dependency.build;
        const [image] = await ensureVariant(
          dependency,
          platforms.includes(platform) ? platform : (platforms[0] ?? platform),
        );
        bases.set(name, image);
      }
      const equalBuilds = requests
        .filter((other) => other.platforms.includes(platform) && computeBuildKey(other.linked.build, platform) === key)
        .map((other) => other.linked.build.service);
      tools.report(`Building ${equalBuilds.join(', ') || build.service} for ${platform}`);
      const target = { repository, platform, needsLocalImages: bases.size > 0 };
      variant = await buildVariant(tools, withDependencyImages(build, bases), target);
      variantsByKey.set(key, variant);
    }
    await tagImage(tools, variant, repository);
    return [`${repository}:${variant.tag}`, variant];
  };
  const images: BuiltImage[] = [];
  for (const { linked, platforms } of requests) {
    const { build } = linked;
    const repository = formatBuiltRepository(stack, build.service);
    const variants = new Map<string, ImageVariant>();
    for (const platform of platforms) variants.set(...(await ensureVariant(linked, platform)));
    const names = [...variants.keys()].join();
    images.push({
      build,
      name: variants.size === 1 ? names : `${repository}:${computeMultiPlatformTag(names)}`,
      variants,
    });
  }
  return images;
}

async function buildVariant(
  tools: BuildTools,
  build: ServiceBuild,
  { repository, platform, needsLocalImages }: { repository: string; platform: string; needsLocalImages: boolean },
): Promise<ImageVariant> {
  const { builder, engine, io } = tools;
  // The temporary name is unique, since other deploys may use the engine at the same time.
  const temporaryName = `${repository}:draft-${generateId(io.random)}`;
  await builder.build(build, { tag: temporaryName, platform }, { needsLocalImages });
  try {
    const inspected = await engine.get<ImageInspectResponse>(`${getImagePath(temporaryName)}/json`);
    checkPlatform(inspected, build.service, platform);
    /** Reads layers either from an export of the whole image, or directly from the engine's image store. */
    const exported = new ExportedImage(
      tools,
      () => engine.stream('GET', `${getImagePath(inspected.Id)}/get`),
      (request) => withLocalEngine(io, (localEngine) => readFromImageStore(localEngine, inspected, request)),
    );
    const tag = findContentTag(inspected) ?? toContentTag(await exported.computeDigest());
    const variant = { build: parsePlatformBuild(platform), tag, inspected, exported };
    await tagImage(tools, variant, repository);
    return variant;
  } finally {
    await engine.delete(getImagePath(temporaryName), { noprune: 1 });
  }
}

/** An image from the builder's cache already has its content tag, so it need not be exported and hashed. */
const findContentTag = ({ RepoTags }: ImageInspectResponse): string | undefined =>
  RepoTags?.filter((name) => parseBuiltImageStack(name) !== undefined)
    .map((name) => name.slice(name.indexOf(':') + 1))
    .find(isContentTag);

async function tagImage({ engine }: BuildTools, { inspected, tag }: ImageVariant, repo: string): Promise<void> {
  const name = `${repo}:${tag}`;
  if (inspected.RepoTags?.includes(name)) return;
  await engine.post(`${getImagePath(inspected.Id)}/tag`, { query: { repo, tag } });
  inspected.RepoTags = [...(inspected.RepoTags ?? []), name];
}

/** The classic builder may ignore the requested platform, and use the platform of a base image that it already has. */
function checkPlatform(image: InspectedImage, service: string, requestedPlatform: string): void {
  const { architecture } = parsePlatformBuild(requestedPlatform).platform;
  const builtPlatforms = listPlatformImages(image).map(({ platform }) => platform);
  if (builtPlatforms.some((platform) => platform.architecture === architecture)) return;
  throw swarmError('BUILD_WRONG_PLATFORM', {
    service,
    wanted: requestedPlatform,
    made: builtPlatforms.map(formatPlatform).join(', '),
  });
}
