/**
 * Finds the volumes of which a service's tasks have a separate copy on each node, although their file does not say so
 * of the volume: it only spreads the replicas, or they have had their copies before.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import type { ServerKind } from '../directories/servers.js';
import { toWorkload } from '../directories/sharing.js';
import { holdsData } from '../directories/state.js';
import { isWritten } from '../directories/write-records.js';
import { getNodeName } from '../node/name.js';
import { createQuestion, type Question } from '../questions/question.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isBoundToVolume, isSharedBy } from '../volume/binding.js';
import { hasBoundServices, isServiceBoundTo } from '../volume/copies.js';
import { declaresCopies } from '../volume/default-sharing.js';
import { resolveNodeIndependentVolumeName, listNodeIndependentVolumeNames, writesToVolume } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { fetchSpecsAfterChanges, type ProposedChanges, type WarningRuleAccess } from './proposal.js';
import type { Risk } from './risk.js';
import { fetchChangesWithSharing } from './sharing-proposal.js';
import { hasLocalData, listAllowedNodes, fetchVolumeContext, type VolumeWarningContext } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

/** A volume that several tasks of a service mount, each on its own node. */
interface UnsharedVolume {
  spec: ServiceSpec;
  before: ServiceSpec | null;
  source: string;
  name: string;
}

export async function listUnsharedVolumeRisks(changes: ProposedChanges, access: WarningRuleAccess): Promise<Risk[]> {
  const proposal = await fetchChangesWithSharing(changes, access);
  const all = proposal.services.flatMap(({ spec, before }) => listUnsharedVolumes(spec, before));
  if (all.length === 0) return [];
  const context = await fetchVolumeContext(access);
  // A volume with a driver is not local, so it needs no warning.
  const localVolumes = all.filter(
    ({ name }) => !context.volumes.some((volume) => volume.name === name && volume.has_driver),
  );
  const needsOtherSpecs = localVolumes.some(({ spec, name }) => isJob(spec) || !specWritesVolume(spec, name));
  const specs = needsOtherSpecs ? await fetchSpecsAfterChanges(proposal, access) : [];
  return localVolumes.flatMap((unshared): Risk | Risk[] => {
    const question = findQuestion(unshared, context);
    if (question) return question;
    if (declaresCopies(unshared.spec, unshared.source))
      return toWarnings(unshared, describeExcludedData(unshared, context));
    const text =
      describeLostBinding(unshared) ??
      describeExcludedData(unshared, context) ??
      describeDivergence(unshared, specs, context);
    return toWarnings(unshared, text);
  });
}

const toWarnings = ({ spec }: UnsharedVolume, text: string | undefined): Warning[] =>
  text ? [createWarning('volume_per_node', `${spec.name}: ${text}`)] : [];

/**
 * Asks only if tasks have written to the volume, and the change is what lets others start without those files. A
 * database's second replica would answer queries from an empty copy, so it is asked about whatever the volume's keys say.
 */
function findQuestion(unshared: UnsharedVolume, context: VolumeWarningContext): Question | undefined {
  const { spec, before, source, name } = unshared;
  const isWrittenOn = ({ description }: Node): boolean =>
    description?.write_records.some((record) => record.volume === name && isWritten(record)) ?? false;
  const writtenNodes = context.nodes.filter(isWrittenOn);
  const server = findServer(spec, source);
  const hasDatabaseFiles = writtenNodes.some(({ description }) =>
    description?.write_records.some((record) => record.volume === name && record.database !== ''),
  );
  const isServer = server ? !(server.mayBeCache && isDispensable(spec, source)) : hasDatabaseFiles;
  const isDatabase = isServer && !spec.quorum?.group;
  if (!isDatabase && (writtenNodes.length === 0 || isDispensable(spec, source) || isCache(spec, source)))
    return undefined;
  const allowedNodes = listAllowedNodes(spec, context);
  const reachesEmptyNode =
    writtenNodes.length === 0 ? allowedNodes.length > 1 : allowedNodes.some((node) => !writtenNodes.includes(node));
  const wasDeclared = before !== null && declaresCopies(before, source);
  const split = reachesEmptyNode && (isDatabase || !wasDeclared) ? describeLostBinding(unshared) : undefined;
  if (split) return createQuestion('SPLIT_DATA', [spec.name], `${spec.name}: ${split}`);
  const wasExcluded = before && describeExcludedData({ ...unshared, spec: before }, context) !== undefined;
  const excluded = wasExcluded ? undefined : describeExcludedData(unshared, context);
  return excluded ? createQuestion('EMPTY_DATA', [spec.name], `${spec.name}: ${excluded}`) : undefined;
}

function isCache(spec: ServiceSpec, source: string): boolean {
  const task = buildFirstSlotTask(spec);
  return !task.spec.container_spec.mounts.some(
    (mount) => mount.source === source && holdsData(task, mount.target, false),
  );
}

/** Ignores global services, whose purpose is to have something on each node. */
function listUnsharedVolumes(spec: ServiceSpec, before: ServiceSpec | null): UnsharedVolume[] {
  if (spec.mode.global ?? spec.mode.global_job) return [];
  const first = buildFirstSlotTask(spec);
  return listLocalVolumes(spec.task_template).flatMap((source) => {
    const name = resolveNodeIndependentVolumeName(source, first);
    return name === undefined || isBoundToVolume(spec, source, first) || isSettingsFile(spec, source)
      ? []
      : [{ spec, before, source, name }];
  });
}

