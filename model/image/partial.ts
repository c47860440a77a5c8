/**
 * A partial image holds the lowest layers of an image on a node while the other layers are still being uploaded, since
 * engines can load only whole images. It is named like a built image, so that the leftover of a failed upload is
 * cleaned up like an old build.
 */

/**
 * No stack name maps to "partial.images" (built.ts), so a user who may only upload the images of certain stacks cannot
 * create such an image.
 */
const REPOSITORY = 'swarm.internal/partial.images/layers';

export const formatPartialImageName = (id: string): string => `${REPOSITORY}:${id}`;
export const isPartialImage = (name: string): boolean => name.startsWith(`${REPOSITORY}:`);

/** Copies only the platform from the image's configuration. Without the platform, containerd unpacks nothing. */
export function buildPartialImageConfig(config: string, layers: readonly string[]): string {
  const { os, architecture, variant } = JSON.parse(config) as Record<string, unknown>;
  return JSON.stringify({ os, architecture, variant, config: {}, rootfs: { type: 'layers', diff_ids: layers } });
}
