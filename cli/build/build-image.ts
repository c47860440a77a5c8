/** Builds the image of one service in the local engine, and names it by its content. */
import type { EngineClient } from '../../engine/client.js';
import { buildsOf, platformText, type Build, type InspectedImage } from '../../engine/images/answers.js';
import { contentDigest } from '../../engine/images/content-digest.js';
import { swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import { builtRepository, contentTag, isContentTag, multiTag } from '../../model/image/built.js';
import type { NamedBuild, ServiceBuild } from '../../stackfiles/builds.js';
import { imagePath } from '../containers/node-images.js';
import type { Builder } from './builder.js';
import { asBuild } from './platforms.js';

/** Each node gets the variant for its platform, under the same name. */
export interface BuiltImage extends NamedBuild {
  /** By their names in the local engine. Most engines keep only one platform under a name. */
  variants: ReadonlyMap<string, Build>;
}

export interface BuildTools {
  builder: Pick<Builder, 'build'>;
  engine: EngineClient;
  random: Random;
}

/** Throws BUILD_FAILED, BUILD_WRONG_PLATFORM, and errors of the local engine. */
export async function buildImage(
  tools: BuildTools,
  { stack, build, platforms }: { stack: string; build: ServiceBuild; platforms: readonly string[] },
): Promise<BuiltImage> {
  const repository = builtRepository(stack, build.service);
  const variants = new Map<string, Build>();
  for (const platform of platforms) variants.set(await buildOne(tools, build, repository, platform), asBuild(platform));
  const [only, ...more] = variants.keys();
  if (only !== undefined && more.length === 0) return { build, name: only, variants };
  return { build, name: `${repository}:${multiTag([...variants.keys()].join())}`, variants };
}

/** Returns the name in the local engine. */
async function buildOne(
  { builder, engine, random }: BuildTools,
  build: ServiceBuild,
  repository: string,
  platform: string,
): Promise<string> {
  // Other deploys may use the engine at the same time.
  const draft = `${repository}:draft-${newId(random)}`;
  await builder.build(build, { tag: draft, platform });
  try {
    const image = await engine.get<InspectedImage & { RepoTags: string[] }>(`${imagePath(draft)}/json`);
    checkPlatform(image, build.service, platform);
    // An image from the cache has its tag already, which saves reading all its files.
    const tags = image.RepoTags.map((name) => name.replace(`${repository}:`, ''));
    const tag =
      tags.find(isContentTag) ?? contentTag(await contentDigest(await engine.stream('GET', `${imagePath(draft)}/get`)));
    await engine.post(`${imagePath(draft)}/tag`, { query: { repo: repository, tag } });
    return `${repository}:${tag}`;
  } finally {
    await engine.delete(imagePath(draft), { noprune: 1 });
  }
}

/** The classic builder may ignore the platform, and take that of a base image that it has. */
function checkPlatform(image: InspectedImage, service: string, wanted: string): void {
  const { architecture } = asBuild(wanted).platform;
  const made = buildsOf(image).map(({ platform }) => platform);
  if (made.some((platform) => platform.architecture === architecture)) return;
  throw swarmError('BUILD_WRONG_PLATFORM', { service, wanted, made: made.map(platformText).join(', ') });
}