/**
 * Whether the volume holds a single local file that the deploy uploads. Such a file is rarely written to, and each node
 * gets the same content. `project_mounts` lists the uploaded files and folders, and `is_data` marks those that only
 * tasks write.
 */
const isSettingsFile = ({ task_template: { container_spec } }: ServiceSpec, source: string): boolean =>
  container_spec.project_mounts.some(({ volume, file, is_data }) => volume === source && file !== '' && !is_data);

/** Describes what the service loses if its tasks were bound to one copy of the volume until now. */
function describeLostBinding({ spec, before, source }: UnsharedVolume): string | undefined {
  if (!before || !listLocalVolumes(before.task_template).includes(source)) return undefined;
  if (isSharedBy(before, source))
    return `its tasks go on where they run, but no longer share the volume ${source}, wait for it or move with it. One that starts on another node gets an empty volume there`;
  if (
    isJob(spec) ||
    before.mode.replicated?.replicas !== 1 ||
    !isBoundToVolume(before, source, buildFirstSlotTask(before))
  )
    return undefined;
  return `replicas on other nodes get an empty volume ${source}, and with several replicas no task waits for its data. With one replica again, the task returns to the first copy, and the others are split. ${formatSharingAdvice(spec, source)}`;
}

/**
 * Describes the case that constraints exclude all nodes on which the replicas have written, whether or not tasks run.
 */
function describeExcludedData(
  { spec, source, name }: UnsharedVolume,
  context: VolumeWarningContext,
): string | undefined {
  if (isJob(spec) || !specWritesVolume(spec, name) || isDispensable(spec, source)) return undefined;
  const copies = context.volumes.filter(
    (volume) =>
      volume.name === name &&
      hasLocalData(volume) &&
      (!hasBoundServices(volume) || isServiceBoundTo(volume, spec.name)),
  );
  const dataNodes = context.nodes.filter(({ id }) => copies.some(({ node_id }) => node_id === id));
  const allowed = listAllowedNodes(spec, context);
  if (dataNodes.length === 0 || allowed.length === 0 || dataNodes.some((node) => allowed.includes(node)))
    return undefined;
  const advice =
    formatDatabaseAdvice(spec, source) ??
    'With "x-shared: true" on the volume, they wait for it, and "swarm volume move" takes it along';
  return `the data of its volume ${name} is on ${formatShortList(dataNodes.map(getNodeName))}, which its constraints exclude. So all replicas start empty. ${advice}`;
}

/**
 * Describes the case that tasks on different nodes would not see each other's writes. `specs` are the specs of all
 * services.
 */
function describeDivergence(
  unshared: UnsharedVolume,
  specs: readonly ServiceSpec[],
  context: VolumeWarningContext,
): string | undefined {
  const { spec, source, name } = unshared;
  const others = specs.filter((other) => other.name !== spec.name && specMountsVolume(other, name));
  // No warning for a job whose volume a service also mounts, since the job is placed where that service's data is.
  if (isJob(spec) && others.some((other) => !isJob(other))) return undefined;
  const writers = specWritesVolume(spec, name) ? [spec] : others.filter((other) => specWritesVolume(other, name));
  const nodes = new Set([spec, ...writers].flatMap((user) => listAllowedNodes(user, context)));
  if (writers.length === 0 || nodes.size < 2) return undefined;
  return writers.includes(spec)
    ? `its tasks write to the volume ${source}, but each node has its own copy of it. So a task does not see what those on other nodes write, and starts empty on a new node. ${formatDatabaseAdvice(spec, source) ?? `${formatSharingAdvice(spec, source)}. If they need no common data, say so with "x-shared: false"`}`
    : `its tasks read the volume ${source}, which ${formatShortList(writers.map((writer) => writer.name))} writes. But each node has its own copy, so those on other nodes do not see the files. ${formatSharingAdvice(spec, source)}`;
}

/** Returns the database server that has its data on the volume. */
function findServer(spec: ServiceSpec, source: string): ServerKind | undefined {
  const { server, mounts } = toWorkload(buildFirstSlotTask(spec), { spec });
  const hasData = mounts.some((mount) => mount.source === source && mount.mayConflict && mount.dataPath !== undefined);
  return hasData ? server?.kind : undefined;
}

function formatDatabaseAdvice(spec: ServiceSpec, source: string): string | undefined {
  const server = findServer(spec, source);
  return (
    server &&
    `${server.name} servers cannot share their files, so use one replica. For a separate database in each, put {{.Task.Slot}} into the volume's name`
  );
}

function formatSharingAdvice(spec: ServiceSpec, source: string): string {
  const databaseAdvice = formatDatabaseAdvice(spec, source);
  if (databaseAdvice !== undefined) return databaseAdvice;
  const path = spec.task_template.container_spec.project_mounts.find(({ volume }) => volume === source)?.path;
  return path === undefined
    ? `To let them share files on one node, give the volume "x-shared: true", or use --shared-volume ${source}`
    : `If they only read ${path}, mount it with ":ro". To let them share it on one node, add a top-level volume with "x-folder: ${path}" and "x-shared: true"`;
}

const isDispensable = ({ volumes }: ServiceSpec, source: string): boolean =>
  volumes.some((policy) => policy.source === source && policy.on_loss === 'empty');
const specWritesVolume = (spec: ServiceSpec, name: string): boolean => writesToVolume(buildFirstSlotTask(spec), name);
const specMountsVolume = (spec: ServiceSpec, name: string): boolean =>
  listNodeIndependentVolumeNames(buildFirstSlotTask(spec)).includes(name);
