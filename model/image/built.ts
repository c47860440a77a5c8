/**
 * Names of the images that a deploy builds: swarm.internal/STACK/SERVICE:TAG. The domain "internal" is reserved for
 * private use, so no public registry can answer for such a name.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../lib/errors.js';
import { coversStack } from '../../lib/stack-patterns.js';

/** Marks these images, so that engines can find them. */
export const BUILT_LABEL = 'swarm-ts.built';

const DOMAIN = 'swarm.internal';
/** A part of an image's name, as distribution/reference parses it, but without dots. */
const PLAIN = '[a-z0-9]+(?:(?:__?|-+)[a-z0-9]+)*';
const BUILT = new RegExp(String.raw`^swarm\.internal/([^/]+)/${PLAIN}(?:\.[0-9a-f]+)?:\w[\w.-]{0,127}$`);

/** Images allow no capitals, and not every series of "_" and "-". A hash after a dot keeps such names apart. */
function partOf(name: string): string {
  if (new RegExp(`^${PLAIN}$`).test(name)) return name;
  const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ['x'];
  return `${words.join('-')}.${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
}

/** Whether this part of an image's name stands for a name that images do not allow. */
export const isEscapedName = (part: string): boolean => /\.[0-9a-f]{16}$/.test(part);

/** Returns the name without its tag. `service`: its key in the stack file. */
export const builtRepository = (stack: string, service: string): string =>
  `${DOMAIN}/${partOf(stack)}/${partOf(service)}`;

/** Returns the part of the name that stands for the stack, or undefined for another image. */
export const builtStackOf = (image: string): string | undefined => BUILT.exec(image)?.[1];

/** Whether it is the whole name of an image of this stack, with a tag and without a digest. */
export const isBuiltFor = (stack: string, image: string): boolean => builtStackOf(image) === partOf(stack);

/** Returns the stack of a built image, if a grant has it. A pattern matches only names that images allow unchanged. */
export const grantedStackOf = (granted: readonly string[], image: string): string | undefined =>
  [...granted, builtStackOf(image) ?? ''].find((stack) => coversStack(granted, stack) && isBuiltFor(stack, image));

/** Hex digits of a digest in a tag. Among a million versions of a service, two share them with a chance below 1e-12. */
const TAG_LENGTH = 20;

export const contentTag = (digest: string): string => digest.slice(0, TAG_LENGTH);
export const isContentTag = (tag: string): boolean => tag.length === TAG_LENGTH && /^[0-9a-f]+$/.test(tag);

/** Whether the name alone tells the image from any other. */
export const isNamedByContent = (image: string): boolean =>
  builtStackOf(image) !== undefined && isContentTag(image.split(':')[1] ?? '');

/** The command that brings back an image which is never pulled. */
export const commandToSupply = (image: string): string =>
  builtStackOf(image) === undefined ? 'swarm image push' : 'swarm stack deploy --build';

/** The tag of an image for several platforms. `variants`: the name that each has by itself, separated by commas. */
export const multiTag = (variants: string): string =>
  `multi-${contentTag(createHash('sha256').update(variants).digest('hex'))}`;

export interface Claim {
  /** Returns those of the image's content (engine/images/content-digest.ts). */
  digests: () => readonly string[];
  /** As for `multiTag`. A node gets only one variant, so only the sender knows the others. */
  variants: string | null;
  /** An administrator or a manager may send names that prove nothing. */
  isTrusted: boolean;
}

/** Whether the name of a built image stands for this content. Undefined: the name does not tell. */
export function isAsNamed(image: string, { digests, variants }: Omit<Claim, 'isTrusted'>): boolean | undefined {
  const [repository, tag = ''] = image.split(':');
  const isOneOf = (names: string[]): boolean =>
    digests().some((one) => names.includes(`${repository}:${contentTag(one)}`));
  if (isContentTag(tag)) return isOneOf([image]);
  return variants !== null && tag === multiTag(variants) ? isOneOf(variants.split(',')) : undefined;
}

/** Passes the names of other images. Throws IMAGE_NOT_AS_NAMED. */
export function checkBuiltName(image: string, claim: Claim): void {
  if (builtStackOf(image) === undefined || (isAsNamed(image, claim) ?? claim.isTrusted)) return;
  throw swarmError('IMAGE_NOT_AS_NAMED', { image });
}
