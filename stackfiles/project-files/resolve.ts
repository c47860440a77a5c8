/** Gathers what the cluster and this machine have, and gives each mounted path of the project its form. Changes nothing. */
import { posix } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { collect } from '../../lib/listing.js';
import { someOf } from '../../lib/some-of.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { PROJECT_FILES_LEVEL } from '../../model/features/table.js';
import { STACK_LABEL } from '../../model/labels.js';
import { nodeName } from '../../model/node/name.js';
import { withFolderVersions } from '../../model/project/mounts.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import { convert } from '../convert/convert.js';
import type { Project } from '../project.js';
import type { StackSpecs } from '../stack-specs.js';
import { withKeptFiles } from './checkouts.js';
import {
  asksNodes,
  copyContent,
  emptyCopyWarnings,
  fillCommand,
  volumeContent,
  type Content,
  type ContentInput,
} from './content.js';
import { checkCovering, coveringRoots, uncoveredWarnings } from './declared.js';
import {
  deployedMounts,
  hostCandidates,
  planLayout,
  type Deployed,
  type HostFacts,
  type Layout,
  type VolumeRoot,
} from './layout.js';
import { below, declaredFolders, innermost, mountedPaths, projectPath } from './paths.js';
import type { LocalFileset, ProjectReader } from './reader.js';
import { keyOfRoot, withProjectMounts, withVolumes } from './rewrite.js';

type Access = ClusterAccess<
  | 'getCluster'
  | 'listServices'
  | 'listVolumes'
  | 'listNodes'
  | 'findHostPaths'
  | 'findProjectVolumes'
  | 'previewFileset'
>;

export interface HostMount {
  path: string;
  /** Names of the nodes that have it. */
  nodes: readonly string[];
}

export interface ProjectFiles {
  /** Converts the project, or one that differs from it in its images. */
  convert(project: Project): StackSpecs;
  /** What this machine can send. */
  filesets: readonly LocalFileset[];
  /** The paths of the project that stay on the hosts, by their paths there. */
  onHosts: ReadonlyMap<string, HostMount>;
  warnings: readonly string[];
}

interface Input {
  stack: string;
  project: Project;
  reader: ProjectReader;
  /** This machine is no node. */
  isRemote: boolean;
}

/** Throws PROJECT_FOLDER_ON_HOST, and the errors of the reader. */
export async function resolveProjectFiles(access: Access, input: Input): Promise<ProjectFiles> {
  const { stack, project } = input;
  const asWritten = {
    convert: (each: Project) => convert(each, stack),
    filesets: [],
    onHosts: new Map(),
    warnings: [],
  };
  if (mountedPaths(project).length === 0) return asWritten;
  if ((await access.cluster.getCluster({}, access.call)).feature_level < PROJECT_FILES_LEVEL)
    return { ...asWritten, warnings: tooOldWarnings(input) };

  const deployed = await readDeployed(access, stack);
  const isHere = (source: string): boolean => !input.isRemote && input.reader.exists(projectPath(project, source));
  const hosts = { ...(await readHosts(access, [...hostCandidates(project, deployed).values()].flat())), isHere };
  const layout = planLayout(project, deployed, hosts);
  const inputOf = contentInputs(input, layout, deployed);
  const inputs = new Map(usedRoots(project, layout).map((root) => [root, inputOf(root.source, root)]));
  const asked = [...inputs].flatMap(([root, one]) => (asksNodes(one) ? root : []));
  const toFill = [...layout.leavingHosts, ...coveringRoots(layout, deployed)].map(({ root }) => root);
  const found = await findVolumes(access, stack, [...asked, ...toFill]);
  checkLeavingHosts(project, layout, hosts, found, inputs);
  checkCovering(project, layout, deployed, found);

  const [ofRoots, ofCopies] = [new Map<VolumeRoot, Content>(), new Map<string, Content>()];
  const completed = (one: ContentInput, isWritable: boolean, content: Content): Promise<Content> =>
    withKeptFiles(access, { ...one, stack, isWritable }, content);
  for (const [root, one] of inputs)
    ofRoots.set(root, await completed(one, true, volumeContent(one, root.volume, found.get(root.volume))));
  const copies = new Map(copiedPaths(project, layout).map((source) => [source, inputOf(source)]));
  for (const [source, one] of copies) ofCopies.set(source, await completed(one, false, copyContent(one)));
  const rewrite = (each: Project): Project => withVolumes(each, layout, (root) => ofRoots.get(root)?.file ?? '');
  const mountOf = (source: string, { digest, file, is_data }: Content): ProjectMount => ({
    ...{ path: projectPath(project, source), digest, file, is_data },
    ...{ target: '', volume: '', is_bound: false },
  });
  const services = Object.values(rewrite(project).services);
  const isShared = (root: VolumeRoot): boolean =>
    services.filter(({ volumes = [] }) => volumes.some(({ source }) => source === keyOfRoot(root))).length > 1;
  // The store may not know of data that an earlier cluster has left on a node.
  const isBound = (root: VolumeRoot): boolean =>
    isShared(root) || inputs.get(root)?.deployed?.is_bound === true || found.get(root.volume)?.has_data === true;
  const mounts = {
    copies: new Map([...ofCopies].map(([source, content]) => [source, mountOf(source, content)])),
    volumes: new Map(
      [...ofRoots].map(([root, content]) => {
        const { volume } = root;
        return [volume, { ...mountOf(root.source, content), volume, is_bound: !content.is_data && isBound(root) }];
      }),
    ),
  };
  const contents = [...ofRoots.values(), ...ofCopies.values()];
  return {
    convert: (each) => {
      const specs = convert(rewrite(each), stack);
      return { ...specs, services: specs.services.map((spec) => withProjectMounts(spec, mounts)) };
    },
    filesets: contents.flatMap(({ fileset }) => fileset ?? []),
    onHosts: new Map(
      [...layout.onHosts].map(([source, hostPath]) => [
        hostPath,
        { path: projectPath(project, source), nodes: holdersOf(hosts, hostPath) },
      ]),
    ),
    warnings: [
      ...hostWarnings(input, layout, hosts),
      ...uncoveredWarnings(project, layout),
      ...emptyCopyWarnings([...copies.values()]),
      ...contents.flatMap(({ warnings }) => warnings),
    ],
  };
}

