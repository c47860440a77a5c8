/**
 * Decides how a deploy provides the local paths that a Compose project bind-mounts, such as ./html. Uses the state of
 * the cluster and the local files, and changes nothing. A `MountLayout` records one of three choices for each path:
 * - It stays a bind mount on the hosts (`onHosts`).
 * - It becomes a volume, for itself and the paths below it (a `VolumeRoot`, or "root"). The volume starts with the
 *   local files, unless it holds only what tasks write (`is_data`).
 * - It is uploaded as a read-only copy.
 */
import { posix } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { STACK_LABEL } from '../../model/labels.js';
import { getNodeName } from '../../model/node/name.js';
import { withFolderVersions } from '../../model/project/mounts.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { ConvertedFolder } from '../../proto/gen/swarm/v1/ConvertedFolder.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import { checkEncryptedMounts } from '../check/encrypted-uses.js';
import { convertProject } from '../convert/convert.js';
import type { Project } from '../project.js';
import type { StackSpecs } from '../stack-specs.js';
import { withKeptFiles } from './checkouts.js';
import {
  needsVolumeState,
  resolveReadOnlyContent,
  listEmptyCopyWarnings,
  resolveVolumeContent,
  type MountContent,
  type MountContentInput,
} from './content.js';
import {
  listConversionWarnings,
  resolveConvertedContent,
  planConversion,
  type FolderConversionPlan,
} from './conversion.js';
import { checkNoDataShadowed, findShadowingRoots, listUncoveredDataWarnings } from './declared.js';
import { withCreatedHomeFolders } from './home-folders.js';
import {
  listDeployedMounts,
  listHostPathCandidates,
  isNewVolumeRoot,
  planMountLayout,
  type DeployedStack,
  type HostPathInfo,
  type MountLayout,
  type VolumeRoot,
} from './layout.js';
import { resolveProjectPath, getSubpath, findInnermost, listMountedPaths, toProjectPath } from './paths.js';
import type { LocalFileset, ProjectReader } from './reader.js';
import { getRootKey, withProjectMounts, withRootVolumes } from './rewrite.js';

type ProjectClusterAccess = ClusterAccess<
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
  /** The files and folders that this machine can upload, one "fileset" for each mounted path. */
  filesets: readonly LocalFileset[];
  /** The project paths that stay bind mounts, by their paths on the hosts. */
  onHosts: ReadonlyMap<string, HostMount>;
  /** The host folders that nodes copy into volumes before the first service changes. */
  converted: readonly ConvertedFolder[];
  warnings: readonly Warning[];
}

interface ProjectFilesInput {
  stack: string;
  project: Project;
  reader: ProjectReader;
  /** This machine is not a node. */
  isRemote: boolean;
  /** A folder that is deleted after the deploy. No path in it stays a bind mount, although a node has it now. */
  temporaryFolder?: string | undefined;
  /** Turns paths that would stay bind mounts into volumes and copies. */
  convertFolders?: boolean | undefined;
  /** Project paths whose volumes get the project's files, although they hold data. */
  editable?: readonly string[] | undefined;
}

/**
 * Also handles bind mounts of paths in the home folder (`homePaths`), unless they are templates. Throws
 * PROJECT_FOLDER_ON_HOST, and the errors of reading the local files and of a conversion.
 */
export async function resolveProjectFiles(
  access: ProjectClusterAccess,
  input: ProjectFilesInput,
): Promise<ProjectFiles> {
  const files = await resolveProjectPaths(access, input);
  const paths = [...input.project.source.homePaths].filter((path) => !path.includes('{{'));
  if (paths.length === 0) return files;
  const [deployed, hosts] = await Promise.all([fetchDeployedStack(access, input.stack), fetchHostPaths(access, paths)]);
  return { ...files, convert: (project) => files.convert(withCreatedHomeFolders(project, deployed, hosts)) };
}

