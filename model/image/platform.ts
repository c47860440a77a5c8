import type { Node, Platform } from '../../proto/types.js';

/** Maps the kernel's names of architectures (uname -m) to the names in images (GOARCH). */
const ARCHITECTURES: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64' };

/**
 * Whether the node can run an image that exists for these platforms. An empty list or an empty field matches any node.
 */
export function suitsPlatforms(platforms: readonly Platform[], { description }: Node): boolean {
  if (platforms.length === 0) return true;
  return description !== null && platforms.some((platform) => isSame(platform, description.platform));
}

function isSame(image: Platform, node: Platform): boolean {
  const isArchitecture = image.architecture === '' || goArch(image.architecture) === goArch(node.architecture);
  return isArchitecture && (image.os === '' || image.os === node.os);
}

const goArch = (name: string): string => ARCHITECTURES[name] ?? name;

/** Returns for example "linux/amd64". */
export const formatPlatform = ({ os, architecture }: Platform): string =>
  `${os || 'any'}/${goArch(architecture) || 'any'}`;
