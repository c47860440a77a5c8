/**
 * Secrets and configs ("payloads") cannot be changed, so a deploy with new content creates a new version of them. This
 * file has the names and labels of those versions: `shop_key`, then `shop_key.v2`, and so on.
 */
import { limits } from '../../lib/limits.js';

/** Labels of every version: the name of the first version, and the version's number. */
export const BASE_LABEL = 'swarm-ts.stack.object';
export const VERSION_LABEL = 'swarm-ts.stack.version';

/** Shortens the name of a later version if necessary, because managers limit its length. */
export function formatVersionName(base: string, version: number): string {
  if (version === 1) return base;
  const suffix = `.v${version}`;
  return base.slice(0, limits.payload_name_length_max - suffix.length) + suffix;
}

/** Whether `name` is the name of a version of `base`. */
export const isVersionName = (name: string, base: string): boolean =>
  name === base || name === formatVersionName(base, Number(/\.v(\d+)$/.exec(name)?.[1] ?? 1));
