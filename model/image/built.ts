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
const PLAIN = '[a-z0-9]+(?:(?:__?|-+)[a-z0-9]+)*';
const BUILT = new RegExp(String.raw`^swarm\.internal/([^/]+)/${PLAIN}(?:\.[0-9a-f]+)?:\w[\w.-]{0,127}$`);

/**
 * Converts a stack or service name to a path component. Image names allow no capitals, and not every sequence of "_"
 * and "-". Such names are escaped, and a hash after a dot keeps them distinct.
 */
function partOf(name: string): string {
  if (new RegExp(`^${PLAIN}$`).test(name)) return name;
  const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ['x'];
  return `${words.join('-')}.${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
}

/** Whether this component of an image name is an escaped name. */
export const isEscapedName = (part: string): boolean => /\.[0-9a-f]{16}$/.test(part);

/** Returns the image name without a tag. `service`: the service's key in the stack file. */
export const builtRepository = (stack: string, service: string): string =>
  `${DOMAIN}/${partOf(stack)}/${partOf(service)}`;

/** Returns the component of the name that stands for the stack, or undefined if the image is not a built image. */
export const builtStackOf = (image: string): string | undefined => BUILT.exec(image)?.[1];

/** Whether `image` is the full name of a built image of this stack, with a tag and without a digest. */
export const isBuiltFor = (stack: string, image: string): boolean => builtStackOf(image) === partOf(stack);

/**
 * Returns the stack of a built image, if it is among the stacks or patterns in `granted`. A pattern matches only stack
 * names that need no escaping.
 */
export const grantedStackOf = (granted: readonly string[], image: string): string | undefined =>
  [...granted, builtStackOf(image) ?? ''].find((stack) => coversStack(granted, stack) && isBuiltFor(stack, image));

/**
 * The number of a digest's hex digits in a tag. Among a million versions of a service, a collision has a chance below
 * 1e-12.
 */
const TAG_LENGTH = 20;

export const contentTag = (digest: string): string => digest.slice(0, TAG_LENGTH);
export const isContentTag = (tag: string): boolean => tag.length === TAG_LENGTH && /^[0-9a-f]+$/.test(tag);

/** Whether the image's name identifies its content. */
export const isNamedByContent = (image: string): boolean =>
  builtStackOf(image) !== undefined && isContentTag(image.split(':')[1] ?? '');

/** Returns the command that supplies a missing image which is never pulled. */
export const commandToSupply = (image: string): string =>
  builtStackOf(image) === undefined ? 'swarm image push' : 'swarm stack deploy --build';

/**
 * Returns the tag of a multi-platform image. `variants`: the image names of the single platforms, separated by commas.
 */
export const multiTag = (variants: string): string =>
  `multi-${contentTag(createHash('sha256').update(variants).digest('hex'))}`;

/** The evidence with which an uploaded image's name is checked against its content. */
export interface Claim {
  /** Returns the digests of the image's content (engine/images/content-digest.ts). */
  digests: () => readonly string[];
  /** As for `computeMultiPlatformTag`. A node gets only one variant, so only the sender knows the others. */
  variants: string | null;
  /** An administrator or a manager may also send names that cannot be verified. */
  isTrusted: boolean;
}

/** Whether the name of a built image matches its content. Returns undefined if the tag is not derived from content. */
export function isAsNamed(image: string, { digests, variants }: Omit<Claim, 'isTrusted'>): boolean | undefined {
  const [repository, tag = ''] = image.split(':');
  const isOneOf = (names: string[]): boolean =>
    digests().some((one) => names.includes(`${repository}:${contentTag(one)}`));
  if (isContentTag(tag)) return isOneOf([image]);
  return variants !== null && tag === multiTag(variants) ? isOneOf(variants.split(',')) : undefined;
}

/** Throws IMAGE_NOT_AS_NAMED if a built image does not match its name. Other images always pass. */
export function checkBuiltName(image: string, claim: Claim): void {
  if (builtStackOf(image) === undefined || (isAsNamed(image, claim) ?? claim.isTrusted)) return;
  throw swarmError('IMAGE_NOT_AS_NAMED', { image });
}
