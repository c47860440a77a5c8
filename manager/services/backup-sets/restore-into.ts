/**
 * Plans `stack restore --into`, which gives another running stack the data of a set. That stack keeps its services,
 * secrets and variables. Data goes to the service of the same name, and there to the mount with the same target. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { recognizeContainerServer } from '../../../model/directories/servers.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { cleanPath } from '../../../model/host-paths/entries.js';
import { stripStackPrefix } from '../../../model/labels.js';
import { hasStarted } from '../../../model/task/state.js';
import {
  findMountedFolder,
  formatFolderRecordName,
  formatRecordName,
  hasTaskData,
  listRecordMounts,
  listRecordNames,
} from '../../../model/volume/host-folder.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from '../../../model/volume/names.js';
import { buildSlotTasks, findUntrackedReason } from '../../../model/volume/policy.js';
import type { Mount, Service, ServiceSpec, SetManifest, SetVolume } from '../../../proto/types.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import type { RestoreStep } from './plan-objects.js';

export interface DataTransfer {
  /** The set's entries, under the names that the other stack has for them. */
  volumes: SetVolume[];
  /** For the data that stays as it is. */
  steps: RestoreStep[];
  warnings: string[];
}

interface MountSite {
  spec: ServiceSpec;
  task: MountingTask;
  mount: Mount;
}

interface TransferRequest {
  stack: string;
  /** Names of volumes, with or without the prefix of the set's stack, or paths of host folders. Empty: all. */
  selected: readonly string[];
}

/** Throws STACK_RESTORE_IMPOSSIBLE. */
export function planDataTransfer(view: StoreView, manifest: SetManifest, request: TransferRequest): DataTransfer {
  const { stack, selected } = request;
  const origin = manifest.set.stack;
  const refuse = (why: string): Error => swarmError('STACK_RESTORE_IMPOSSIBLE', { stack: origin, why });
  if (listStackServices(view, stack).length === 0)
    throw refuse(`there is no stack ${stack}. Deploy it first, or make an isolated copy with --as`);
  const entries = manifest.volumes.filter(({ host_folder }) => hasTaskData({ has_data: true, host_folder }));
  const isNamed = (entry: SetVolume, ref: string): boolean =>
    [entry.name, stripStackPrefix(origin, entry.name), formatRecordName(entry)].includes(ref);
  const unknown = selected.find((ref) => !entries.some((entry) => isNamed(entry, ref)));
  if (unknown !== undefined)
    throw refuse(`its set has no ${unknown}. It has ${formatShortList(entries.map(formatRecordName)) || 'no data'}`);
  const transfer: DataTransfer = { volumes: [], steps: [], warnings: [] };
  for (const entry of entries.filter((each) => selected.length === 0 || selected.some((ref) => isNamed(each, ref)))) {
    const name = formatRecordName(entry);
    const sources = listSourceSites(manifest.services, entry);
    const hasLogins = sources.some(({ spec }) => keepsLogins(spec, entry));
    const result =
      hasLogins && selected.length === 0
        ? `its files have the passwords of ${origin}. To copy it anyway, name it with --volume`
        : findDestination(view, { entry, sources, origin, stack });
    if (typeof result === 'string') {
      if (selected.length > 0) throw refuse(`${name} cannot go to ${stack}: ${result}`);
      transfer.steps.push({ kind: 'volume', name, action: 'keep', detail: `not copied: ${result}` });
    } else if (!transfer.volumes.some((other) => other.name === result.name)) {
      transfer.volumes.push(result);
      if (hasLogins) transfer.warnings.push(`${formatRecordName(result)} gets the database passwords of ${origin}`);
    }
  }
  if (transfer.volumes.length > 0) return transfer;
  const reasons = transfer.steps.map(({ name, detail }) => `. ${name} is ${detail}`).join('');
  throw refuse(`its set has no data for ${stack}${reasons}`);
}

/** A dump is loaded by the other stack's own server. The files of a database also have its users. */
function keepsLogins({ task_template }: ServiceSpec, { policy }: SetVolume): boolean {
  const server = recognizeContainerServer(task_template.container_spec);
  return server?.kind.setupVariable !== undefined && policy.backup?.method !== 'dump';
}

