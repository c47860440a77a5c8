/**
 * Stack files may bind-mount paths relative to their own directory (the "project"), although the nodes may not have
 * those paths. This file decides what each such path becomes:
 * - it stays a bind mount of a host path, or
 * - it becomes a volume (a `VolumeRoot`), or
 * - it is uploaded, and tasks get a read-only "copy".
 *
 * A top-level volume with the key `x-folder: PATH` makes that path become this volume. "This machine" is where the
 * deploy command runs. Pure.
 */
import { posix } from 'node:path';
import { formatProjectVolumeName } from '../../model/project/volume-name.js';
import { matchesConstraints, parseConstraint } from '../../model/service/constraint.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import type { Project } from '../project.js';
import {
  resolveProjectPath,
  getSubpath,
  getDeclaredFolders,
  findInnermost,
  listMountedPaths,
  toProjectPath,
  type MountedPath,
} from './paths.js';

/** The stack as it is deployed now. */
export interface DeployedStack {
  stack: string;
  /** The stack's services. */
  specs: readonly ServiceSpec[];
  /** The names of the volumes that tasks have written to, according to the managers or to a node. */
  records: ReadonlySet<string>;
}

/** What the nodes have reported about the paths from `listHostPathCandidates`. */
export interface HostPathInfo {
  nodes: readonly Node[];
  /** The ids of the nodes that have a path, by that path. */
  holders: ReadonlyMap<string, readonly string[]>;
  /** Whether some node has not responded, and so may have one of the paths. */
  isInDoubt: boolean;
  /**
   * Whether this machine is a node, and has the path. That is asked separately because this machine's swarmd may be
   * unable to see the path, for example if it runs in a container.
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

export interface MountLayout {
  /** The paths that stay bind mounts: the path on the hosts, by the path on this machine. */
  onHosts: ReadonlyMap<string, string>;
  roots: readonly VolumeRoot[];
  /**
   * The paths that `x-folder` turns into volumes, although tasks have so far written their data to a host path.
   * `source` is the mounted path, at or within the root.
   */
  leavingHosts: readonly { root: VolumeRoot; source: string; hostPath: string }[];
}

/** Returns the project paths that running services have as volumes or copies. A copy has an empty `volume`. */
export const listDeployedMounts = ({ specs }: Pick<DeployedStack, 'specs'>): ProjectMount[] =>
  specs.flatMap(({ task_template }) => task_template.container_spec.project_mounts);

/**
 * Returns the host paths that each mounted path may stand for, the most likely first. The list is empty if the path is
 * already deployed as a volume or a copy.
 */
export function listHostPathCandidates(project: Project, deployed: DeployedStack): Map<string, string[]> {
  const existingVolumeRoots = listExistingVolumeRoots(project, deployed);
  const uploaded = new Set(listDeployedMounts(deployed).map(({ path }) => resolveProjectPath(project, path)));
  return new Map(
    listMountedPaths(project).map((mounted) => {
      const { source } = mounted;
      const isDecided = uploaded.has(source) || findInnermost(existingVolumeRoots, source) !== undefined;
      return [source, isDecided ? [] : [...new Set([source, ...listDeployedSources(project, mounted, deployed)])]];
    }),
  );
}

export const isNewVolumeRoot = ({ volume }: VolumeRoot, deployed: DeployedStack): boolean =>
  !deployed.records.has(volume) && !listDeployedMounts(deployed).some((mount) => mount.volume === volume);

/** Returns the nodes that meet the service's placement constraints. */
export function listEligibleNodes(project: Project, service: string, nodes: readonly Node[]): Node[] {
  const constraints = project.services[service]?.deploy?.placement?.constraints ?? [];
  return nodes.filter((node) => matchesConstraints(constraints.map(parseConstraint), node));
}

/** `converted`: the paths that stop being bind mounts of host paths (`--convert-folders`). */
export function planMountLayout(
  project: Project,
  deployed: DeployedStack,
  hosts: HostPathInfo,
  converted: ReadonlySet<string> = new Set(),
): MountLayout {
  const candidates = listHostPathCandidates(project, deployed);
  const existingVolumeRoots = listExistingVolumeRoots(project, deployed);
  const declared = [...getDeclaredFolders(project)].map(([source, key]): VolumeRoot => {
    const existingName = existingVolumeRoots.find((root) => root.source === source)?.volume;
    return {
      source,
      key,
      volume: project.volumes[key]?.name ?? existingName ?? deriveVolumeName(project, deployed, source),
    };
  });
  const roots = [
    ...declared,
    ...existingVolumeRoots.filter(({ source }) => !declared.some((root) => root.source === source)),
  ];
  const onHosts = new Map<string, string>();
  const leavingHosts: MountLayout['leavingHosts'][number][] = [];
  for (const mounted of listMountedPaths(project)) {
    const { source, uses } = mounted;
    const isWritable = uses.some((use) => use.isWritable);
    const root = findInnermost(roots, source);
    const hostPath = chooseHostPath(project, mounted, candidates.get(source) ?? [], deployed, hosts);
    const parent = findInnermost(
      [...onHosts].map(([source, path]) => ({ source, path })),
      source,
    );
    if (root?.key !== undefined) {
      if (hostPath !== undefined && isWritable) leavingHosts.push({ root, source, hostPath });
    } else if (hostPath !== undefined && !converted.has(source)) onHosts.set(source, hostPath);
    else if (root) continue;
    else if (parent && candidates.get(source)?.length)
      onHosts.set(source, posix.join(parent.path, getSubpath(parent.source, source) ?? ''));
    else if (isWritable) roots.push({ source, volume: deriveVolumeName(project, deployed, source) });
  }
  return { onHosts, roots, leavingHosts };
}

