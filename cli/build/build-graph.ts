/** Finds which builds start from the image of another service, and gives them that image. */
import { swarmError } from '../../lib/errors.js';
import { toFullImageName } from '../../model/image/reference.js';
import type { InactiveBuild, ServiceBuild } from '../../stackfiles/builds.js';
import { IMAGE_CONTEXT_PREFIX, SERVICE_CONTEXT_PREFIX } from '../../stackfiles/schema/build.js';
import {
  findDockerfileInputs,
  findOwnIgnoreFile,
  readDockerfile,
  replaceImages,
  type DockerfileImage,
} from './dockerfile.js';

export interface LinkedBuild {
  build: ServiceBuild;
  /** The builds whose images it needs, by the names that its Dockerfile has for them. */
  dependencies: Map<string, LinkedBuild>;
  /** The other images that it needs. */
  baseImages: string[];
}

interface StackBuilds {
  builds: readonly ServiceBuild[];
  inactiveBuilds: readonly InactiveBuild[];
}

const isSameName = (a: string, b: string): boolean => toFullImageName(a) === toFullImageName(b);

/** An additional context takes the place of the image with its name. */
const listDockerfileImages = (build: ServiceBuild): DockerfileImage[] =>
  findDockerfileInputs(readDockerfile(build), build).images.filter(
    ({ image }) => !Object.keys(build.additional_contexts ?? {}).some((name) => isSameName(name, image)),
  );

/** Returns where the build takes images from, by its names for them, in the syntax of additional contexts. */
const listImageLocations = (build: ServiceBuild): [name: string, location: string][] => [
  ...listDockerfileImages(build).map(({ image }): [string, string] => [image, IMAGE_CONTEXT_PREFIX + image]),
  ...Object.entries(build.additional_contexts ?? {}),
];

const removePrefix = (prefix: string, text: string): string | undefined =>
  text.startsWith(prefix) ? text.slice(prefix.length) : undefined;

/**
 * Returns one item for each of `builds`. `check` gets each build before its files are read, also that of an inactive
 * service which another one needs. Throws BUILD_CYCLE.
 */
export function linkBuilds(
  { builds, inactiveBuilds }: StackBuilds,
  check: (build: ServiceBuild) => void,
): LinkedBuild[] {
  const candidates = [...builds.map((build) => ({ ...build, read: () => build })), ...inactiveBuilds];
  const opened = new Map<InactiveBuild, { build: ServiceBuild; locations: [string, string][] }>();
  const open = (candidate: InactiveBuild) =>
    opened.getOrInsertComputed(candidate, () => {
      const build = candidate.read();
      check(build);
      return { build, locations: listImageLocations(build) };
    });
  const findProvider = (location: string): InactiveBuild | undefined => {
    const image = removePrefix(IMAGE_CONTEXT_PREFIX, location);
    if (image === undefined) return candidates.find(({ service }) => location === SERVICE_CONTEXT_PREFIX + service);
    // A service that takes the name of its own base, such as "postgres:18", does not replace that image for others.
    return candidates.find(
      (candidate) =>
        candidate.imageNames.some((name) => isSameName(name, image)) &&
        !open(candidate).locations.some(([, own]) => isSameName(removePrefix(IMAGE_CONTEXT_PREFIX, own) ?? '', image)),
    );
  };
  const linked = new Map<InactiveBuild, LinkedBuild>();
  const link = (candidate: InactiveBuild, path: readonly string[]): LinkedBuild => {
    const { service } = candidate;
    if (path.includes(service))
      throw swarmError('BUILD_CYCLE', {
        service,
        others: [...path.slice(path.indexOf(service) + 1), service].join(', which needs '),
      });
    return linked.getOrInsertComputed(candidate, () => {
      const { build, locations } = open(candidate);
      const result: LinkedBuild = { build, dependencies: new Map(), baseImages: [] };
      for (const [name, location] of locations) {
        const [provider, image] = [findProvider(location), removePrefix(IMAGE_CONTEXT_PREFIX, location)];
        if (provider) result.dependencies.set(name, link(provider, [...path, service]));
        else if (image !== undefined) result.baseImages.push(image);
      }
      return result;
    });
  };
  return candidates.slice(0, builds.length).map((candidate) => link(candidate, []));
}

/** Returns the builds, and all that they need. */
export function listWithDependencies(builds: readonly LinkedBuild[]): LinkedBuild[] {
  const all = new Set(builds);
  for (const { dependencies } of all) for (const dependency of dependencies.values()) all.add(dependency);
  return [...all];
}

/**
 * Returns the build with `images` in place of its names for them. Compose would tag them with those names instead, but
 * other stacks may use the engine, and must not get this stack's "node:26".
 */
export function withDependencyImages(build: ServiceBuild, images: ReadonlyMap<string, string>): ServiceBuild {
  if (images.size === 0) return build;
  const replacements = listDockerfileImages(build).flatMap((item) => {
    const image = images.get(item.image);
    return image === undefined ? [] : [[item, image] as const];
  });
  // A changed Dockerfile works with every builder, but loses its own ignore file.
  const canRewrite = replacements.length > 0 && findOwnIgnoreFile(build) === undefined;
  const text = canRewrite ? replaceImages(readDockerfile(build), replacements) : undefined;
  const contexts = [...images]
    .filter(([name]) => text === undefined || !replacements.some(([{ image }]) => image === name))
    .map(([name, image]) => [name, IMAGE_CONTEXT_PREFIX + image] as const);
  const { dockerfile: _dockerfile, ...others } = build;
  return {
    ...(text === undefined ? build : { ...others, dockerfile_inline: text }),
    additional_contexts: { ...build.additional_contexts, ...Object.fromEntries(contexts) },
    // No registry has these images. `pullBaseImages` pulls the others.
    pull: false,
  };
}
