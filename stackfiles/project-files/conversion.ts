/**
 * Plans `--convert-folders`, which turns bind mounts of host folders into volumes (if writable) or uploaded copies (if
 * read-only). Decides which paths are converted, and which host folder fills each new volume. A root is a path of the
 * project that is a volume of its own. Changes nothing.
 */
import { posix } from 'node:path';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import { checkRoomForCopy } from '../../model/host-paths/conversion.js';
import { nodeName } from '../../model/node/name.js';
import type { HostFolder } from '../../proto/gen/swarm/v1/HostFolder.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { Node } from '../../proto/types.js';
import type { Project } from '../project.js';
import { volumeContent, type Content, type ContentInput } from './content.js';
import {
  isNewRoot,
  nodesOpenTo,
  planLayout,
  type Deployed,
  type HostFacts,
  type Layout,
  type VolumeRoot,
} from './layout.js';
import { below, innermost, mountedPaths, projectPath } from './paths.js';
import type { ProjectReader } from './reader.js';
import { holdsOnlySettings } from './settings.js';

/** The host folder whose data is copied into a new volume. */
export interface Origin extends HostFolder {
  /** The folder's path on its host. */
  path: string;
}

export interface Conversion {
  layout: Layout;
  /** The host folder that fills each new volume, by volume name. */
  origins: ReadonlyMap<string, Origin>;
  warnings: string[];
}

interface Facts {
  project: Project;
  reader: ProjectReader;
  deployed: Deployed;
  hosts: HostFacts;
  measure: (path: string) => Promise<HostFolder>;
}

/**
 * Throws FOLDER_NO_SPACE, and FOLDER_NOT_CONVERTIBLE if the path of an `x-folder` cannot be converted. Any other path
 * that cannot be converted stays a bind mount, with a warning.
 */
export async function planConversion(present: Layout, facts: Facts): Promise<Conversion> {
  const { project, deployed, hosts, measure } = facts;
  const sources = [...present.onHosts.keys()];
  const wanted = planLayout(project, deployed, hosts, new Set(sources));
  const origins = new Map<string, Origin>();
  const obstacles = new Map<string, string>();
  for (const root of wanted.roots.filter((one) => isNewRoot(one, deployed))) {
    const path = originOf(root, present);
    if (path === undefined) continue;
    const folder = await measure(path);
    const why = folder.obstacle || (whySpread(root, facts) ?? whyOnlySockets(root, facts));
    if (why && root.key !== undefined) throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
    if (why) obstacles.set(root.source, why);
    else if (folder.node_id !== '') origins.set(root.volume, { ...folder, path });
  }
  for (const source of sources.filter((one) => !innermost(wanted.roots, one))) {
    const why = whyUnsendable(source, wanted, facts);
    if (why) obstacles.set(source, why);
  }

  // Tasks that mount a folder must see what other tasks write within it. So nested paths are converted together, or not
  // at all.
  const topOf = (source: string): string => sources.find((top) => below(top, source) !== undefined) ?? source;
  const staying = new Set([...obstacles.keys()].map(topOf));
  const layout = planLayout(project, deployed, hosts, new Set(sources.filter((one) => !staying.has(topOf(one)))));
  for (const { source, volume } of wanted.roots) if (staying.has(topOf(source))) origins.delete(volume);
  for (const some of groupBy(origins.values(), ({ node_id }) => node_id).values()) {
    const bytes = some.reduce((sum, one) => sum + one.bytes, 0);
    checkRoomForCopy(
      some.map(({ path }) => path),
      bytes,
      some[0]?.free_bytes ?? 0,
    );
  }
  const warnings = [...obstacles].map(([source, why]) => {
    const [path, top] = [projectPath(project, source), projectPath(project, topOf(source))];
    return `${top} stays on its host, without backups${path === top ? '' : `, because of ${path}`}: ${why}`;
  });
  const sent = sources.filter((one) => !layout.onHosts.has(one) && !innermost(layout.roots, one));
  const frozen = `only deploys will change ${someOf(sent.map((one) => projectPath(project, one)))} from now on. If another program writes there, as for certificates, mount that by its absolute path`;
  return { layout, origins, warnings: sent.length > 0 ? [...warnings, frozen] : warnings };
}

/** Returns the host path that holds the root's data, if tasks would use that path without a conversion. */
function originOf({ source: own, volume }: VolumeRoot, { onHosts, leavingHosts }: Layout): string | undefined {
  const near =
    leavingHosts.find(({ root }) => root.volume === volume) ??
    innermost(
      [...onHosts].map(([source, hostPath]) => ({ source, hostPath })),
      own,
    ) ??
    [...onHosts].flatMap(([source, hostPath]) => (below(own, source) ? { source, hostPath } : []))[0];
  return near && posix.resolve(near.hostPath, posix.relative(near.source, own));
}

