/**
 * Decides what each bind-mounted path of a project becomes: it stays a bind mount of a host path, or it becomes a
 * volume (a "root"). All other paths are uploaded as read-only copies. Pure.
 */
import { posix } from 'node:path';
import { projectVolumeName } from '../../model/project/volume-name.js';
import { matches, parseConstraint } from '../../model/service/constraint.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import type { Project } from '../project.js';
import {
  absolutePath,
  below,
  declaredFolders,
  innermost,
  mountedPaths,
  projectPath,
  type MountedPath,
} from './paths.js';

/** The stack as it is deployed now. */
export interface Deployed {
  stack: string;
  /** The stack's services. */
  specs: readonly ServiceSpec[];
  /** The names of the volumes that have been written to, according to the store or to a node. */
  records: ReadonlySet<string>;
}

/** What the nodes have reported about the paths from `listHostPathCandidates`. */
export interface HostFacts {
  nodes: readonly Node[];
  /** The ids of the nodes that have a path, by that path. */
  holders: ReadonlyMap<string, readonly string[]>;
  /** Whether some node has not responded, and so may have one of the paths. */
  isInDoubt: boolean;
  /**
   * Whether this machine is a node, and has the path. Its swarmd may be unable to see the path, such as from inside a
   * container.
   */
  isHere: (source: string) => boolean;
}

/** A file or folder of the project that is a volume of its own. */
export interface VolumeRoot {
  /** The absolute path on this machine. */
  source: string;
  volume: string;
  /** The key of the top-level volume whose `x-folder` names this path. */
  key?: string | undefined;
}

export interface Layout {
  /** The paths that stay bind mounts: the path on the hosts, by the path on this machine. */
  onHosts: ReadonlyMap<string, string>;
  roots: readonly VolumeRoot[];
  /**
   * The `x-folder` roots whose data tasks have so far written to a host path. `source`: the mounted path, at or within
   * the root.
   */
  leavingHosts: readonly { root: VolumeRoot; source: string; hostPath: string }[];
}

export const deployedMounts = ({ specs }: Pick<Deployed, 'specs'>): ProjectMount[] =>
  specs.flatMap(({ task_template }) => task_template.container_spec.project_mounts);

/**
 * Returns the host paths that each mounted path may stand for, the most likely first. The list is empty if the path is
 * already deployed as a volume or a copy.
 */
export function hostCandidates(project: Project, deployed: Deployed): Map<string, string[]> {
  const known = knownRoots(project, deployed);
  const sent = new Set(deployedMounts(deployed).map(({ path }) => absolutePath(project, path)));
  return new Map(
    mountedPaths(project).map((mounted) => {
      const { source } = mounted;
      const isSettled = sent.has(source) || innermost(known, source) !== undefined;
      return [source, isSettled ? [] : [...new Set([source, ...deployedSources(project, mounted, deployed)])]];
    }),
  );
}

export const isNewRoot = ({ volume }: VolumeRoot, deployed: Deployed): boolean =>
  !deployed.records.has(volume) && !deployedMounts(deployed).some((mount) => mount.volume === volume);

/** Returns the nodes that meet the service's placement constraints. */
export function nodesOpenTo(project: Project, service: string, nodes: readonly Node[]): Node[] {
  const constraints = project.services[service]?.deploy?.placement?.constraints ?? [];
  return nodes.filter((node) => matches(constraints.map(parseConstraint), node));
}

/** `converted`: the paths that stop being bind mounts of host paths (`--convert-folders`). */
export function planLayout(
  project: Project,
  deployed: Deployed,
  hosts: HostFacts,
  converted: ReadonlySet<string> = new Set(),
): Layout {
  const candidates = hostCandidates(project, deployed);
  const known = knownRoots(project, deployed);
  const declared = [...declaredFolders(project)].map(([source, key]): VolumeRoot => {
    const kept = known.find((root) => root.source === source)?.volume;
    return { source, key, volume: project.volumes[key]?.name ?? kept ?? derivedName(project, deployed, source) };
  });
  const roots = [...declared, ...known.filter(({ source }) => !declared.some((root) => root.source === source))];
  const onHosts = new Map<string, string>();
  const leavingHosts: Layout['leavingHosts'][number][] = [];
  for (const mounted of mountedPaths(project)) {
    const { source, uses } = mounted;
    const isWritable = uses.some((use) => use.isWritable);
    const root = innermost(roots, source);
    const hostPath = hostPathOf(project, mounted, candidates.get(source) ?? [], deployed, hosts);
    const parent = innermost(
      [...onHosts].map(([source, path]) => ({ source, path })),
      source,
    );
    if (root?.key !== undefined) {
      if (hostPath !== undefined && isWritable) leavingHosts.push({ root, source, hostPath });
    } else if (hostPath !== undefined && !converted.has(source)) onHosts.set(source, hostPath);
    else if (root) continue;
    else if (parent && candidates.get(source)?.length)
      onHosts.set(source, posix.join(parent.path, below(parent.source, source) ?? ''));
    else if (isWritable) roots.push({ source, volume: derivedName(project, deployed, source) });
  }
  return { onHosts, roots, leavingHosts };
}