async function resolveProjectPaths(access: ProjectClusterAccess, input: ProjectFilesInput): Promise<ProjectFiles> {
  const { stack, project } = input;
  if (listMountedPaths(project).length === 0)
    return {
      convert: (target: Project) => convertProject(target, stack),
      filesets: [],
      onHosts: new Map(),
      converted: [],
      warnings: [],
    };

  const deployed = await fetchDeployedStack(access, stack);
  const existsOnThisNode = (source: string): boolean =>
    !input.isRemote && input.reader.exists(toProjectPath(project, source));
  const isLasting = (path: string): boolean =>
    input.temporaryFolder === undefined || getSubpath(input.temporaryFolder, path) === undefined;
  const hosts = {
    ...(await fetchHostPaths(access, [...listHostPathCandidates(project, deployed).values()].flat().filter(isLasting))),
    isHere: existsOnThisNode,
  };
  const currentLayout = planMountLayout(project, deployed, hosts);
  const measure = (path: string) => access.cluster.measureHostFolder({ path }, access.call);
  /**
   * A conversion (`--convert-folders`) copies host folders into new volumes. Its `origins` are these folders, by volume
   * name.
   */
  const conversion: FolderConversionPlan = input.convertFolders
    ? await planConversion(currentLayout, { ...input, deployed, hosts, measure })
    : { layout: currentLayout, origins: new Map(), warnings: [] };
  const { layout, origins } = conversion;
  const createInput = createContentInputFactory(input, conversion, deployed);
  const contentInputByRoot = new Map(
    listUsedRoots(project, layout).map((root) => [root, createInput(root.source, root)]),
  );
  const rootsToQuery = [...contentInputByRoot].flatMap(([root, contentInput]) =>
    needsVolumeState(contentInput) || origins.has(root.volume) ? root : [],
  );
  /**
   * `leavingHosts` are the paths that the stack file declares as volumes (key `x-folder`), but whose data is still in a
   * host path. A "shadowing" root is a new volume that would hide a subfolder of a volume with data. The checks for
   * data loss below need the state of both kinds of volumes.
   */
  const rootsNeedingData = [...layout.leavingHosts, ...findShadowingRoots(layout, deployed)].map(({ root }) => root);
  const volumeStates = await findVolumes(access, stack, [...rootsToQuery, ...rootsNeedingData]);
  if (origins.size > 0 || layout.leavingHosts.some(({ root }) => isNewVolumeRoot(root, deployed)))
    for (const volume of await findAbandonedVolumes(access, deployed)) volumeStates.delete(volume);
  checkNoDataReplaced(project, conversion, hosts, volumeStates);
  checkNoDataShadowed(project, layout, deployed, volumeStates);

  const singleFiles = await findSingleFiles(access, input, contentInputByRoot, deployed);
  const editable = resolveEditableRoots(input, [...contentInputByRoot.keys()]);
  const resolveContent = (root: VolumeRoot, contentInput: MountContentInput): MountContent => {
    const origin = origins.get(root.volume);
    if (!origin && !(editable.has(root) && contentInput.deployed?.is_data)) {
      const content = resolveVolumeContent(contentInput, root.volume, volumeStates.get(root.volume));
      return singleFiles.has(root) ? { ...content, file: posix.basename(contentInput.path) } : content;
    }
    return resolveConvertedContent(
      contentInput,
      root.volume,
      origin?.is_file ?? Boolean(contentInput.deployed?.file),
      editable.has(root),
    );
  };
  const [rootContents, copyContents] = [new Map<VolumeRoot, MountContent>(), new Map<string, MountContent>()];
  const completeContent = (
    contentInput: MountContentInput,
    isWritable: boolean,
    content: MountContent,
  ): Promise<MountContent> => {
    checkEncryptedMounts(project, content.fileset?.encrypted ?? []);
    return withKeptFiles(access, { ...contentInput, stack, isWritable }, content);
  };
  for (const [root, contentInput] of contentInputByRoot)
    rootContents.set(root, await completeContent(contentInput, true, resolveContent(root, contentInput)));
  const copies = new Map(listCopiedPaths(project, layout).map((source) => [source, createInput(source)]));
  for (const [source, contentInput] of copies)
    copyContents.set(source, await completeContent(contentInput, false, resolveReadOnlyContent(contentInput)));
  const rewrite = (target: Project): Project =>
    withRootVolumes(target, layout, (root) => rootContents.get(root)?.file ?? '');
  const toProjectMount = (source: string, { digest, file, is_data }: MountContent): ProjectMount => ({
    ...{ path: toProjectPath(project, source), digest, file, is_data },
    ...{ target: '', volume: '', is_bound: false },
  });
  const services = Object.values(rewrite(project).services);
  const isMountedBySeveralServices = (root: VolumeRoot): boolean =>
    services.filter(({ volumes = [] }) => volumes.some(({ source }) => source === getRootKey(root))).length > 1;
  // Whether the volume keeps its tasks on one node from the start (`is_bound`). The nodes' answer counts too, since the
  // managers may not know of data that an earlier cluster has left there.
  const pinsTasksToNode = (root: VolumeRoot): boolean =>
    isMountedBySeveralServices(root) ||
    origins.has(root.volume) ||
    contentInputByRoot.get(root)?.deployed?.is_bound === true ||
    volumeStates.get(root.volume)?.has_data === true;
  const mounts = {
    copies: new Map([...copyContents].map(([source, content]) => [source, toProjectMount(source, content)])),
    volumes: new Map(
      [...rootContents].map(([root, content]) => {
        const { volume } = root;
        return [
          volume,
          { ...toProjectMount(root.source, content), volume, is_bound: !content.is_data && pinsTasksToNode(root) },
        ];
      }),
    ),
  };
  const contents = [...rootContents.values(), ...copyContents.values()];
  return {
    convert: (target) => {
      const specs = convertProject(rewrite(target), stack);
      return { ...specs, services: specs.services.map((spec) => withProjectMounts(spec, mounts)) };
    },
    filesets: contents.flatMap(({ fileset }) => fileset ?? []),
    onHosts: new Map(
      [...layout.onHosts].map(([source, hostPath]) => [
        hostPath,
        { path: toProjectPath(project, source), nodes: listNodesWithPath(hosts, hostPath) },
      ]),
    ),
    converted: [...origins].map(([volume, { node_id, path }]) => ({ node_id, path, volume })),
    warnings: [
      ...listConversionWarnings(conversion, mounts.volumes, hosts.nodes),
      ...conversion.warnings,
      ...listOtherCheckoutWarnings(input, currentLayout, [...mounts.volumes.values(), ...mounts.copies.values()]),
      ...listHostMountWarnings(input, layout, hosts),
      ...listUncoveredDataWarnings(project, layout),
      ...listEmptyCopyWarnings([...copies.values()]),
      ...contents.flatMap(({ warnings }) => warnings),
    ],
  };
}