const deriveVolumeName = (project: Project, { stack }: DeployedStack, source: string): string =>
  formatProjectVolumeName(stack, toProjectPath(project, source));

/**
 * Returns the paths that are volumes already. Such a path stays that volume, whatever is mounted above or below it
 * later, or its data would be hidden. It becomes a copy again only if nothing has written to it, and no mount of it is
 * writable.
 */
function listExistingVolumeRoots(project: Project, deployed: DeployedStack): VolumeRoot[] {
  const mounted = listMountedPaths(project);
  const deployedRoots = listDeployedMounts(deployed).flatMap(({ path, volume }) =>
    volume === '' ? [] : { source: resolveProjectPath(project, path), volume },
  );
  const derivedRoots = mounted
    .flatMap(({ source }) => listPathAndAncestors(source))
    .map((source) => ({ source, volume: deriveVolumeName(project, deployed, source) }));
  const isWritable = (root: VolumeRoot): boolean =>
    mounted.some(
      ({ source, uses }) => getSubpath(root.source, source) !== undefined && uses.some((use) => use.isWritable),
    );
  const roots = [
    ...derivedRoots.filter(({ volume }) => deployed.records.has(volume)),
    ...deployedRoots.filter((root) => deployed.records.has(root.volume) || isWritable(root)),
  ];
  return [...new Map(roots.map((root) => [root.source, root])).values()];
}

const listPathAndAncestors = (path: string): string[] =>
  path === '/' ? [] : [path, ...listPathAndAncestors(posix.dirname(path))];

/**
 * Returns the host paths that the services now bind-mount at the same targets, if they look like this path in some
 * checkout of the project.
 */
function listDeployedSources(
  project: Project,
  { source, uses }: MountedPath,
  { stack, specs }: DeployedStack,
): string[] {
  const suffix = toProjectPath(project, source).replace(/^(\.\.?(\/|$))+/, '');
  return uses.flatMap(({ service, target }) => {
    const { mounts = [] } =
      specs.find(({ name }) => name === `${stack}_${service}`)?.task_template.container_spec ?? {};
    const currentSource = mounts.find((mount) => mount.type === 'bind' && mount.target === target)?.source;
    return currentSource !== undefined && (suffix === '' || currentSource.endsWith(`/${suffix}`)) ? currentSource : [];
  });
}

/** Returns the host path to bind-mount for a path of the project, or undefined if it becomes a volume or a copy. */
function chooseHostPath(
  project: Project,
  mounted: MountedPath,
  candidates: readonly string[],
  deployed: DeployedStack,
  { nodes, holders, isInDoubt, isHere }: HostPathInfo,
): string | undefined {
  const currentSources = listDeployedSources(project, mounted, deployed);
  const existingPath = candidates.find((path) => holders.get(path)?.length);
  if (existingPath === undefined) {
    if (!isInDoubt || candidates.length === 0) return undefined;
    return currentSources[0] ?? (isHere(mounted.source) ? mounted.source : undefined);
  }
  const listNodes = ({ service }: MountedPath['uses'][number]): Node[] => listEligibleNodes(project, service, nodes);
  const hasPath =
    (path: string) =>
    ({ id }: Node): boolean =>
      holders.get(path)?.includes(id) ?? false;
  const [deployedPath] = currentSources;
  if (deployedPath !== undefined) {
    // The deploy may come from another checkout of the project. Its path replaces the deployed one only if it exists on
    // the same hosts, since a checkout on another host has none of the data.
    const dataNodes = mounted.uses.flatMap(listNodes).filter(hasPath(deployedPath));
    return (dataNodes.length > 0 ? dataNodes.every(hasPath(existingPath)) : !isInDoubt) ? existingPath : deployedPath;
  }
  if (mounted.uses.some(({ isWritable }) => isWritable)) return existingPath;
  // A read-only path is copied instead, if a service's tasks could not run on the nodes that have the path.
  const canReachPath = (use: MountedPath['uses'][number]): boolean =>
    project.services[use.service]?.deploy?.mode?.startsWith('global')
      ? listNodes(use).every(hasPath(existingPath))
      : listNodes(use).some(hasPath(existingPath));
  return mounted.uses.every(canReachPath) ? existingPath : undefined;
}
