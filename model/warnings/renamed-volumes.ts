/** Warns when a service gets a new, empty volume although its data is in a volume with another name. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Mount, ServiceSpec, Volume } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { shortName, STACK_LABEL } from '../labels.js';
import { nodeName } from '../node/name.js';
import { localVolumes } from '../service/local-volumes.js';
import { isFollowed, isUsedBy } from '../volume/copies.js';
import { lastingName } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import { purposeOf } from '../volume/purpose.js';
import { hasLocalData, type VolumeFacts } from './volume-facts.js';

/** The data that a new volume lacks. */
interface Left {
  /** The name of the old volume, and the name of its node. */
  name: string;
  node: string;
  /** The name of the new volume. */
  next: string;
}

export interface Renaming {
  /**
   * The new volume. The warning does not apply if an engine already has this volume, which the store's records do not
   * show.
   */
  source: string;
  text: string;
}

export function renamedVolumeWarnings(spec: ServiceSpec, before: ServiceSpec | null, facts: VolumeFacts): string[] {
  return before ? localMounts(spec).flatMap((mount) => replacedWarnings(spec, before, mount, facts)) : [];
}

/** Finds likely renames for a new service. `proposed` are all services of the change. */
export const newServiceRenamings = (
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
  facts: VolumeFacts,
): Renaming[] =>
  localMounts(spec).flatMap((mount) => {
    const [text] = [...otherStackWarnings(spec, mount, facts), ...otherServiceWarnings(spec, mount, proposed, facts)];
    return text === undefined ? [] : { source: mount.source, text };
  });

function replacedWarnings(spec: ServiceSpec, before: ServiceSpec, mount: Mount, facts: VolumeFacts): string[] {
  const { source, target } = mount;
  // A service that still mounts the old volume still has the data, for example in order to convert it.
  const dropped = localMounts(before).filter((each) => !localVolumes(spec.task_template).includes(each.source));
  const old =
    dropped.find((each) => each.target === target) ??
    dropped.find((each) => isWithin(each.target, target) || isWithin(target, each.target));
  if (!old || localVolumes(before.task_template).includes(source)) return [];
  const left = slotsOf(before).flatMap((slot) => {
    const name = nameIn(before, old.source, slot);
    const named = facts.volumes.filter((volume) => volume.name === name);
    const own = named.filter((volume) => isUsedBy(volume, spec.name));
    // If a service has always had several tasks, each task uses the per-node volume of its node.
    const used = own.length > 0 ? own : named.filter((volume) => volume.in_use && !isFollowed(volume));
    return leftIn(used, nameIn(spec, source, slot), facts);
  });
  if (left.length === 0) return [];
  const keep =
    spec.labels[STACK_LABEL] === undefined
      ? `mount ${old.source} again with "swarm service update ${remount(mount, old)} ${shellQuote(spec.name)}"`
      : naming(spec, mount, old.source);
  return [
    `${spec.name}: its new volume ${source} at ${target} starts empty, unless you have filled it. ` +
      `The data stays in ${placesOf(left)}. To keep using it, ${keep}. ${copying(left)}`,
  ];
}

/**
 * The names of a stack's volumes begin with the stack's name, so a stack that is deployed under another name finds none
 * of them.
 */
function otherStackWarnings(spec: ServiceSpec, mount: Mount, facts: VolumeFacts): string[] {
  const { source } = mount;
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined || !source.startsWith(`${stack}_`) || source.includes('{{')) return [];
  const ending = `_${shortName(stack, source)}`;
  const stackOf = ({ name }: { name: string }): string => name.slice(0, -ending.length);
  // Many stacks have a service "db" with a volume "db". For an older record without `purposes`, a similar stack name is
  // the only further hint.
  const isSimilar = (volume: Volume): boolean => stack.includes(stackOf(volume)) || stackOf(volume).includes(stack);
  const isAkin = (volume: Volume): boolean =>
    volume.purposes.length > 0 ? volume.purposes.includes(purposeOf(spec, mount)) : isSimilar(volume);
  const former = facts.volumes
    .filter((volume) => !volume.in_use && volume.name.endsWith(ending) && isAkin(volume))
    .filter((volume) => isUsedBy(volume, `${stackOf(volume)}_${shortName(stack, spec.name)}`))
    .sort((a, b) => Number(isSimilar(b)) - Number(isSimilar(a)) || b.updated_at.localeCompare(a.updated_at));
  const [left] = leftIn(former, source, facts);
  if (!left) return [];
  return [
    `${spec.name}: its new volume ${source} starts empty, unless you have filled it. The data of the former ` +
      `stack ${stackOf(left)} is in ${placesOf([left])}. If this stack continues that one, ${naming(spec, mount, left.name)}`,
  ];
}