/**
 * Fetches the stack's current specs. In the result, `records` are the names of the volumes that have been written to.
 */
export async function fetchDeployedStack(
  { cluster, call }: ProjectClusterAccess,
  stack: string,
): Promise<DeployedStack> {
  const [listed, { volumes }, { wanted: wantedFolderVersions, written_volumes }] = await Promise.all([
    cluster.listServices({ filters: { label: { values: [`${STACK_LABEL}=${stack}`] } } }, call),
    cluster.listVolumes({}, call),
    cluster.findProjectVolumes({ stack, names: [] }, call),
  ]);
  // Newest first, since services that a deploy has left out still refer to older files.
  const specs = (await collectItems(listed.services))
    .map(({ service }) => service)
    .sort((a, b) => b.spec_version.index - a.spec_version.index)
    .map(({ spec }) => withFolderVersions(spec, wantedFolderVersions));
  return { stack, specs, records: new Set([...volumes.map(({ name }) => name), ...written_volumes]) };
}

/** Asks which nodes have each host path (`holders`). `isInDoubt` means that the answer may be incomplete. */
async function fetchHostPaths(
  { cluster, call }: ProjectClusterAccess,
  paths: string[],
): Promise<Omit<HostPathInfo, 'isHere'>> {
  const unknownHostPaths = { nodes: [], holders: new Map(), isInDoubt: true };
  if (paths.length === 0) return unknownHostPaths;
  try {
    const [response, { nodes }] = await Promise.all([
      cluster.findHostPaths({ paths }, call),
      cluster.listNodes({ filters: {} }, call),
    ]);
    const holders = new Map(response.paths.map(({ path, node_ids }) => [path, node_ids]));
    return { nodes: await collectItems(nodes), holders, isInDoubt: response.unanswered_node_ids.length > 0 };
  } catch (error) {
    if (hasCode(error, 'ACCESS_REFUSED')) return unknownHostPaths; // the user may not mount host paths
    throw error;
  }
}

