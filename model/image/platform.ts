import type { Node, Platform } from '../../proto/types.js';

/** Maps the kernel's names of architectures (uname -m) to the names in images (GOARCH). */
const ARCHITECTURES: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64' };

/**
 * Whether the node can run an image that exists for these platforms. An empty list or an empty field matches any node.
 */
export function supportsAnyPlatform(platforms: readonly Platform[], { description }: Node): boolean {
  if (platforms.length === 0) return true;
  return description !== null && platforms.some((platform) => matchesPlatform(platform, description.platform));
}

function matchesPlatform(image: Platform, node: Platform): boolean {
  const matchesArchitecture = image.architecture === '' || toGoArch(image.architecture) === toGoArch(node.architecture);
  return matchesArchitecture && (image.os === '' || image.os === node.os);
}

const toGoArch = (name: string): string => ARCHITECTURES[name] ?? name;

/** Returns for example "linux/amd64". */
export const formatPlatform = ({ os, architecture }: Platform): string =>
  `${os || 'any'}/${toGoArch(architecture) || 'any'}`;
