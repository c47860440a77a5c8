/**
 * Decides for which platforms a service is built, since the building machine may have another architecture than the
 * nodes. No I/O.
 */
import {
  choosePlatformImage,
  getHostPlatform,
  getNativePlatform,
  formatPlatform,
  type PlatformImage,
} from '../../engine/images/platforms.js';
import { matchesConstraints, parseConstraint } from '../../model/service/constraint.js';
import type { Node } from '../../proto/types.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';

type BuildPlacement = Pick<ServiceBuild, 'constraints' | 'platforms'>;

export const meetsConstraints = ({ constraints }: BuildPlacement, node: Node): boolean =>
  matchesConstraints(constraints.map(parseConstraint), node);

/**
 * Returns the platforms of the nodes that could run the service, sorted. If the build declares `platforms`, returns
 * those of them that suit these nodes best, or all of them if none suits. Nodes that are down or drained are included,
 * because a changed set of platforms would change the image's name, and so restart its tasks.
 */
export function selectPlatforms(build: BuildPlacement, nodes: readonly Node[]): string[] {
  const nodesWithPlatform = nodes.filter(({ description }) => description !== null);
  const eligible = nodesWithPlatform.filter((node) => meetsConstraints(build, node));
  const hostPlatforms = (eligible.length > 0 ? eligible : nodesWithPlatform).map(({ description }) =>
    getHostPlatform(description),
  );
  const { platforms: declaredPlatforms = [] } = build;
  if (declaredPlatforms.length === 0)
    return sortUnique(hostPlatforms.map((host) => formatPlatform(getNativePlatform(host))));
  const chosen = hostPlatforms.flatMap(
    (host) => choosePlatformImage(declaredPlatforms.map(parsePlatformBuild), host) ?? [],
  );
  return sortUnique(
    chosen.length > 0 ? chosen.map((choice) => formatPlatform(choice.build.platform)) : declaredPlatforms,
  );
}

const sortUnique = (platforms: readonly string[]): string[] => [...new Set(platforms)].sort();

/**
 * Parses a platform such as "linux/arm/v7", and describes a freshly built image for it: one that has only this platform
 * (`isDefault`), and whose layers are unpacked.
 */
export function parsePlatformBuild(platform: string): PlatformImage {
  const [os = '', architecture = '', variant = ''] = platform.split('/');
  return { platform: { os, architecture, variant }, isDefault: true, isPacked: false };
}
