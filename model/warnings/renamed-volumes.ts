/** Warns when a service gets a new, empty volume although its data is in one with another name. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Mount, ServiceSpec, Volume } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { shortName, STACK_LABEL } from '../labels.js';
import { nodeName } from '../node/name.js';
import { localVolumes } from '../service/local-volumes.js';
import { isFollowed } from '../volume/copies.js';
import { lastingName } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import { isUsedBy } from '../volume/copies.js';
import { hasLocalData, type VolumeFacts } from './volume-facts.js';

/** The data that a new volume lacks. */
interface Left {
  /** The name of the old volume, and that of its node. */
  name: string;
  node: string;
  /** The name of the new volume. */
  next: string;
}

export function renamedVolumeWarnings(spec: ServiceSpec, before: ServiceSpec | null, facts: VolumeFacts): string[] {
  return localMounts(spec).flatMap((mount) =>
    before ? replacedWarnings(spec, before, mount, facts) : otherStackWarnings(spec, mount, facts),
  );
}

function replacedWarnings(spec: ServiceSpec, before: ServiceSpec, mount: Mount, facts: VolumeFacts): string[] {
  const { source, target } = mount;
  // A service that still mounts the old volume has its data, as when it converts them.
  const dropped = localMounts(before).filter((each) => !localVolumes(spec.task_template).includes(each.source));
  const old =
    dropped.find((each) => each.target === target) ??
    dropped.find((each) => isWithin(each.target, target) || isWithin(target, each.target));
  if (!old || localVolumes(before.task_template).includes(source)) return [];
  const left = slotsOf(before).flatMap((slot) => {
    const name = nameIn(before, old.source, slot);
    const named = facts.volumes.filter((volume) => volume.name === name);
    const own = named.filter((volume) => isUsedBy(volume, spec.name));
    // The tasks of a service that never had just one use the copies of their nodes.
    const used = own.length > 0 ? own : named.filter((volume) => volume.in_use && !isFollowed(volume));
    return leftIn(used, nameIn(spec, source, slot), facts);
  });
  if (left.length === 0) return [];
  const keep =
    spec.labels[STACK_LABEL] === undefined
      ? `mount ${old.source} again with "swarm service update ${remount(mount, old)} ${shellQuote(spec.name)}"`
      : naming(old.source);
  return [
    `${spec.name}: its new volume ${source} at ${target} starts empty, unless you have filled it. ` +
      `The data stays in ${placesOf(left)}. To keep using it, ${keep}. ${copying(left)}`,
  ];
}

/** The names of a stack's volumes begin with its own, so a stack that is deployed under another name finds none. */
function otherStackWarnings(spec: ServiceSpec, { source }: Mount, facts: VolumeFacts): string[] {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined || !source.startsWith(`${stack}_`) || source.includes('{{')) return [];
  const ending = `_${shortName(stack, source)}`;
  const stackOf = ({ name }: Volume): string => name.slice(0, -ending.length);
  const former = facts.volumes
    .filter((volume) => !volume.in_use && volume.name.endsWith(ending))
    .filter((volume) => isUsedBy(volume, `${stackOf(volume)}_${shortName(stack, spec.name)}`));
  return former.flatMap((volume) =>
    leftIn([volume], source, facts).map(
      (left) =>
        `${spec.name}: its new volume ${source} starts empty, unless you have filled it. The data of the former ` +
        `stack ${stackOf(volume)} is in ${placesOf([left])}. If this stack continues that one, ${naming(left.name)}`,
    ),
  );
}

/** Returns the data of `old`, unless the managers know some under the name `next`. */
function leftIn(old: readonly Volume[], next: string | undefined, { volumes, nodes }: VolumeFacts): Left[] {
  const isFilled = ({ name, has_data, shared, copies }: Volume): boolean =>
    name === next && (has_data || shared || copies.length > 0);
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

/** One is enough unless a name is a template. */
function slotsOf({ mode, task_template: task }: ServiceSpec): number[] {
  const count = localVolumes(task).some((source) => source.includes('{{')) ? mode.replicated?.replicas : 1;
  return Array.from({ length: count || 1 }, (_, at) => at + 1);
}
const nameIn = (spec: ServiceSpec, source: string, slot: number): string | undefined =>
  lastingName(source, { ...firstTaskOf(spec), slot });

const placesOf = (left: readonly Left[]): string =>
  someOf([...new Set(left.map(({ name, node }) => `${name} on ${node}`))]);

const naming = (source: string): string => `give the volume "name: ${source}" in the stack file`;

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