async function readDeployed({ cluster, call }: Access, stack: string): Promise<Deployed> {
  const [listed, { volumes }, { wanted }] = await Promise.all([
    cluster.listServices({ filters: { label: { values: [`${STACK_LABEL}=${stack}`] } } }, call),
    cluster.listVolumes({}, call),
    cluster.findProjectVolumes({ stack, names: [] }, call),
  ]);
  // Services that a deploy has left out name older files.
  const specs = (await collect(listed.services))
    .map(({ service }) => service)
    .sort((a, b) => b.spec_version.index - a.spec_version.index)
    .map(({ spec }) => withFolderVersions(spec, wanted));
  return { stack, specs, records: new Set(volumes.map(({ name }) => name)) };
}

async function readHosts({ cluster, call }: Access, paths: string[]): Promise<Omit<HostFacts, 'isHere'>> {
  const unknown = { nodes: [], holders: new Map(), isInDoubt: true };
  if (paths.length === 0) return unknown;
  try {
    const [found, { nodes }] = await Promise.all([
      cluster.findHostPaths({ paths }, call),
      cluster.listNodes({ filters: {} }, call),
    ]);
    const holders = new Map(found.paths.map(({ path, node_ids }) => [path, node_ids]));
    return { nodes: await collect(nodes), holders, isInDoubt: found.unanswered_node_ids.length > 0 };
  } catch (error) {
    if (hasCode(error, 'ACCESS_REFUSED')) return unknown; // the role deploy cannot mount paths of hosts anyway
    throw error;
  }
}

async function findVolumes({ cluster, call }: Access, stack: string, roots: readonly VolumeRoot[]) {
  const names = [...new Set(roots.map(({ volume }) => volume))];
  const { volumes } = names.length > 0 ? await cluster.findProjectVolumes({ stack, names }, call) : { volumes: [] };
  return new Map<string, ProjectVolume>(volumes.map((volume) => [volume.name, volume]));
}

const sentPaths = (project: Project, { onHosts }: Layout): string[] =>
  mountedPaths(project).flatMap(({ source }) => (onHosts.has(source) ? [] : source));

const copiedPaths = (project: Project, layout: Layout): string[] =>
  sentPaths(project, layout).filter((source) => !innermost(layout.roots, source));

const usedRoots = (project: Project, layout: Layout): VolumeRoot[] =>
  layout.roots.filter((root) =>
    sentPaths(project, layout).some((source) => innermost(layout.roots, source) === root || below(source, root.source)),
  );

function contentInputs({ project, reader }: Input, { roots }: Layout, deployed: Deployed) {
  return (source: string, root?: VolumeRoot): ContentInput => {
    const path = projectPath(project, source);
    const without = roots.flatMap((inner) => below(source, inner.source) || []);
    const same = deployedMounts(deployed).filter((mount) => mount.path === path);
    return {
      path,
      listing: reader.list(path, { isWritable: root !== undefined, without }),
      deployed: same.find(({ volume }) => volume === (root?.volume ?? '')),
    };
  };
}

const holdersOf = ({ nodes, holders }: HostFacts, path: string): string[] =>
  nodes.filter(({ id }) => holders.get(path)?.includes(id)).map(nodeName);

/** The files of this machine must not take the place of that data. */
function checkLeavingHosts(
  project: Project,
  layout: Layout,
  hosts: HostFacts,
  found: ReadonlyMap<string, ProjectVolume>,
  inputs: ReadonlyMap<VolumeRoot, ContentInput>,
): void {
  for (const { root, source: mounted, hostPath } of layout.leavingHosts) {
    if (found.has(root.volume)) continue;
    const [node = 'NODE'] = holdersOf(hosts, hostPath);
    const source = posix.resolve(hostPath, posix.relative(mounted, root.source));
    const listing = inputs.get(root)?.listing;
    const command = fillCommand(source, typeof listing === 'object' ? listing.file : '', `${node}:${root.volume}`);
    throw swarmError('PROJECT_FOLDER_ON_HOST', {
      path: projectPath(project, root.source),
      volume: root.volume,
      source,
      node,
      command,
    });
  }
}

/** A user who deploys from another checkout would expect its edits to arrive. */
function hostWarnings({ project, isRemote }: Input, { onHosts }: Layout, hosts: HostFacts): string[] {
  return [...onHosts].flatMap(([source, hostPath]) => {
    if (hostPath === source && !isRemote) return [];
    const where = `${hostPath} on ${someOf(holdersOf(hosts, hostPath)) || 'the hosts'}`;
    return `${projectPath(project, source)} is not sent: tasks mount ${where}. To make it a part of the deploy, name it in "x-folder" of a volume`;
  });
}

function tooOldWarnings({ project, isRemote }: Input): string[] {
  const paths = mountedPaths(project).map(({ source }) => projectPath(project, source));
  if (!isRemote && declaredFolders(project).size === 0) return [];
  return [
    `${someOf(paths)} cannot be sent until all managers are upgraded ("swarm upgrade"). The nodes mount their own paths`,
  ];
}
