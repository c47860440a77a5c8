/**
 * Warns before a change gives a service a new, empty volume although its data is in a volume with another name. That
 * happens if a user renames a volume, a service or a stack. Pure.
 *
 * `context.volumes` are the managers' records of local volumes, which outlast their services. A service with a single
 * task must run on the node that has its volume, and the record lists it as "bound" to that volume. A service with
 * several tasks is not bound, unless they share the volume (`x-shared`): it has a separate volume, with its own record,
 * on each node ("per-node volume").
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Mount, ServiceSpec, Volume } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { stripStackPrefix, STACK_LABEL } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { hasBoundServices, isServiceBoundTo } from '../volume/copies.js';
import { resolveNodeIndependentVolumeName } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { computeMountPurpose } from '../volume/purpose.js';
import { hasLocalData, type VolumeWarningContext } from './volume-context.js';

/** The data that a new volume lacks. */
interface LeftBehindData {
  /** The name of the old volume, and the name of its node, unless that was removed. */
  name: string;
  node: string | undefined;
  /** The name of the new volume. */
  next: string;
}

export interface VolumeRenameWarning {
  /**
   * The new volume. The caller must drop the warning if some node's engine already has this volume. The managers'
   * records cannot tell that.
   */
  source: string;
  text: string;
}

export function listRenamedVolumeWarnings(
  spec: ServiceSpec,
  before: ServiceSpec | null,
  context: VolumeWarningContext,
): string[] {
  return before
    ? listLocalMounts(spec).flatMap((mount) => listReplacedMountWarnings(spec, before, mount, context))
    : [];
}

/** Finds likely renames for a new service. `proposed` are all services of the change. */
export const listNewServiceRenames = (
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
  context: VolumeWarningContext,
): VolumeRenameWarning[] =>
  listLocalMounts(spec).flatMap((mount) => {
    const [text] = [
      ...listRenamedStackWarnings(spec, mount, context),
      ...listRenamedServiceWarnings(spec, mount, proposed, context),
    ];
    return text === undefined ? [] : { source: mount.source, text };
  });

function listReplacedMountWarnings(
  spec: ServiceSpec,
  before: ServiceSpec,
  mount: Mount,
  context: VolumeWarningContext,
): string[] {
  const { source, target } = mount;
  // A service that still mounts the old volume still has the data, for example in order to convert it.
  const droppedMounts = listLocalMounts(before).filter(
    (candidate) => !listLocalVolumes(spec.task_template).includes(candidate.source),
  );
  const old =
    droppedMounts.find((candidate) => candidate.target === target) ??
    droppedMounts.find((candidate) => isWithin(candidate.target, target) || isWithin(target, candidate.target));
  if (!old || listLocalVolumes(before.task_template).includes(source)) return [];
  const leftData = listSlotNumbers(before).flatMap((slot) => {
    const name = resolveSlotVolumeName(before, old.source, slot);
    const recordsWithName = context.volumes.filter((volume) => volume.name === name);
    const boundRecords = recordsWithName.filter((volume) => isServiceBoundTo(volume, spec.name));
    // If no record is bound to the service, it has always had several tasks. Its data is then in the per-node volumes
    // that are in use.
    const usedRecords =
      boundRecords.length > 0
        ? boundRecords
        : recordsWithName.filter((volume) => volume.in_use && !hasBoundServices(volume));
    return listLeftBehindData(usedRecords, resolveSlotVolumeName(spec, source, slot), context);
  });
  if (leftData.length === 0) return [];
  const keepAdvice =
    spec.labels[STACK_LABEL] === undefined
      ? `mount ${old.source} again with "swarm service update ${formatRemountFlags(mount, old)} ${shellQuote(spec.name)}"`
      : formatKeepNameAdvice(spec, mount, old.source);
  return [
    `${spec.name}: its new volume ${source} at ${target} starts empty, unless you have filled it. ` +
      `The data stays in ${formatLocations(leftData)}. To keep using it, ${keepAdvice}${formatCopyAdvice(leftData)}`,
  ];
}

/**
 * The names of a stack's volumes begin with the stack's name, so a stack that is deployed under another name finds none
 * of them.
 */
function listRenamedStackWarnings(spec: ServiceSpec, mount: Mount, context: VolumeWarningContext): string[] {
  const { source } = mount;
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined || !source.startsWith(`${stack}_`) || source.includes('{{')) return [];
  const suffix = `_${stripStackPrefix(stack, source)}`;
  const getStackName = ({ name }: { name: string }): string => name.slice(0, -suffix.length);
  // The names alone prove little, since many stacks have a service "db" with a volume "db". So the record's `purposes`
  // (which image has mounted the volume at which path) must match too. A record from an older version has no
  // `purposes`. It matches if its stack's name is similar to the new stack's name.
  const isSimilar = (volume: Volume): boolean =>
    stack.includes(getStackName(volume)) || getStackName(volume).includes(stack);
  const isSameKind = (volume: Volume): boolean =>
    volume.purposes.length > 0 ? volume.purposes.includes(computeMountPurpose(spec, mount)) : isSimilar(volume);
  const formerVolumes = context.volumes
    .filter((volume) => !volume.in_use && volume.name.endsWith(suffix) && isSameKind(volume))
    .filter((volume) => isServiceBoundTo(volume, `${getStackName(volume)}_${stripStackPrefix(stack, spec.name)}`))
    .sort((a, b) => Number(isSimilar(b)) - Number(isSimilar(a)) || b.updated_at.localeCompare(a.updated_at));
  const [leftData] = listLeftBehindData(formerVolumes, source, context);
  if (!leftData) return [];
  return [
    `${spec.name}: its new volume ${source} starts empty, unless you have filled it. The data of the former ` +
      `stack ${getStackName(leftData)} is in ${formatLocations([leftData])}. If this stack continues that one, ${formatKeepNameAdvice(spec, mount, leftData.name)}`,
  ];
}

