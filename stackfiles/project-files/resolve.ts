/**
 * Resolves the bind mounts of project paths for a deploy, from the state of the cluster and the local files. Each path
 * stays a bind mount on the hosts, becomes a volume (a "root"), or is uploaded as a read-only copy. Changes nothing.
 */
import { posix } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { collect } from '../../lib/listing.js';
import { someOf } from '../../lib/some-of.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { CONVERSION_LEVEL, PROJECT_FILES_LEVEL } from '../../model/features/table.js';
import { STACK_LABEL } from '../../model/labels.js';
import { nodeName } from '../../model/node/name.js';
import { withFolderVersions } from '../../model/project/mounts.js';
import type { ConvertedFolder } from '../../proto/gen/swarm/v1/ConvertedFolder.js';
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
  volumeContent,
  type Content,
  type ContentInput,
} from './content.js';
import { conversionWarnings, convertedContent, planConversion, type Conversion } from './conversion.js';
import { checkCovering, coveringRoots, uncoveredWarnings } from './declared.js';
import { withCreatedHomeFolders } from './home-folders.js';
import {
  deployedMounts,
  hostCandidates,
  isNewRoot,
  planLayout,
  type Deployed,
  type HostFacts,
  type Layout,
  type VolumeRoot,
} from './layout.js';
import { absolutePath, below, declaredFolders, innermost, mountedPaths, projectPath } from './paths.js';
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
  | 'measureHostFolder'
  | 'listStackRevisions'
>;

export interface HostMount {
  path: string;
  /** The names of the nodes that have the path. */
  nodes: readonly string[];
}

export interface ProjectFiles {
  /**
   * Converts the project to specifications with the resolved mounts. The project may differ from the resolved one in
   * its images.
   */
  convert(project: Project): StackSpecs;
  /** The files and folders that this machine can upload. */
  filesets: readonly LocalFileset[];
  /** The project paths that stay bind mounts, by their paths on the hosts. */
  onHosts: ReadonlyMap<string, HostMount>;
  /** The host folders that nodes copy into volumes before the first service changes. */
  converted: readonly ConvertedFolder[];
  warnings: readonly string[];
}

interface Input {
  stack: string;
  project: Project;
  reader: ProjectReader;
  /** This machine is not a node. */
  isRemote: boolean;
  /** Turns paths that would stay bind mounts into volumes and copies. */
  convertFolders?: boolean | undefined;
  /** Project paths whose volumes get the project's files, although they hold data. */
  editable?: readonly string[] | undefined;
}

/** Throws PROJECT_FOLDER_ON_HOST, and the errors of the reader and of a conversion. */
export async function resolveProjectFiles(access: Access, input: Input): Promise<ProjectFiles> {
  const files = await resolveOwnPaths(access, input);
  const paths = [...input.project.source.homePaths].filter((path) => !path.includes('{{'));
  if (paths.length === 0) return files;
  if ((await access.cluster.getCluster({}, access.call)).feature_level < PROJECT_FILES_LEVEL) return files;
  const [deployed, hosts] = await Promise.all([readDeployed(access, input.stack), readHosts(access, paths)]);
  return { ...files, convert: (project) => files.convert(withCreatedHomeFolders(project, deployed, hosts)) };
}

