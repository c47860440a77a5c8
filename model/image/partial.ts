/**
 * Names and configures partial images. While an image is still being uploaded, its lowest layers can already be loaded
 * into a node's engine. Engines load only whole images, so these layers are wrapped in a temporary "partial" image. It
 * is named like the images that a deploy builds, so that the leftover of a failed upload is cleaned up like an old
 * build.
 */

/**
 * The images that a deploy builds are named "swarm.internal/STACK/...", and no stack's name maps to "partial.images"
 * (built.ts). So a user who may only upload the images of certain stacks cannot create a partial image.
 */
const REPOSITORY = 'swarm.internal/partial.images/layers';

export const formatPartialImageName = (id: string): string => `${REPOSITORY}:${id}`;
export const isPartialImage = (name: string): boolean => name.startsWith(`${REPOSITORY}:`);

/** Copies only the platform from the image's configuration. Without the platform, containerd unpacks nothing. */
export function buildPartialImageConfig(config: string, layers: readonly string[]): string {
  const { os, architecture, variant } = JSON.parse(config) as Record<string, unknown>;
  return JSON.stringify({ os, architecture, variant, config: {}, rootfs: { type: 'layers', diff_ids: layers } });
}