/**
 * Warns if a service and its volume were both renamed. The old volume is then recognized by its record's `purposes`:
 * the same image has mounted it at the same path. It must also belong to a service that the deploy no longer contains.
 */
function listRenamedServiceWarnings(
  spec: ServiceSpec,
  mount: Mount,
  proposed: readonly ServiceSpec[],
  context: VolumeWarningContext,
): string[] {
  const { source, target } = mount;
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined || source.includes('{{')) return [];
  const isDroppedService = (service: string): boolean =>
    service.startsWith(`${stack}_`) && !proposed.some(({ name }) => name === service);
  const formerVolumes = context.volumes
    .filter(({ purposes }) => purposes.includes(computeMountPurpose(spec, mount)))
    // The record of a per-node volume lists no service.
    .filter(({ name, services }) =>
      services.length > 0 ? services.some(isDroppedService) : name.startsWith(`${stack}_`),
    )
    .filter(({ name }) => !proposed.some(({ task_template }) => listLocalVolumes(task_template).includes(name)))
    .sort((a, b) => b.updated_at.localeCompare(a.updated_at));
  const [leftData] = listLeftBehindData(formerVolumes, source, context);
  if (!leftData) return [];
  return [
    `${spec.name}: its new volume ${source} at ${target} starts empty, unless you have filled it. A service that this ` +
      `deploy lacks has such data in ${formatLocations([leftData])}. If this service continues that one, ${formatKeepNameAdvice(spec, mount, leftData.name)}`,
  ];
}

/** Returns the data in the `old` volumes, unless the managers already know of data under the name `newName`. */
function listLeftBehindData(
  old: readonly Volume[],
  newName: string | undefined,
  { volumes, nodes }: VolumeWarningContext,
): LeftBehindData[] {
  const isFilled = ({ name, has_data, has_driver, copies }: Volume): boolean =>
    name === newName && (has_data || has_driver || copies.length > 0);
  if (newName === undefined || volumes.some(isFilled)) return [];
  return old.filter(hasLocalData).map(({ name, node_id }) => {
    const dataNode = nodes.find(({ id }) => id === node_id);
    return { name, node: dataNode && getNodeName(dataNode), next: newName };
  });
}

function listLocalMounts({ task_template: task }: ServiceSpec): Mount[] {
  return task.container_spec.mounts.filter(
    ({ type, source }) => type === 'volume' && listLocalVolumes(task).includes(source),
  );
}

/**
 * Returns the slots whose volumes must be compared. One slot is enough unless a volume's name is a template, which may
 * differ for each slot.
 */
function listSlotNumbers({ mode, task_template: task }: ServiceSpec): number[] {
  const count = listLocalVolumes(task).some((source) => source.includes('{{')) ? mode.replicated?.replicas : 1;
  return Array.from({ length: count || 1 }, (_, index) => index + 1);
}
const resolveSlotVolumeName = (spec: ServiceSpec, source: string, slot: number): string | undefined =>
  resolveNodeIndependentVolumeName(source, { ...buildFirstSlotTask(spec), slot });

const formatLocations = (leftData: readonly LeftBehindData[]): string =>
  formatShortList([...new Set(leftData.map(({ name, node }) => `${name} on ${node ?? 'a removed node'}`))]);

/**
 * Returns advice on how to keep using the old volume `name`. If the new volume holds a local folder that the deploy
 * uploads, it has no entry under `volumes` yet, so the user must add one, which names that folder in `x-folder`.
 */
function formatKeepNameAdvice({ task_template: task }: ServiceSpec, { source }: Mount, name: string): string {
  const folder = task.container_spec.project_mounts.find(({ volume }) => volume === source);
  return folder
    ? `declare a top-level volume with "x-folder: ${folder.path}" and "name: ${name}"`
    : `give the volume "name: ${name}" in the stack file`;
}

/** `--mount-add` replaces a mount with the same target. */
function formatRemountFlags(current: Mount, { source, target }: Mount): string {
  const add = `--mount-add ${shellQuote(`source=${source},target=${target}`)}`;
  return current.target === target ? add : `--mount-rm ${shellQuote(current.target)} ${add}`;
}

function formatCopyAdvice([first]: readonly LeftBehindData[]): string {
  if (first?.node === undefined) return '';
  const refs = [first.name, first.next].map((name) => shellQuote(`${first.node}:${name}`));
  return `. Or copy it before this change, while the service is stopped: "swarm volume cp ${refs.join(' ')}"`;
}
