/**
 * Plans `swarm stack deploy --convert-folders`, which turns bind mounts of host folders into volumes (if writable) or
 * uploaded copies (if read-only). Decides which paths are converted, and which host folder fills each new volume.
 * Changes nothing.
 *
 * The project is the stack file with the files in its folder. A `MountLayout` says what each mounted path of the
 * project is: a bind mount on the hosts (`onHosts`), or a volume root (`roots`), which is a path with a volume of its
 * own. A stack file can declare such a volume explicitly, by naming the path in the volume's `x-folder`. The root's
 * `key` is then that volume's key in the file.
 */
import { posix } from 'node:path';
import { ignoreCodes, SwarmError, swarmError, tryCall } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import { checkSpaceForCopy } from '../../model/host-paths/conversion.js';
import { getNodeName } from '../../model/node/name.js';
import { sharesByDefault } from '../../model/volume/default-sharing.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { HostFolder } from '../../proto/gen/swarm/v1/HostFolder.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Node } from '../../proto/types.js';
import { convertProject } from '../convert/convert.js';
import type { Project } from '../project.js';
import { resolveVolumeContent, type MountContent, type MountContentInput } from './content.js';
import {
  isNewVolumeRoot,
  listEligibleNodes,
  planMountLayout,
  type DeployedStack,
  type HostPathInfo,
  type MountLayout,
  type VolumeRoot,
} from './layout.js';
import { resolveProjectPath, getSubpath, findInnermost, listMountedPaths, toProjectPath } from './paths.js';
import type { ProjectReader } from './reader.js';
import { holdsOnlySettings } from './settings.js';

/** The host folder whose data is copied into a new volume. */
export interface ConversionSource extends HostFolder {
  /** The folder's path on its host. */
  path: string;
}

export interface FolderConversionPlan {
  layout: MountLayout;
  /** The host folder that fills each new volume, by volume name. */
  origins: ReadonlyMap<string, ConversionSource>;
  warnings: Warning[];
}

interface ConversionContext {
  project: Project;
  reader: ProjectReader;
  deployed: DeployedStack;
  hosts: HostPathInfo;
  editable?: readonly string[] | undefined;
  /**
   * Asks the nodes for the size of a host folder, and for any `obstacle` to its conversion. `node_id` is empty if no
   * node has it.
   */
  measure: (path: string) => Promise<HostFolder>;
}

/**
 * Throws FOLDER_NO_SPACE, and FOLDER_NOT_CONVERTIBLE if the path of an `x-folder` cannot be converted. Any other path
 * that cannot be converted stays a bind mount, with a warning.
 */
export async function planConversion(
  currentLayout: MountLayout,
  context: ConversionContext,
): Promise<FolderConversionPlan> {
  const { project, deployed, hosts, measure } = context;
  const sources = [...currentLayout.onHosts.keys()];
  const fullyConverted = planMountLayout(project, deployed, hosts, new Set(sources));
  const origins = new Map<string, ConversionSource>();
  const obstacles = new Map<string, string>();
  for (const root of fullyConverted.roots.filter((item) => isNewVolumeRoot(item, deployed))) {
    const path = findHostPath(root, currentLayout);
    if (path === undefined) continue;
    const folder = await measure(path);
    const reason = folder.obstacle || (findReplicaProblem(root, context) ?? findSocketProblem(root, context));
    if (reason && root.key !== undefined) throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why: reason });
    if (reason) obstacles.set(root.source, reason);
    else if (folder.node_id !== '') origins.set(root.volume, { ...folder, path });
  }
  for (const source of sources.filter((item) => !findInnermost(fullyConverted.roots, item))) {
    const reason = findUploadProblem(source, fullyConverted, context);
    if (reason) obstacles.set(source, reason);
  }

  // Tasks that mount a folder must see what other tasks write within it. So nested paths are converted together, or not
  // at all.
  const findTopmost = (source: string): string =>
    sources.find((top) => getSubpath(top, source) !== undefined) ?? source;
  const unconverted = new Set([...obstacles.keys()].map(findTopmost));
  const layout = planMountLayout(
    project,
    deployed,
    hosts,
    new Set(sources.filter((item) => !unconverted.has(findTopmost(item)))),
  );
  for (const { source, volume } of fullyConverted.roots)
    if (unconverted.has(findTopmost(source))) origins.delete(volume);
  for (const folders of Map.groupBy(origins.values(), ({ node_id }) => node_id).values()) {
    const bytes = folders.reduce((sum, item) => sum + item.bytes, 0);
    checkSpaceForCopy(
      folders.map(({ path }) => path),
      bytes,
      folders[0]?.free_bytes ?? 0,
    );
  }
  const warnings = [...obstacles].map(([source, reason]) => {
    const [path, top] = [toProjectPath(project, source), toProjectPath(project, findTopmost(source))];
    return createWarning(
      'folder_not_converted',
      `${top} stays on its host${path === top ? '' : `, because of ${path}`}: ${reason}`,
    );
  });
  const uploaded = sources.filter((item) => !layout.onHosts.has(item) && !findInnermost(layout.roots, item));
  const uploadWarning = createWarning(
    'folder_becomes_upload',
    `only deploys will change ${formatShortList(uploaded.map((item) => toProjectPath(project, item)))} from now on. If another program writes there, as for certificates, mount that by its absolute path`,
  );
  return { layout, origins, warnings: uploaded.length > 0 ? [...warnings, uploadWarning] : warnings };
}

