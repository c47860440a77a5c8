/**
 * Names of the images that a deploy builds: swarm.internal/STACK/SERVICE:TAG. The domain "internal" is reserved for
 * private use, so no public registry can answer for such a name.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../lib/errors.js';
import { coversStack } from '../../lib/stack-patterns.js';

/** The label that marks built images, so that engines can find them. */
export const BUILT_LABEL = 'swarm-ts.built';

const DOMAIN = 'swarm.internal';
/** A path component of an image name, as distribution/reference parses it, but without dots. */
const NAME_COMPONENT = '[a-z0-9]+(?:(?:__?|-+)[a-z0-9]+)*';
const BUILT_IMAGE_NAME = new RegExp(
  String.raw`^swarm\.internal/([^/]+)/${NAME_COMPONENT}(?:\.[0-9a-f]+)?:\w[\w.-]{0,127}$`,
);

/**
 * Converts a stack or service name to a path component. Image names allow no capitals, and not every sequence of "_"
 * and "-". Such names are escaped, and a hash after a dot keeps them distinct.
 */
function toNameComponent(name: string): string {
  if (new RegExp(`^${NAME_COMPONENT}$`).test(name)) return name;
  const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ['x'];
  return `${words.join('-')}.${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
}

/** Whether this component of an image name is an escaped name. */
export const isEscapedName = (part: string): boolean => /\.[0-9a-f]{16}$/.test(part);

/** Returns the image name without a tag. `service`: the service's key in the stack file. */
export const formatBuiltRepository = (stack: string, service: string): string =>
  `${DOMAIN}/${toNameComponent(stack)}/${toNameComponent(service)}`;

/** Returns the component of the name that stands for the stack, or undefined if the image is not a built image. */
export const parseBuiltImageStack = (image: string): string | undefined => BUILT_IMAGE_NAME.exec(image)?.[1];

/** Whether `image` is the full name of a built image of this stack, with a tag and without a digest. */
export const isBuiltImageOfStack = (stack: string, image: string): boolean =>
  parseBuiltImageStack(image) === toNameComponent(stack);

/**
 * Returns the stack of a built image, if it is among the stacks or patterns in `granted`, which a user may deploy. A
 * pattern matches only stack names that need no escaping.
 */
export const findGrantedImageStack = (granted: readonly string[], image: string): string | undefined =>
  [...granted, parseBuiltImageStack(image) ?? ''].find(
    (stack) => coversStack(granted, stack) && isBuiltImageOfStack(stack, image),
  );

/**
 * The number of a digest's hex digits in a tag. Among a million versions of a service, a collision has a chance below
 * 1e-12.
 */
const TAG_LENGTH = 20;

/** Returns the tag that names an image by its content: the start of its digest. */
export const toContentTag = (digest: string): string => digest.slice(0, TAG_LENGTH);
export const isContentTag = (tag: string): boolean => tag.length === TAG_LENGTH && /^[0-9a-f]+$/.test(tag);

/** Whether the image's name identifies its content. */
export const isNamedByContent = (image: string): boolean =>
  parseBuiltImageStack(image) !== undefined && isContentTag(image.split(':')[1] ?? '');

/** Returns the command with which a user uploads a missing image that nodes never pull from a registry. */
export const getImageUploadCommand = (image: string): string =>
  parseBuiltImageStack(image) === undefined ? 'swarm image push' : 'swarm stack deploy --build';

/**
 * Returns the tag of a multi-platform image. `variants`: the image names of the single platforms, separated by commas.
 */
export const computeMultiPlatformTag = (variants: string): string =>
  `multi-${toContentTag(createHash('sha256').update(variants).digest('hex'))}`;

/** The evidence with which an uploaded image's name is checked against its content. */
export interface ImageNameEvidence {
  /** Returns the digests of the image's content (engine/images/content-digest.ts). */
  digests: () => readonly string[];
  /**
   * For a multi-platform image, the image names of all its platforms, separated by commas. Otherwise null. A node gets
   * only one platform's image, so only the sender knows the others.
   */
  variants: string | null;
  /** An administrator or a manager may also send names that cannot be verified. */
  isTrusted: boolean;
}

/** Whether the name of a built image matches its content. Returns undefined if the tag is not derived from content. */
export function matchesImageName(
  image: string,
  { digests, variants }: Omit<ImageNameEvidence, 'isTrusted'>,
): boolean | undefined {
  const [repository, tag = ''] = image.split(':');
  const matchesAny = (names: string[]): boolean =>
    digests().some((digest) => names.includes(`${repository}:${toContentTag(digest)}`));
  if (isContentTag(tag)) return matchesAny([image]);
  return variants !== null && tag === computeMultiPlatformTag(variants) ? matchesAny(variants.split(',')) : undefined;
}

/** Throws IMAGE_NOT_AS_NAMED if a built image does not match its name. Other images always pass. */
export function checkBuiltName(image: string, evidence: ImageNameEvidence): void {
  if (parseBuiltImageStack(image) === undefined || (matchesImageName(image, evidence) ?? evidence.isTrusted)) return;
  throw swarmError('IMAGE_NOT_AS_NAMED', { image });
}