async function findVolumes({ cluster, call }: ProjectClusterAccess, stack: string, roots: readonly VolumeRoot[]) {
  const names = [...new Set(roots.map(({ volume }) => volume))];
  const { volumes } = names.length > 0 ? await cluster.findProjectVolumes({ stack, names }, call) : { volumes: [] };
  return new Map<string, ProjectVolume>(volumes.map((volume) => [volume.name, volume]));
}

/**
 * Returns the roots that are single files rather than folders. Considers only roots that have neither a listing of
 * local files nor a deployed mount. Other checkouts of the project often lack an ignored file, so the history of a
 * removed stack is consulted too.
 */
async function findSingleFiles(
  { cluster, call }: ProjectClusterAccess,
  { stack, reader }: ProjectFilesInput,
  contentInputByRoot: ReadonlyMap<VolumeRoot, MountContentInput>,
  { records }: DeployedStack,
): Promise<Set<VolumeRoot>> {
  const unlisted = [...contentInputByRoot]
    .filter(([, { listing, deployed }]) => typeof listing !== 'object' && !deployed)
    .map(([root, { path }]) => ({ root, isFile: reader.isFile(path) }));
  const needsHistory = unlisted.some(({ root, isFile }) => isFile === undefined && records.has(root.volume));
  const { revisions } = needsHistory
    ? await cluster.listStackRevisions({ stack, with_services: true }, call)
    : { revisions: [] };
  const mounts = listDeployedMounts({ specs: revisions.flatMap(({ services }) => services) });
  const wasFile = (root: VolumeRoot): boolean => Boolean(mounts.findLast(({ volume }) => volume === root.volume)?.file);
  return new Set(unlisted.filter(({ root, isFile }) => isFile ?? wasFile(root)).map(({ root }) => root));
}

const listUploadedPaths = (project: Project, { onHosts }: MountLayout): string[] =>
  listMountedPaths(project).flatMap(({ source }) => (onHosts.has(source) ? [] : source));

const listCopiedPaths = (project: Project, layout: MountLayout): string[] =>
  listUploadedPaths(project, layout).filter((source) => !findInnermost(layout.roots, source));

const listUsedRoots = (project: Project, layout: MountLayout): VolumeRoot[] =>
  layout.roots.filter((root) =>
    listUploadedPaths(project, layout).some(
      (source) => findInnermost(layout.roots, source) === root || getSubpath(source, root.source),
    ),
  );

function createContentInputFactory(
  { project, reader }: ProjectFilesInput,
  { layout: { roots }, origins }: FolderConversionPlan,
  deployed: DeployedStack,
) {
  return (source: string, root?: VolumeRoot): MountContentInput => {
    const path = toProjectPath(project, source);
    const nestedRootPaths = roots.flatMap((inner) => getSubpath(source, inner.source) || []);
    const samePath = listDeployedMounts(deployed).filter((mount) => mount.path === path);
    const mount = samePath.find(({ volume }) => volume === (root?.volume ?? ''));
    try {
      return {
        path,
        listing: reader.list(path, { isWritable: root !== undefined, excluded: nestedRootPaths }),
        deployed: mount,
      };
    } catch (error) {
      // A volume that holds data gets no upload. So the local path may be a link to another disk, or in a folder that
      // only root can enter.
      const isData =
        root && (origins.has(root.volume) || (deployed.records.has(root.volume) && (mount?.is_data ?? true)));
      if (!isData || !(hasCode(error, 'PROJECT_LINK_LEAVES') || hasCode(error, 'FILE_UNREADABLE'))) throw error;
      return { path, listing: 'ignored', deployed: mount };
    }
  };
}

