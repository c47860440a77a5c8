/**
 * Warns if tasks seem to share a volume, as they would on a single host, although each node gives them a separate copy.
 */
import { someOf } from '../../lib/some-of.js';
import type { ServiceSpec } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { localVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isBound, isSharedBy } from '../volume/binding.js';
import { isFollowed, isUsedBy } from '../volume/copies.js';
import { lastingName, volumeNamesOf, writesTo } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import { specsAfter, type Proposal, type RuleAccess } from './proposal.js';
import { hasLocalData, nodesFor, volumeFacts, type VolumeFacts } from './volume-facts.js';

/** A volume that several tasks of a service mount, each on its own node. */
interface Unshared {
  spec: ServiceSpec;
  before: ServiceSpec | null;
  source: string;
  name: string;
}

export async function unsharedVolumeWarnings(proposal: Proposal, access: RuleAccess): Promise<string[]> {
  const all = proposal.services.flatMap(({ spec, before }) => unsharedOf(spec, before));
  if (all.length === 0) return [];
  const facts = await volumeFacts(access);
  const local = all.filter(({ name }) => !facts?.volumes.some((volume) => volume.name === name && volume.has_driver));
  const needsOthers = facts && local.some(({ spec, name }) => isJob(spec) || !writes(spec, name));
  const specs = needsOthers ? await specsAfter(proposal, access) : [];
  return local.flatMap((one) =>
    about(one, whatChanges(one) ?? (facts && (whatIsLeft(one, facts) ?? whatDiverges(one, specs, facts)))),
  );
}

/** For a change of only the number of replicas, which needs no query of the cluster. */
export const scaledVolumeWarnings = (spec: ServiceSpec, before: ServiceSpec): string[] =>
  unsharedOf(spec, before).flatMap((one) => about(one, whatChanges(one)));

const about = ({ spec }: Unshared, danger: string | undefined): string[] => (danger ? [`${spec.name}: ${danger}`] : []);

/** Ignores global services, whose purpose is to have something on each node. */
function unsharedOf(spec: ServiceSpec, before: ServiceSpec | null): Unshared[] {
  if (spec.mode.global ?? spec.mode.global_job) return [];
  const first = firstTaskOf(spec);
  return localVolumes(spec.task_template).flatMap((source) => {
    const name = lastingName(source, first);
    return name === undefined || isBound(spec, source, first) || isSettingsFile(spec, source)
      ? []
      : [{ spec, before, source, name }];
  });
}

/** A single mounted project file is rarely written to, and each node gets the same content. */
const isSettingsFile = ({ task_template: { container_spec } }: ServiceSpec, source: string): boolean =>
  container_spec.project_mounts.some(({ volume, file, is_data }) => volume === source && file !== '' && !is_data);

/** Describes what the service loses if its tasks were bound to one copy of the volume until now. */
function whatChanges({ spec, before, source }: Unshared): string | undefined {
  if (!before || !localVolumes(before.task_template).includes(source)) return undefined;
  if (isSharedBy(before, source))
    return `without x-shared, its tasks go on where they run, but no longer wait for the volume ${source} or move with it. One that starts on another node gets an empty volume there`;
  if (isJob(spec) || before.mode.replicated?.replicas !== 1 || !isBound(before, source, firstTaskOf(before)))
    return undefined;
  return `replicas on other nodes get an empty volume ${source}, and with several replicas no task waits for its data. With one replica again, the task returns to the first copy, and the others are split. ${remedy(spec, source)}`;
}

/**
 * Describes the case that constraints exclude all nodes on which the replicas have written, whether or not tasks run.
 */
function whatIsLeft({ spec, source, name }: Unshared, facts: VolumeFacts): string | undefined {
  if (isJob(spec) || !writes(spec, name) || isDispensable(spec, source)) return undefined;
  const own = facts.volumes.filter(
    (volume) => volume.name === name && hasLocalData(volume) && (!isFollowed(volume) || isUsedBy(volume, spec.name)),
  );
  const homes = facts.nodes.filter(({ id }) => own.some(({ node_id }) => node_id === id));
  const allowed = nodesFor(spec, facts);
  if (homes.length === 0 || allowed.length === 0 || homes.some((home) => allowed.includes(home))) return undefined;
  return `the data of its volume ${name} is on ${someOf(homes.map(nodeName))}, which its constraints exclude. So all replicas start empty. With "x-shared: true" on the volume, they wait for it, and "swarm volume move" takes it along`;
}

/** `specs` are the specs of all services. */
function whatDiverges(one: Unshared, specs: readonly ServiceSpec[], facts: VolumeFacts): string | undefined {
  const { spec, source, name } = one;
  if (isDispensable(spec, source)) return undefined;
  const others = specs.filter((other) => other.name !== spec.name && mounts(other, name));
  // A job runs where the service's data is.
  if (isJob(spec) && others.some((other) => !isJob(other))) return undefined;
  const writers = writes(spec, name) ? [spec] : others.filter((other) => writes(other, name));
  const nodes = new Set([spec, ...writers].flatMap((each) => nodesFor(each, facts)));
  if (writers.length === 0 || nodes.size < 2) return undefined;
  return writers.includes(spec)
    ? `its tasks write to the volume ${source}, but each node has its own copy of it. So a task does not see what those on other nodes write, and starts empty on a new node. ${remedy(spec, source)}. If the data is dispensable, say so with "x-on-loss: empty"`
    : `its tasks read the volume ${source}, which ${someOf(writers.map((writer) => writer.name))} writes. But each node has its own copy, so those on other nodes do not see the files. ${remedy(spec, source)}`;
}

function remedy({ task_template }: ServiceSpec, source: string): string {
  const path = task_template.container_spec.project_mounts.find(({ volume }) => volume === source)?.path;
  return path === undefined
    ? `To let them share files on one node, give the volume "x-shared: true", or use --shared-volume ${source}`
    : `If they only read ${path}, mount it with ":ro". To let them share it on one node, add a top-level volume with "x-folder: ${path}" and "x-shared: true"`;
}

const isDispensable = ({ volumes }: ServiceSpec, source: string): boolean =>
  volumes.some((policy) => policy.source === source && policy.on_loss === 'empty');
const writes = (spec: ServiceSpec, name: string): boolean => writesTo(firstTaskOf(spec), name);
const mounts = (spec: ServiceSpec, name: string): boolean => volumeNamesOf(firstTaskOf(spec)).includes(name);