async function resolveOwnPaths(access: Access, input: Input): Promise<ProjectFiles> {
  const { stack, project } = input;
  const asWritten = {
    convert: (each: Project) => convert(each, stack),
    filesets: [],
    onHosts: new Map(),
    converted: [],
    warnings: [],
  };
  if (mountedPaths(project).length === 0) return asWritten;
  const { feature_level: level } = await access.cluster.getCluster({}, access.call);
  if (input.convertFolders && level < CONVERSION_LEVEL)
    throw swarmError('FOLDER_NOT_CONVERTIBLE', {
      path: 'a folder',
      why: 'first upgrade all managers ("swarm upgrade")',
    });
  if (level < PROJECT_FILES_LEVEL) return { ...asWritten, warnings: tooOldWarnings(input) };

  const deployed = await readDeployed(access, stack);
  const isHere = (source: string): boolean => !input.isRemote && input.reader.exists(projectPath(project, source));
  const hosts = { ...(await readHosts(access, [...hostCandidates(project, deployed).values()].flat())), isHere };
  const present = planLayout(project, deployed, hosts);
  const measure = (path: string) => access.cluster.measureHostFolder({ path }, access.call);
  const conversion: Conversion = input.convertFolders
    ? await planConversion(present, { ...input, deployed, hosts, measure })
    : { layout: present, origins: new Map(), warnings: [] };
  const { layout, origins } = conversion;
  const inputOf = contentInputs(input, conversion, deployed);
  const inputs = new Map(usedRoots(project, layout).map((root) => [root, inputOf(root.source, root)]));
  const asked = [...inputs].flatMap(([root, one]) => (asksNodes(one) || origins.has(root.volume) ? root : []));
  const toFill = [...layout.leavingHosts, ...coveringRoots(layout, deployed)].map(({ root }) => root);
  const found = await findVolumes(access, stack, [...asked, ...toFill]);
  if (origins.size > 0 || layout.leavingHosts.some(({ root }) => isNewRoot(root, deployed)))
    for (const volume of await abandonedCopies(access, deployed)) found.delete(volume);
  checkLeavingHosts(project, conversion, hosts, found);
  checkCovering(project, layout, deployed, found);

  const singleFiles = await findSingleFiles(access, input, inputs, deployed);
  const editable = editableRoots(input, [...inputs.keys()]);
  const contentOf = (root: VolumeRoot, one: ContentInput): Content => {
    const origin = origins.get(root.volume);
    if (!origin && !(editable.has(root) && one.deployed?.is_data)) {
      const content = volumeContent(one, root.volume, found.get(root.volume));
      return singleFiles.has(root) ? { ...content, file: posix.basename(one.path) } : content;
    }
    return convertedContent(one, root.volume, origin?.is_file ?? Boolean(one.deployed?.file), editable.has(root));
  };
  const [ofRoots, ofCopies] = [new Map<VolumeRoot, Content>(), new Map<string, Content>()];
  const completed = (one: ContentInput, isWritable: boolean, content: Content): Promise<Content> =>
    withKeptFiles(access, { ...one, stack, isWritable }, content);
  for (const [root, one] of inputs) ofRoots.set(root, await completed(one, true, contentOf(root, one)));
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
  // A bound volume keeps its tasks on one node from the start. The nodes' answer counts too, since the store may not
  // know of data that an earlier cluster has left there.
  const isBound = (root: VolumeRoot): boolean =>
    isShared(root) ||
    origins.has(root.volume) ||
    inputs.get(root)?.deployed?.is_bound === true ||
    found.get(root.volume)?.has_data === true;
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
    converted: [...origins].map(([volume, { node_id, path }]) => ({ node_id, path, volume })),
    warnings: [
      ...conversionWarnings(conversion, mounts.volumes, hosts.nodes),
      ...conversion.warnings,
      ...otherCheckoutWarnings(input, present, [...mounts.volumes.values(), ...mounts.copies.values()]),
      ...hostWarnings(input, layout, hosts),
      ...uncoveredWarnings(project, layout),
      ...emptyCopyWarnings([...copies.values()]),
      ...contents.flatMap(({ warnings }) => warnings),
    ],
  };
}