/** Returns the mounts of all of the entry's data. */
const listSourceSites = (services: readonly Service[], entry: SetVolume): MountSite[] =>
  services.flatMap(({ spec }) =>
    buildSlotTasks(spec).flatMap((task) =>
      listRecordMounts(task, entry)
        .filter((mount) => !entry.host_folder || findMountedFolder(mount) === entry.host_folder.path)
        .map((mount) => ({ spec, task, mount })),
    ),
  );

interface DestinationQuery {
  entry: SetVolume;
  sources: readonly MountSite[];
  origin: string;
  stack: string;
}

/** Returns the entry for the other stack, or why there is none. */
function findDestination(view: StoreView, query: DestinationQuery): SetVolume | string {
  const { entry, sources, origin, stack } = query;
  const rename = (service: string): string => `${stack}_${stripStackPrefix(origin, service)}`;
  const [match] = sources.flatMap((source) => {
    const service = view.services.byName(rename(source.spec.name));
    const task = service && buildSlotTasks(service.spec).find(({ slot }) => slot === source.task.slot);
    const mount = task?.spec.container_spec.mounts.find(
      ({ target }) => cleanPath(target) === cleanPath(source.mount.target),
    );
    return service && task && mount ? { source, service, site: { spec: service.spec, task, mount } } : [];
  });
  if (!match) return `no service of the same name in ${stack} mounts something at the same target`;
  const { source, service, site } = match;
  const path = findMountedFolder(site.mount);
  const isVolume = site.mount.type === 'volume' && findUntrackedReason(site.spec, site.mount.source) === undefined;
  const volumeName = isVolume ? resolveNodeIndependentVolumeName(site.mount.source, site.task) : undefined;
  const name = path === undefined ? volumeName : formatFolderRecordName(path);
  if (!name) return `${site.spec.name} has neither a local volume nor a host folder at ${site.mount.target}`;
  const file = entry.host_folder?.file ?? '';
  const sourcePart = entry.host_folder ? file : (source.mount.volume_options?.subpath ?? '');
  if (sourcePart !== (path === undefined ? (site.mount.volume_options?.subpath ?? '') : file))
    return `${site.spec.name} mounts another part of its data at ${site.mount.target}`;
  const sharer = findOutsideUser(view, stack, { name, path });
  if (sharer !== undefined) return `${sharer} uses ${path ?? name} too`;
  const last = [...view.tasks.byService(service.id)].findLast(
    (task) => task.slot === site.task.slot && hasStarted(task),
  );
  const { backup } = entry.policy;
  return {
    ...entry,
    id: name,
    name,
    services: listStackServices(view, stack)
      .filter(({ spec }) => !spec.mode.global && buildSlotTasks(spec).some((t) => listRecordNames(t).includes(name)))
      .map(({ spec }) => spec.name),
    node: last ? formatNodeName(view, last.node_id) : '',
    policy: { ...entry.policy, backup: backup && { ...backup, service: rename(backup.service) } },
    host_folder:
      path === undefined
        ? null
        : {
            ...{ path, file, is_read_only: false, is_written: true, arriving_services: [], former_host: '' },
            is_in_project: [...view.volumes.byName(name)].some(({ host_folder }) => host_folder?.is_in_project),
          },
  };
}

/** Returns a service of another stack, such as the set's own, whose data the restore would replace. */
function findOutsideUser(
  view: StoreView,
  stack: string,
  { name, path }: { name: string; path: string | undefined },
): string | undefined {
  const own = new Set(listStackServices(view, stack));
  const uses = (task: MountingTask): boolean =>
    listRecordNames(task).includes(name) ||
    task.spec.container_spec.mounts.some((mount) => {
      const outer = findMountedFolder(mount);
      return path !== undefined && outer !== undefined && !mount.read_only && isWithin(path, outer);
    });
  return [...view.services.values()].find((service) => !own.has(service) && buildSlotTasks(service.spec).some(uses))
    ?.spec.name;
}
