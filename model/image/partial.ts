/**
 * A partial image holds the lowest layers of an image on a node while the others are uploaded, since engines load only
 * images. It is named like a build, so that one of a broken upload is removed like an old build.
 */

/** No stack has this part in its names (built.ts), so the role `deploy` cannot set one. */
const REPOSITORY = 'swarm.internal/partial.images/layers';

export const partialName = (id: string): string => `${REPOSITORY}:${id}`;
export const isPartial = (name: string): boolean => name.startsWith(`${REPOSITORY}:`);

/** Takes only the platform from the image's configuration. containerd unpacks nothing without it. */
export function partialConfig(config: string, layers: readonly string[]): string {
  const { os, architecture, variant } = JSON.parse(config) as Record<string, unknown>;
  return JSON.stringify({ os, architecture, variant, config: {}, rootfs: { type: 'layers', diff_ids: layers } });
}