/**
 * Returns why replicas on several nodes prevent the conversion. A bind mount keeps all tasks on the node that has the
 * path, but a volume does so only with `x-shared`.
 */
function whySpread({ source, key }: VolumeRoot, { project, hosts }: Facts): string | undefined {
  if (key !== undefined && project.volumes[key]?.['x-shared']) return undefined;
  const uses = mountedPaths(project)
    .filter((one) => (below(source, one.source) ?? below(one.source, source)) !== undefined)
    .flatMap((one) => one.uses);
  const spread = uses.find(({ service }) => {
    const { deploy = {}, scale = 1 } = project.services[service] ?? {};
    const { mode = '', replicas = scale, 'x-autoscale': autoscale } = deploy;
    const isSeveral = mode.startsWith('global') || replicas > 1 || autoscale !== undefined;
    return isSeveral && nodesOpenTo(project, service, hosts.nodes).length > 1;
  });
  return (
    spread &&
    `the tasks of ${spread.service} on other nodes would start without its data. Name it in "x-folder" of a volume with "x-shared: true"`
  );
}

function whyOnlySockets({ source }: VolumeRoot, { project, reader }: Facts): string | undefined {
  try {
    const listing = reader.list(projectPath(project, source), { isWritable: true, without: [] });
    if (typeof listing !== 'object' || listing.hasFiles || listing.localData.length > 0) return undefined;
    return listing.special.length > 0 ? `programs of the host may use ${someOf(listing.special)}` : undefined;
  } catch (error) {
    if (error instanceof SwarmError) return undefined; // the node copies what this user cannot read
    throw error;
  }
}

/** Returns why a read-only path cannot be uploaded by future deploys, or undefined if it can. */
function whyUnsendable(source: string, { roots }: Layout, { project, reader }: Facts): string | undefined {
  const without = roots.flatMap((inner) => below(source, inner.source) || []);
  try {
    const listing = reader.list(projectPath(project, source), { isWritable: false, without });
    if (listing === 'missing') return 'it is read-only, and this machine does not have it';
    if (listing === 'ignored') return 'it is read-only, and .swarmignore lists it';
    if (listing.special.length > 0) return `${someOf(listing.special)} is a socket, a pipe or a device`;
    if (!listing.hasFiles) return 'it is read-only, and empty on this machine';
    listing.read();
    return undefined;
  } catch (error) {
    if (error instanceof SwarmError) return error.message;
    throw error;
  }
}

/**
 * Returns the content for a volume that already has its data. The project's files are uploaded only if the path is
 * `--editable` or holds only settings.
 */
export function convertedContent(input: ContentInput, volume: string, isFile: boolean, isEditable: boolean): Content {
  const { path, listing } = input;
  const file = isFile ? posix.basename(path) : '';
  const found = { name: volume, has_data: true, is_seeded: true };
  if (isEditable && (typeof listing !== 'object' || listing.file !== file))
    throw swarmError('USAGE', {
      why: `--editable ${path}: it is missing or unreadable here, or listed in .swarmignore`,
    });
  if (isEditable || isSettings(input, file)) return volumeContent({ ...input, deployed: undefined }, volume, found);
  return { ...volumeContent({ ...input, listing: 'ignored' }, volume, found), file };
}

function isSettings({ path, listing }: ContentInput, file: string): boolean {
  try {
    return typeof listing === 'object' && listing.file === file && holdsOnlySettings(path, listing);
  } catch (error) {
    if (hasCode(error, 'PROJECT_FILES_TOO_LARGE') || hasCode(error, 'FILE_UNREADABLE')) return false;
    throw error;
  }
}

/** Describes what the conversion does, and which folders no longer get local edits. `mounts`: by volume name. */
export function conversionWarnings(
  { origins }: Conversion,
  mounts: ReadonlyMap<string, ProjectMount>,
  nodes: readonly Node[],
): string[] {
  const converted = [...origins].flatMap(([volume, origin]) => {
    const mount = mounts.get(volume);
    return mount ? { ...origin, ...mount } : [];
  });
  const copies = [...groupBy(converted, ({ node_id }) => node_id)].map(([id, some]) => {
    const [node = id] = nodes.filter((one) => one.id === id).map(nodeName);
    const paths = some.map(({ path, bytes }) => `${path} (${formatBytes(bytes)})`).join(', ');
    return `${node} copies ${paths} into volumes, with a short pause of their services. The originals stay, and no rollback returns to them`;
  });
  const edited = converted.flatMap(({ is_data, path }) => (is_data ? [] : path));
  if (edited.length > 0)
    copies.push(
      `the files in ${edited.join(', ')} count as the project's. Commit what tasks have written there, or another checkout replaces it`,
    );
  const data = converted.flatMap(({ is_data, path }) => (is_data ? path : []));
  if (data.length === 0) return copies;
  return [
    ...copies,
    `deploys will send nothing to the data in ${data.join(', ')}. If you edit code or settings there, add "--editable PATH"`,
  ];
}
