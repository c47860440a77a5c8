/**
 * Decides for which platforms a service is built, since the building machine may have another architecture than the
 * nodes. No I/O.
 */
import { buildFor, hostOf, nativePlatform, platformText, type Build } from '../../engine/images/answers.js';
import { matches, parseConstraint } from '../../model/service/constraint.js';
import type { Node } from '../../proto/types.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';

type Placed = Pick<ServiceBuild, 'constraints' | 'platforms'>;

export const meetsConstraints = ({ constraints }: Placed, node: Node): boolean =>
  matches(constraints.map(parseConstraint), node);

/**
 * Returns the platforms of the nodes that could run the service, sorted. Nodes that are down or drained are included,
 * because a changed set of platforms would change the image's name, and so restart its tasks.
 */
export function platformsFor(build: Placed, nodes: readonly Node[]): string[] {
  const described = nodes.filter(({ description }) => description !== null);
  const fitting = described.filter((node) => meetsConstraints(build, node));
  const hosts = (fitting.length > 0 ? fitting : described).map(({ description }) => hostOf(description));
  const { platforms: allowed = [] } = build;
  if (allowed.length === 0) return distinct(hosts.map((host) => platformText(nativePlatform(host))));
  const chosen = hosts.flatMap((host) => buildFor(allowed.map(asBuild), host) ?? []);
  return distinct(chosen.length > 0 ? chosen.map((choice) => platformText(choice.build.platform)) : allowed);
}

const distinct = (platforms: readonly string[]): string[] => [...new Set(platforms)].sort();

/** Describes an image build for `platform`, such as "linux/arm/v7". */
export function asBuild(platform: string): Build {
  const [os = '', architecture = '', variant = ''] = platform.split('/');
  return { platform: { os, architecture, variant }, isDefault: true, isPacked: false };
}