async function readDeployed({ cluster, call }: Access, stack: string): Promise<Deployed> {
  const [listed, { volumes }, { wanted, written_volumes }] = await Promise.all([
    cluster.listServices({ filters: { label: { values: [`${STACK_LABEL}=${stack}`] } } }, call),
    cluster.listVolumes({}, call),
    cluster.findProjectVolumes({ stack, names: [] }, call),
  ]);
  // Newest first, since services that a deploy has left out still refer to older files.
  const specs = (await collect(listed.services))
    .map(({ service }) => service)
    .sort((a, b) => b.spec_version.index - a.spec_version.index)
    .map(({ spec }) => withFolderVersions(spec, wanted));
  return { stack, specs, records: new Set([...volumes.map(({ name }) => name), ...written_volumes]) };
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
    if (hasCode(error, 'ACCESS_REFUSED')) return unknown; // the role `deploy` cannot mount host paths
    throw error;
  }
}

async function findVolumes({ cluster, call }: Access, stack: string, roots: readonly VolumeRoot[]) {
  const names = [...new Set(roots.map(({ volume }) => volume))];
  const { volumes } = names.length > 0 ? await cluster.findProjectVolumes({ stack, names }, call) : { volumes: [] };
  return new Map<string, ProjectVolume>(volumes.map((volume) => [volume.name, volume]));
}

/**
 * Returns the roots that are single files, among the roots that have neither a listing nor a deployed mount. Other
 * checkouts often lack an ignored file, so the history of a removed stack is consulted too.
 */
async function findSingleFiles(
  { cluster, call }: Access,
  { stack, reader }: Input,
  inputs: ReadonlyMap<VolumeRoot, ContentInput>,
  { records }: Deployed,
): Promise<Set<VolumeRoot>> {
  const unlisted = [...inputs]
    .filter(([, { listing, deployed }]) => typeof listing !== 'object' && !deployed)
    .map(([root, { path }]) => ({ root, isFile: reader.isFile(path) }));
  const needsHistory = unlisted.some(({ root, isFile }) => isFile === undefined && records.has(root.volume));
  const { revisions } = needsHistory
    ? await cluster.listStackRevisions({ stack, with_services: true }, call)
    : { revisions: [] };
  const mounts = deployedMounts({ specs: revisions.flatMap(({ services }) => services) });
  const wasFile = (root: VolumeRoot): boolean => Boolean(mounts.findLast(({ volume }) => volume === root.volume)?.file);
  return new Set(unlisted.filter(({ root, isFile }) => isFile ?? wasFile(root)).map(({ root }) => root));
}

const sentPaths = (project: Project, { onHosts }: Layout): string[] =>
  mountedPaths(project).flatMap(({ source }) => (onHosts.has(source) ? [] : source));

const copiedPaths = (project: Project, layout: Layout): string[] =>
  sentPaths(project, layout).filter((source) => !innermost(layout.roots, source));

const usedRoots = (project: Project, layout: Layout): VolumeRoot[] =>
  layout.roots.filter((root) =>
    sentPaths(project, layout).some((source) => innermost(layout.roots, source) === root || below(source, root.source)),
  );

function contentInputs({ project, reader }: Input, { layout: { roots }, origins }: Conversion, deployed: Deployed) {
  return (source: string, root?: VolumeRoot): ContentInput => {
    const path = projectPath(project, source);
    const without = roots.flatMap((inner) => below(source, inner.source) || []);
    const same = deployedMounts(deployed).filter((mount) => mount.path === path);
    const mount = same.find(({ volume }) => volume === (root?.volume ?? ''));
    try {
      return { path, listing: reader.list(path, { isWritable: root !== undefined, without }), deployed: mount };
    } catch (error) {
      // Data is not uploaded. So the local path may be a link to another disk, or in a folder that only root can enter.
      const isData =
        root && (origins.has(root.volume) || (deployed.records.has(root.volume) && (mount?.is_data ?? true)));
      if (!isData || !(hasCode(error, 'PROJECT_LINK_LEAVES') || hasCode(error, 'FILE_UNREADABLE'))) throw error;
      return { path, listing: 'ignored', deployed: mount };
    }
  };
}

