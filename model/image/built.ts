/**
 * Names of the images that a deploy builds: swarm.internal/STACK/SERVICE:TAG. The domain "internal" is reserved for
 * private use, so no public registry can answer for such a name.
 */
import { createHash } from 'node:crypto';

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

/** Returns the name without its tag. `service`: its key in the stack file. */
export const builtRepository = (stack: string, service: string): string =>
  `${DOMAIN}/${partOf(stack)}/${partOf(service)}`;

/** Returns the part of the name that stands for the stack, or undefined for another image. */
export const builtStackOf = (image: string): string | undefined => BUILT.exec(image)?.[1];

/** Whether it is the whole name of an image of this stack, with a tag and without a digest. */
export const isBuiltFor = (stack: string, image: string): boolean => builtStackOf(image) === partOf(stack);
