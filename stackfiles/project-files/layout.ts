/** Decides which paths of a project stay paths of the hosts, and which become volumes. All others are copied. Pure. */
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

/** What the cluster has now. */
export interface Deployed {
  stack: string;
  /** The stack's services. */
  specs: readonly ServiceSpec[];
  /** Names of the volumes that have a record, in the store or on a node. */
  records: ReadonlySet<string>;
}

/** What the nodes have answered about `hostCandidates`. */
export interface HostFacts {
  nodes: readonly Node[];
  /** Ids of the nodes that have each path. */
  holders: ReadonlyMap<string, readonly string[]>;
  /** Whether a node that has not answered may have one. */
  isInDoubt: boolean;
  /** Whether this machine is a node, and has the path. Its swarmd may be unable to tell, as from inside a container. */
  isHere: (source: string) => boolean;
}

/** A file or folder that is a volume of its own. */
export interface VolumeRoot {
  /** Absolute, on this machine. */
  source: string;
  volume: string;
  /** Of the top-level volume whose `x-folder` names it. */
  key?: string | undefined;
}

export interface Layout {
  /** The path on the hosts, by the path on this machine. */
  onHosts: ReadonlyMap<string, string>;
  roots: readonly VolumeRoot[];
  /** The roots whose data tasks have so far written to a path of the hosts. `source`: that mount, at or within the root. */
  leavingHosts: readonly { root: VolumeRoot; source: string; hostPath: string }[];
}

export const deployedMounts = ({ specs }: Pick<Deployed, 'specs'>): ProjectMount[] =>
  specs.flatMap(({ task_template }) => task_template.container_spec.project_mounts);

/** Returns the paths on the hosts that each mount may mean, the likelier first. None if it is the project's already. */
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

export function nodesOpenTo(project: Project, service: string, nodes: readonly Node[]): Node[] {
  const constraints = project.services[service]?.deploy?.placement?.constraints ?? [];
  return nodes.filter((node) => matches(constraints.map(parseConstraint), node));
}

/** `converted`: paths that leave their hosts. */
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
 * A path that has been a volume stays that volume, whatever is mounted above or below it later, or its data would be
 * hidden. It only becomes a copy again if nothing has written to it, and nothing can.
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

/** Returns what the services mount there now, if that is this path of a checkout, perhaps of one in another place. */
function deployedSources(project: Project, { source, uses }: MountedPath, { stack, specs }: Deployed): string[] {
  const ending = projectPath(project, source).replace(/^(\.\.?(\/|$))+/, '');
  return uses.flatMap(({ service, target }) => {
    const { mounts = [] } =
      specs.find(({ name }) => name === `${stack}_${service}`)?.task_template.container_spec ?? {};
    const present = mounts.find((mount) => mount.type === 'bind' && mount.target === target)?.source;
    return present !== undefined && (ending === '' || present.endsWith(`/${ending}`)) ? present : [];
  });
}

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
    // Another checkout takes over only on the same hosts. One on another host has none of the data.
    const homes = mounted.uses.flatMap(openTo).filter(has(kept));
    return (homes.length > 0 ? homes.every(has(found)) : !isInDoubt) ? found : kept;
  }
  if (mounted.uses.some(({ isWritable }) => isWritable)) return found;
  // A service that only reads gets a copy, if its tasks could not go to the nodes that have the path.
  const isServed = (use: MountedPath['uses'][number]): boolean =>
    project.services[use.service]?.deploy?.mode?.startsWith('global')
      ? openTo(use).every(has(found))
      : openTo(use).some(has(found));
  return mounted.uses.every(isServed) ? found : undefined;
}