/**
 * Returns the host path that holds the volume root's data, if tasks would use that path without a conversion.
 * `leavingHosts` are the volume roots that are declared with `x-folder`, but whose data is still in a host path.
 */
function findHostPath(
  { source: rootSource, volume }: VolumeRoot,
  { onHosts, leavingHosts }: MountLayout,
): string | undefined {
  const related =
    leavingHosts.find(({ root }) => root.volume === volume) ??
    findInnermost(
      [...onHosts].map(([source, hostPath]) => ({ source, hostPath })),
      rootSource,
    ) ??
    [...onHosts].flatMap(([source, hostPath]) => (getSubpath(rootSource, source) ? { source, hostPath } : []))[0];
  return related && posix.resolve(related.hostPath, posix.relative(related.source, rootSource));
}

/**
 * Returns why replicas on several nodes prevent the conversion. A bind mount keeps all tasks on the node that has the
 * path, but a volume does so only if they share it. Otherwise each node gets a separate copy.
 */
function findReplicaProblem(root: VolumeRoot, context: ConversionContext): string | undefined {
  const [{ source, key }, { project, hosts }] = [root, context];
  if (key !== undefined && project.volumes[key]?.['x-shared']) return undefined;
  const uses = listMountedPaths(project)
    .filter((item) => (getSubpath(source, item.source) ?? getSubpath(item.source, source)) !== undefined)
    .flatMap((item) => item.uses);
  const multiNodeUse = uses.find(({ service }) => {
    const { deploy = {}, scale = 1 } = project.services[service] ?? {};
    const { mode = '', replicas = scale, 'x-autoscale': autoscale } = deploy;
    const hasSeveralTasks = mode.startsWith('global') || replicas > 1 || autoscale !== undefined;
    return (
      hasSeveralTasks &&
      listEligibleNodes(project, service, hosts.nodes).length > 1 &&
      !willShare(service, root, context)
    );
  });
  return (
    multiNodeUse &&
    `the tasks of ${multiNodeUse.service} on other nodes would start without its data. Name it in "x-folder" of a volume with "x-shared: true"`
  );
}

/** Replicas share a volume of data by default, but not one into which each node gets the project's files. */
function willShare(service: string, { source, key }: VolumeRoot, context: ConversionContext): boolean {
  const { project, deployed, editable = [] } = context;
  const { 'x-shared': isShared, 'x-on-loss': onLoss } = (key === undefined ? undefined : project.volumes[key]) ?? {};
  if (isShared === false || onLoss === 'empty') return false;
  if (editable.some((path) => resolveProjectPath(project, path) === source) || hasOnlySettings(source, context))
    return false;
  const { stack } = deployed;
  const spec = convertProject(project, stack).services.find(({ name }) => name === `${stack}_${service}`);
  return spec !== undefined && sharesByDefault(makeServiceSpec(spec));
}

function hasOnlySettings(source: string, { project, reader }: ConversionContext): boolean {
  const path = toProjectPath(project, source);
  try {
    const listing = reader.list(path, { isWritable: true, excluded: [] });
    return typeof listing === 'object' && holdsOnlySettings(path, listing);
  } catch (error) {
    if (error instanceof SwarmError) return false; // what cannot be read is not uploaded
    throw error;
  }
}

/**
 * Returns an obstacle if the local folder has only sockets, pipes or devices (`special`), and neither files nor a
 * database (`localData`). A listing that is not an object means that the folder is missing or ignored.
 */