const holdersOf = ({ nodes, holders }: HostFacts, path: string): string[] =>
  nodes.filter(({ id }) => holders.get(path)?.includes(id)).map(nodeName);

function editableRoots({ project, editable = [] }: Input, roots: readonly VolumeRoot[]): Set<VolumeRoot> {
  const rootAt = (path: string): VolumeRoot => {
    const root = roots.find(({ source }) => source === absolutePath(project, path));
    if (root) return root;
    const paths = roots.map(({ source }) => projectPath(project, source)).join(', ') || 'there is none';
    throw swarmError('INVALID_FIELD', {
      field: '--editable',
      value: path,
      expected: `a path of the project that is a volume (${paths})`,
    });
  };
  return new Set(editable.map(rootAt));
}

/**
 * Returns the volumes that a failed conversion may have filled. They are stale, since tasks have kept using the host
 * folders.
 */
async function abandonedCopies({ cluster, call }: Access, deployed: Deployed): Promise<string[]> {
  const { revisions } = await cluster.listStackRevisions({ stack: deployed.stack, with_services: false }, call);
  return revisions
    .flatMap(({ conversion }) => conversion?.folders ?? [])
    .flatMap(({ volume }) => (deployed.records.has(volume) ? [] : volume));
}

/**
 * Prevents data loss for paths that stop being bind mounts: local files must not replace a host folder's data, and a
 * host folder must not replace a volume's data.
 */
function checkLeavingHosts(
  project: Project,
  { layout, origins }: Conversion,
  hosts: HostFacts,
  found: ReadonlyMap<string, ProjectVolume>,
): void {
  for (const [volume, { path }] of origins) {
    const why = `${volume} has data already, which may be newer. To use that, name the folder in "x-folder", and deploy without --convert-folders. Otherwise remove that volume`;
    if (found.get(volume)?.has_data) throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
  }
  for (const { root, source: mounted, hostPath } of layout.leavingHosts) {
    const { volume } = root;
    if (found.has(volume) || origins.has(volume)) continue;
    const [node = 'a node'] = holdersOf(hosts, hostPath);
    const source = posix.resolve(hostPath, posix.relative(mounted, root.source));
    throw swarmError('PROJECT_FOLDER_ON_HOST', { path: projectPath(project, root.source), volume, source, node });
  }
}

/** Warns about paths that stop being bind mounts of another checkout, where the user may have edited them. */
function otherCheckoutWarnings(
  { project, isRemote }: Input,
  before: Layout,
  mounts: readonly ProjectMount[],
): string[] {
  return mounts.flatMap(({ path, volume, is_data }) => {
    const source = absolutePath(project, path);
    const hostPath = before.onHosts.get(source);
    if (is_data || hostPath === undefined || (hostPath === source && !isRemote)) return [];
    return `where this machine's ${path} differs from ${hostPath}, tasks get the version of ${volume === '' ? 'this machine' : 'the host'}`;
  });
}

/** Warns about paths that stay bind mounts of another checkout. The user would expect local edits to be deployed. */
function hostWarnings({ project, isRemote }: Input, { onHosts }: Layout, hosts: HostFacts): string[] {
  return [...onHosts].flatMap(([source, hostPath]) => {
    if (hostPath === source && !isRemote) return [];
    const where = `${hostPath} on ${someOf(holdersOf(hosts, hostPath)) || 'the hosts'}`;
    return `${projectPath(project, source)} is not sent: tasks mount ${where}. To make it a part of the deploy, run "swarm stack deploy --convert-folders", first with --dry-run`;
  });
}

function tooOldWarnings({ project, isRemote }: Input): string[] {
  const paths = mountedPaths(project).map(({ source }) => projectPath(project, source));
  if (!isRemote && declaredFolders(project).size === 0) return [];
  return [
    `${someOf(paths)} cannot be sent until all managers are upgraded ("swarm upgrade"). The nodes mount their own paths`,
  ];
}