const listNodesWithPath = ({ nodes, holders }: HostPathInfo, path: string): string[] =>
  nodes.filter(({ id }) => holders.get(path)?.includes(id)).map(getNodeName);

function resolveEditableRoots(
  { project, editable = [] }: ProjectFilesInput,
  roots: readonly VolumeRoot[],
): Set<VolumeRoot> {
  const getRoot = (path: string): VolumeRoot => {
    const root = roots.find(({ source }) => source === resolveProjectPath(project, path));
    if (root) return root;
    const paths = roots.map(({ source }) => toProjectPath(project, source)).join(', ') || 'there is none';
    throw swarmError('INVALID_FIELD', {
      field: '--editable',
      value: path,
      expected: `a path of the project that is a volume (${paths})`,
    });
  };
  return new Set(editable.map(getRoot));
}

/**
 * Returns the volumes that a failed conversion may have filled. They are stale, since tasks have kept using the host
 * folders.
 */
async function findAbandonedVolumes(
  { cluster, call }: ProjectClusterAccess,
  deployed: DeployedStack,
): Promise<string[]> {
  const { revisions } = await cluster.listStackRevisions({ stack: deployed.stack, with_services: false }, call);
  return revisions
    .flatMap(({ conversion }) => conversion?.folders ?? [])
    .flatMap(({ volume }) => (deployed.records.has(volume) ? [] : volume));
}

/**
 * Prevents data loss for paths that stop being bind mounts: local files must not replace a host folder's data, and a
 * host folder must not replace a volume's data.
 */
function checkNoDataReplaced(
  project: Project,
  { layout, origins }: FolderConversionPlan,
  hosts: HostPathInfo,
  volumeStates: ReadonlyMap<string, ProjectVolume>,
): void {
  for (const [volume, { path }] of origins) {
    const why = `${volume} has data already, which may be newer. To use that, name the folder in "x-folder", and deploy without --convert-folders. Otherwise remove that volume`;
    if (volumeStates.get(volume)?.has_data) throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
  }
  for (const { root, source: mounted, hostPath } of layout.leavingHosts) {
    const { volume } = root;
    if (volumeStates.has(volume) || origins.has(volume)) continue;
    const [node = 'a node'] = listNodesWithPath(hosts, hostPath);
    const source = posix.resolve(hostPath, posix.relative(mounted, root.source));
    throw swarmError('PROJECT_FOLDER_ON_HOST', { path: toProjectPath(project, root.source), volume, source, node });
  }
}

/** Warns about paths that stop being bind mounts of another checkout, where the user may have edited them. */
function listOtherCheckoutWarnings(
  { project, isRemote }: ProjectFilesInput,
  before: MountLayout,
  mounts: readonly ProjectMount[],
): Warning[] {
  return mounts.flatMap(({ path, volume, is_data }) => {
    const source = resolveProjectPath(project, path);
    const hostPath = before.onHosts.get(source);
    if (is_data || hostPath === undefined || (hostPath === source && !isRemote)) return [];
    return createWarning(
      'other_checkout',
      `where this machine's ${path} differs from ${hostPath}, tasks get the version of ${volume === '' ? 'this machine' : 'the host'}`,
    );
  });
}

/** Warns about paths that stay bind mounts of another checkout. The user would expect local edits to be deployed. */
function listHostMountWarnings(
  { project, isRemote }: ProjectFilesInput,
  { onHosts }: MountLayout,
  hosts: HostPathInfo,
): Warning[] {
  return [...onHosts].flatMap(([source, hostPath]) => {
    if (hostPath === source && !isRemote) return [];
    const where = `${hostPath} on ${formatShortList(listNodesWithPath(hosts, hostPath)) || 'the hosts'}`;
    return createWarning(
      'folder_stays_on_host',
      `${toProjectPath(project, source)} is not sent: tasks mount ${where}. To make it a part of the deploy, run "swarm stack deploy --convert-folders", first with --dry-run`,
    );
  });
}