/**
 * If a service and its volume are both renamed, only the image and the mount's target show that they belong together.
 */
function otherServiceWarnings(
  spec: ServiceSpec,
  mount: Mount,
  proposed: readonly ServiceSpec[],
  facts: VolumeFacts,
): string[] {
  const { source, target } = mount;
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined || source.includes('{{')) return [];
  const hasLeft = (service: string): boolean =>
    service.startsWith(`${stack}_`) && !proposed.some(({ name }) => name === service);
  const former = facts.volumes
    .filter(({ purposes }) => purposes.includes(purposeOf(spec, mount)))
    // The record of a per-node volume lists no service.
    .filter(({ name, services }) => (services.length > 0 ? services.some(hasLeft) : name.startsWith(`${stack}_`)))
    .filter(({ name }) => !proposed.some(({ task_template }) => localVolumes(task_template).includes(name)))
    .sort((a, b) => b.updated_at.localeCompare(a.updated_at));
  const [left] = leftIn(former, source, facts);
  if (!left) return [];
  return [
    `${spec.name}: its new volume ${source} at ${target} starts empty, unless you have filled it. A service that this ` +
      `deploy lacks has such data in ${placesOf([left])}. If this service continues that one, ${naming(spec, mount, left.name)}`,
  ];
}

/** Returns the data in the `old` volumes, unless the managers already know of data under the name `next`. */
function leftIn(old: readonly Volume[], next: string | undefined, { volumes, nodes }: VolumeFacts): Left[] {
  const isFilled = ({ name, has_data, has_driver, copies }: Volume): boolean =>
    name === next && (has_data || has_driver || copies.length > 0);
  if (next === undefined || volumes.some(isFilled)) return [];
  return old.filter(hasLocalData).flatMap(({ name, node_id }) => {
    const home = nodes.find(({ id }) => id === node_id);
    return home ? [{ name, node: nodeName(home), next }] : [];
  });
}

function localMounts({ task_template: task }: ServiceSpec): Mount[] {
  return task.container_spec.mounts.filter(
    ({ type, source }) => type === 'volume' && localVolumes(task).includes(source),
  );
}

/** One slot is enough unless a volume's name is a template. */
function slotsOf({ mode, task_template: task }: ServiceSpec): number[] {
  const count = localVolumes(task).some((source) => source.includes('{{')) ? mode.replicated?.replicas : 1;
  return Array.from({ length: count || 1 }, (_, at) => at + 1);
}
const nameIn = (spec: ServiceSpec, source: string, slot: number): string | undefined =>
  lastingName(source, { ...firstTaskOf(spec), slot });

const placesOf = (left: readonly Left[]): string =>
  someOf([...new Set(left.map(({ name, node }) => `${name} on ${node}`))]);

/** A mounted folder of the project directory has no entry under `volumes` that could take the name. */
function naming({ task_template: task }: ServiceSpec, { source }: Mount, name: string): string {
  const folder = task.container_spec.project_mounts.find(({ volume }) => volume === source);
  return folder
    ? `declare a top-level volume with "x-folder: ${folder.path}" and "name: ${name}"`
    : `give the volume "name: ${name}" in the stack file`;
}

/** `--mount-add` replaces a mount with the same target. */
function remount(now: Mount, { source, target }: Mount): string {
  const add = `--mount-add ${shellQuote(`source=${source},target=${target}`)}`;
  return now.target === target ? add : `--mount-rm ${shellQuote(now.target)} ${add}`;
}

function copying([first]: readonly Left[]): string {
  if (!first) return '';
  const refs = [first.name, first.next].map((name) => shellQuote(`${first.node}:${name}`));
  return `Or copy it before this change, while the service is stopped: "swarm volume cp ${refs.join(' ')}"`;
}
