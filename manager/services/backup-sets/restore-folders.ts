/** What the restore of a set does about the host folders that it has. Pure. */
import { posix } from 'node:path';
import { formatShortList } from '../../../lib/short-list.js';
import { containsDirectory, listDirectoryMounts, locateMount } from '../../../model/directories/directory.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { listMountedFolders, findMountedFolder } from '../../../model/volume/host-folder.js';
import { buildFirstSlotTask, filterMountedPolicies } from '../../../model/volume/policy.js';
import { makeVolumePolicy, makeMount } from '../../../proto/blank.js';
import type { ProjectMount } from '../../../proto/gen/swarm/v1/ProjectMount.js';
import type { Mount, Service, SetManifest, SetVolume, StackOperation } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import type { RestoredVolumePlacement } from './plan-volumes.js';
import { formatSetting } from '../../../model/service/label-settings.js';

type FolderEntry = Pick<SetVolume, 'name' | 'host_folder'>;

/** Returns the innermost entry that has the path. */
export const findFolderEntry = <Entry extends FolderEntry>(
  entries: readonly Entry[],
  path: string,
): Entry | undefined =>
  entries
    .filter(({ host_folder }) => host_folder && isWithin(path, host_folder.path))
    .sort((a, b) => (b.host_folder?.path.length ?? 0) - (a.host_folder?.path.length ?? 0))[0];

/** Any stack may mount a host folder without a question, so the folder may have data that is not the stack's own. */
export function askAboutOtherWriters(view: StoreView, stack: string, placement: RestoredVolumePlacement): Question[] {
  const [folder, node] = [placement.source.host_folder, view.nodes.get(placement.nodeId)];
  if (!folder || folder.is_read_only || !node) return [];
  const replaced = locateMount(makeMount({ type: 'bind', source: folder.path }), node);
  const writesToFolder = ({ id, spec }: Service): boolean =>
    listDirectoryMounts(buildFirstSlotTask(spec, id)).some(
      ({ isWritable, expanded }) => isWritable && containsDirectory(replaced, locateMount(expanded, node)),
    );
  return [...new Set([...view.tasks.byNode(node.id)].flatMap(({ service_id }) => view.services.get(service_id) ?? []))]
    .filter((service) => service.spec.labels[STACK_LABEL] !== stack && writesToFolder(service))
    .map(({ spec: { name } }) => {
      const text = `${name} writes to the folder ${folder.path} on ${getNodeName(node)} too, and would lose the files that the set lacks`;
      return createQuestion('FOREIGN_DATA', [name], text);
    });
}

/** A volume would tie the readers of a folder to one node, so several of them read it where it is. */
function isCopied({ volumes, services }: SetManifest, { name, host_folder }: FolderEntry): boolean {
  if (!host_folder?.is_read_only) return true;
  const readers = services.filter(({ spec }) =>
    listMountedFolders(spec.task_template).some((path) => isWithin(path, host_folder.path)),
  );
  const replicas = readers.reduce((sum, { spec }) => sum + (spec.mode.replicated?.replicas ?? Infinity), 0);
  return replicas <= 1 && volumes.filter((other) => other.name === name).length === 1;
}

/** Returns the manifest of a copy, whose services mount volumes with the names of the folders' records. */
export function withFoldersAsVolumes(manifest: SetManifest): SetManifest {
  const volumes = manifest.volumes.filter((entry) => isCopied(manifest, entry));
  return { ...manifest, volumes, services: manifest.services.map((service) => convertService(volumes, service)) };
}

function convertService(entries: readonly FolderEntry[], service: Service): Service {
  const { spec } = service;
  const { container_spec: container } = spec.task_template;
  const converted = container.mounts.map((mount) => toCopiedFolderMount(entries, mount));
  const projects = [
    ...new Map(converted.flatMap((each) => (each ? [[each.project.volume, each.project]] : []))).values(),
  ];
  if (projects.length === 0) return service;
  const mounts = container.mounts.map((mount, index) => converted[index]?.mount ?? mount);
  // Replicas have found one folder on its node. A volume would leave those that only read it an empty one elsewhere.
  const isReplicated = (spec.mode.replicated?.replicas ?? 0) > 1;
  const shared = projects
    .filter(({ volume }) => isReplicated && entries.filter(({ name }) => name === volume).length === 1)
    .map(({ volume }) => makeVolumePolicy({ source: volume, shared_by_tasks: true }));
  const container_spec = { ...container, mounts, project_mounts: [...container.project_mounts, ...projects] };
  const task_template = { ...spec.task_template, container_spec };
  const volumes = [...filterMountedPolicies(spec.volumes, task_template), ...shared];
  return { ...service, spec: { ...spec, task_template, volumes } };
}

interface CopiedFolderMount {
  /** Its source is the name of the folder's record. */
  mount: Mount;
  /** Lets nodes mount a part of the volume even on engines that cannot. */
  project: ProjectMount;
}

/** Returns the mount of the volume that has a copy's data, if the mount leads to a folder that the copy gets. */
function toCopiedFolderMount(entries: readonly FolderEntry[], mount: Mount): CopiedFolderMount | undefined {
  const path = findMountedFolder(mount);
  const entry = path === undefined ? undefined : findFolderEntry(entries, path);
  if (path === undefined || !entry?.host_folder) return undefined;
  const { name, host_folder: folder } = entry;
  const { target, read_only } = mount;
  const subpath = folder.file || posix.relative(folder.path, path);
  return {
    mount: makeMount({ type: 'volume', source: name, target, read_only, volume_options: { no_copy: true, subpath } }),
    project: {
      path: folder.path,
      digest: '',
      file: folder.file,
      target: '',
      volume: name,
      is_data: true,
      is_bound: false,
    },
  };
}

/** Returns a sentence on the host folders that the original writes to, and its copy lacks or can only read, or else "". */
export function describeReadOnlyFolders(view: StoreView, { set, services }: StackOperation): string {
  const listWritableMounts = (each: readonly Service[]): Mount[] =>
    each.flatMap(({ spec }) => spec.task_template.container_spec.mounts.filter(({ read_only }) => !read_only));
  const copied = new Set(listWritableMounts(services).map(({ target }) => target));
  const lacked = listWritableMounts(listStackServices(view, set.stack)).filter(({ target }) => !copied.has(target));
  const paths = [...new Set(lacked.flatMap((mount) => findMountedFolder(mount) ?? []))];
  if (paths.length === 0) return '';
  return `. The copy cannot write to ${formatShortList(paths)}, which the set lacks. If the app must write there, give its service ${formatSetting('x-backup-include', ['TARGET'])}, with the mount's target`;
}