const derivedName = (project: Project, { stack }: Deployed, source: string): string =>
  projectVolumeName(stack, projectPath(project, source));

/**
 * Returns the paths that are volumes already. Such a path stays that volume, whatever is mounted above or below it
 * later, or its data would be hidden. It becomes a copy again only if nothing has written to it, and no mount of it is
 * writable.
 */
function knownRoots(project: Project, deployed: Deployed): VolumeRoot[] {
  const mounted = mountedPaths(project);
  const ofServices = deployedMounts(deployed).flatMap(({ path, volume }) =>
    volume === '' ? [] : { source: absolutePath(project, path), volume },
  );
  const ofRecords = mounted
    .flatMap(({ source }) => ancestorsOf(source))
    .map((source) => ({ source, volume: derivedName(project, deployed, source) }));
  const isWritable = (root: VolumeRoot): boolean =>
    mounted.some(({ source, uses }) => below(root.source, source) !== undefined && uses.some((use) => use.isWritable));
  const roots = [
    ...ofRecords.filter(({ volume }) => deployed.records.has(volume)),
    ...ofServices.filter((root) => deployed.records.has(root.volume) || isWritable(root)),
  ];
  return [...new Map(roots.map((root) => [root.source, root])).values()];
}

const ancestorsOf = (path: string): string[] => (path === '/' ? [] : [path, ...ancestorsOf(posix.dirname(path))]);

/**
 * Returns the host paths that the services now bind-mount at the same targets, if they look like this path in some
 * checkout of the project.
 */
function deployedSources(project: Project, { source, uses }: MountedPath, { stack, specs }: Deployed): string[] {
  const ending = projectPath(project, source).replace(/^(\.\.?(\/|$))+/, '');
  return uses.flatMap(({ service, target }) => {
    const { mounts = [] } =
      specs.find(({ name }) => name === `${stack}_${service}`)?.task_template.container_spec ?? {};
    const present = mounts.find((mount) => mount.type === 'bind' && mount.target === target)?.source;
    return present !== undefined && (ending === '' || present.endsWith(`/${ending}`)) ? present : [];
  });
}

/** Returns the host path to bind-mount for a path of the project, or undefined if it becomes a volume or a copy. */
function hostPathOf(
  project: Project,
  mounted: MountedPath,
  candidates: readonly string[],
  deployed: Deployed,
  { nodes, holders, isInDoubt, isHere }: HostFacts,
): string | undefined {
  const present = deployedSources(project, mounted, deployed);
  const found = candidates.find((path) => holders.get(path)?.length);
  if (found === undefined) {
    if (!isInDoubt || candidates.length === 0) return undefined;
    return present[0] ?? (isHere(mounted.source) ? mounted.source : undefined);
  }
  const openTo = ({ service }: MountedPath['uses'][number]): Node[] => nodesOpenTo(project, service, nodes);
  const has =
    (path: string) =>
    ({ id }: Node): boolean =>
      holders.get(path)?.includes(id) ?? false;
  const [kept] = present;
  if (kept !== undefined) {
    // Another checkout replaces the deployed path only if it is on the same hosts. A checkout on another host has none
    // of the data.
    const homes = mounted.uses.flatMap(openTo).filter(has(kept));
    return (homes.length > 0 ? homes.every(has(found)) : !isInDoubt) ? found : kept;
  }
  if (mounted.uses.some(({ isWritable }) => isWritable)) return found;
  // A read-only path is copied instead, if a service's tasks could not run on the nodes that have the path.
  const isServed = (use: MountedPath['uses'][number]): boolean =>
    project.services[use.service]?.deploy?.mode?.startsWith('global')
      ? openTo(use).every(has(found))
      : openTo(use).some(has(found));
  return mounted.uses.every(isServed) ? found : undefined;
}
