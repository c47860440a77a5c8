/** Builds the images of services in the local engine, and names them by their content. */
import type { EngineClient } from '../../engine/client.js';
import { buildsOf, platformText, type Build, type InspectedImage } from '../../engine/images/answers.js';
import { swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { builtRepository, builtStackOf, contentTag, isContentTag, multiTag } from '../../model/image/built.js';
import type { NamedBuild, ServiceBuild } from '../../stackfiles/builds.js';
import type { Io } from '../app.js';
import { imagePath, type Inspected } from '../containers/node-images.js';
import { buildKey } from './build-command.js';
import type { Builder } from './builder.js';
import { ExportedImage, type ExportTools } from './exported-image.js';
import { withLocalEngine } from './local-engine.js';
import { asBuild } from './platforms.js';
import { readStore } from './store/read-store.js';

/** The result of one build, for one platform. Services with equal builds share it. */
export interface Variant {
  build: Build;
  /** The tag that is derived from the image's content. */
  tag: string;
  inspected: Inspected;
  exported: ExportedImage;
}

/**
 * A service's image, with one variant for each platform. Each node gets the variant for its platform, under the same
 * name.
 */
export interface BuiltImage extends NamedBuild {
  /**
   * Keyed by the variant's name in the local engine. Each has its own name, since most engines keep only one platform
   * under a name.
   */
  variants: ReadonlyMap<string, Variant>;
}

export interface BuildTools extends ExportTools {
  builder: Pick<Builder, 'build'>;
  engine: EngineClient;
  io: Pick<Io, 'random' | 'env'>;
  say(line: string): void;
}

export interface WantedImage {
  build: ServiceBuild;
  platforms: readonly string[];
}

/** Identical builds run only once. Throws BUILD_FAILED, BUILD_WRONG_PLATFORM, and errors of the local engine. */
export async function buildImages(
  tools: BuildTools,
  stack: string,
  all: readonly WantedImage[],
): Promise<BuiltImage[]> {
  const made = new Map<string, Variant>();
  const images: BuiltImage[] = [];
  for (const { build, platforms } of all) {
    const repository = builtRepository(stack, build.service);
    const variants = new Map<string, Variant>();
    for (const platform of platforms) {
      const key = buildKey(build, platform);
      if (!made.has(key)) {
        const equal = all.filter((one) => one.platforms.includes(platform) && buildKey(one.build, platform) === key);
        tools.say(`Building ${equal.map((one) => one.build.service).join(', ')} for ${platform}`);
      }
      const variant = made.get(key) ?? (await buildOne(tools, build, repository, platform));
      made.set(key, variant);
      await addName(tools, variant, repository);
      variants.set(`${repository}:${variant.tag}`, variant);
    }
    const names = [...variants.keys()].join();
    images.push({ build, name: variants.size === 1 ? names : `${repository}:${multiTag(names)}`, variants });
  }
  return images;
}

async function buildOne(
  tools: BuildTools,
  build: ServiceBuild,
  repository: string,
  platform: string,
): Promise<Variant> {
  const { builder, engine, io } = tools;
  // The temporary name is unique, since other deploys may use the engine at the same time.
  const draft = `${repository}:draft-${newId(io.random)}`;
  await builder.build(build, { tag: draft, platform });
  try {
    const inspected = await engine.get<Inspected>(`${imagePath(draft)}/json`);
    checkPlatform(inspected, build.service, platform);
    const exported = new ExportedImage(
      tools,
      () => engine.stream('GET', `${imagePath(inspected.Id)}/get`),
      (request) => withLocalEngine(io, (own) => readStore(own, inspected, request)),
    );
    const tag = earlierTag(inspected) ?? contentTag(await exported.digest());
    const variant = { build: asBuild(platform), tag, inspected, exported };
    await addName(tools, variant, repository);
    return variant;
  } finally {
    await engine.delete(imagePath(draft), { noprune: 1 });
  }
}

/** An image from the builder's cache already has its content tag, so it need not be exported and hashed. */
const earlierTag = ({ RepoTags }: Inspected): string | undefined =>
  RepoTags?.filter((name) => builtStackOf(name) !== undefined)
    .map((name) => name.slice(name.indexOf(':') + 1))
    .find(isContentTag);

async function addName({ engine }: BuildTools, { inspected, tag }: Variant, repo: string): Promise<void> {
  const name = `${repo}:${tag}`;
  if (inspected.RepoTags?.includes(name)) return;
  await engine.post(`${imagePath(inspected.Id)}/tag`, { query: { repo, tag } });
  inspected.RepoTags = [...(inspected.RepoTags ?? []), name];
}

/** The classic builder may ignore the requested platform, and use the platform of a base image that it already has. */
function checkPlatform(image: InspectedImage, service: string, wanted: string): void {
  const { architecture } = asBuild(wanted).platform;
  const made = buildsOf(image).map(({ platform }) => platform);
  if (made.some((platform) => platform.architecture === architecture)) return;
  throw swarmError('BUILD_WRONG_PLATFORM', { service, wanted, made: made.map(platformText).join(', ') });
}