function findSocketProblem({ source }: VolumeRoot, { project, reader }: ConversionContext): string | undefined {
  try {
    const listing = reader.list(toProjectPath(project, source), { isWritable: true, excluded: [] });
    if (typeof listing !== 'object' || listing.hasFiles || listing.localData.length > 0) return undefined;
    return listing.special.length > 0 ? `programs of the host may use ${formatShortList(listing.special)}` : undefined;
  } catch (error) {
    if (error instanceof SwarmError) return undefined; // the node copies what this user cannot read
    throw error;
  }
}

/** Returns why a read-only path cannot be uploaded by future deploys, or undefined if it can. */
function findUploadProblem(
  source: string,
  { roots }: MountLayout,
  { project, reader }: ConversionContext,
): string | undefined {
  const excludedSubpaths = roots.flatMap((inner) => getSubpath(source, inner.source) || []);
  try {
    const listing = reader.list(toProjectPath(project, source), { isWritable: false, excluded: excludedSubpaths });
    if (listing === 'missing') return 'it is read-only, and this machine does not have it';
    if (listing === 'ignored') return 'it is read-only, and .swarmignore lists it';
    if (listing.special.length > 0) return `${formatShortList(listing.special)} is a socket, a pipe or a device`;
    if (!listing.hasFiles) return 'it is read-only, and empty on this machine';
    listing.read();
    return undefined;
  } catch (error) {
    if (error instanceof SwarmError) return error.message;
    throw error;
  }
}

/**
 * Returns what a deploy sends to a converted volume, which already has its data. The project's files are uploaded only
 * if the user has named the path in `--editable`, or if it holds only configuration files. Otherwise nothing is
 * uploaded, as if .swarmignore (the list of paths that deploys skip) listed it. `is_seeded` means that a volume counts
 * as already filled with the project's files.
 */
export function resolveConvertedContent(
  input: MountContentInput,
  volume: string,
  isFile: boolean,
  isEditable: boolean,
): MountContent {
  const { path, listing } = input;
  const file = isFile ? posix.basename(path) : '';
  const volumeState = { name: volume, has_data: true, is_seeded: true };
  if (isEditable && (typeof listing !== 'object' || listing.file !== file))
    throw swarmError('USAGE', {
      why: `--editable ${path}: it is missing or unreadable here, or listed in .swarmignore`,
    });
  if (isEditable || holdsOnlySettingsFiles(input, file))
    return resolveVolumeContent({ ...input, deployed: undefined }, volume, volumeState);
  return { ...resolveVolumeContent({ ...input, listing: 'ignored' }, volume, volumeState), file };
}

function holdsOnlySettingsFiles({ path, listing }: MountContentInput, file: string): boolean {
  if (typeof listing !== 'object' || listing.file !== file) return false;
  const ignoreUnread = ignoreCodes('PROJECT_FILES_TOO_LARGE', 'FILE_UNREADABLE');
  return tryCall(() => holdsOnlySettings(path, listing), ignoreUnread) ?? false;
}

/**
 * Describes what the conversion does, and which folders no longer get local edits. `mounts` is keyed by volume name. A
 * mount with `is_data` gets no files from the project.
 */
export function listConversionWarnings(
  { origins }: FolderConversionPlan,
  mounts: ReadonlyMap<string, ProjectMount>,
  nodes: readonly Node[],
): Warning[] {
  const converted = [...origins].flatMap(([volume, origin]) => {
    const mount = mounts.get(volume);
    return mount ? { ...origin, ...mount } : [];
  });
  const warnings = [...Map.groupBy(converted, ({ node_id }) => node_id)].map(([id, folders]) => {
    const [node = id] = nodes.filter((item) => item.id === id).map(getNodeName);
    const paths = folders.map(({ path, bytes }) => `${path} (${formatBytes(bytes)})`).join(', ');
    return createWarning(
      'folders_converted',
      `${node} copies ${paths} into volumes, with a short pause of their services. The originals stay, and no rollback returns to them`,
    );
  });
  const editablePaths = converted.flatMap(({ is_data, path }) => (is_data ? [] : path));
  if (editablePaths.length > 0)
    warnings.push(
      createWarning(
        'converted_project_files',
        `the files in ${editablePaths.join(', ')} count as the project's. Commit what tasks have written there, or another checkout replaces it`,
      ),
    );
  const dataPaths = converted.flatMap(({ is_data, path }) => (is_data ? path : []));
  if (dataPaths.length === 0) return warnings;
  return [
    ...warnings,
    createWarning(
      'converted_data',
      `deploys will send nothing to the data in ${dataPaths.join(', ')}. If you edit code or settings there, add "--editable PATH"`,
    ),
  ];
}
