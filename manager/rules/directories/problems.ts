/**
 * Finds the problems that a change of services would cause for data directories (volumes and host folders): two servers
 * on one directory, or a switch to older data. Deploy plans use this to refuse the change early. Pure.
 */
import { groupBy } from '../../../lib/group-by.js';
import { mapInSteps, type Steps } from '../../../lib/slices.js';
import { someOf } from '../../../lib/some-of.js';
import { hasDefault } from '../../../model/defaults.js';
import {
  areOverlapping,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  listDirectoryMounts,
  type DirectoryMount,
} from '../../../model/directories/directory.js';
import { adviseOnProjectVolume, describeOlderData, type OlderData } from '../../../model/directories/older-data.js';
import {
  adviseOnConflict,
  adviseOnSharing,
  describeConflict,
  describeWorkload,
  findOverlaps,
  isConflict,
  type MountOverlap,
  type Workload,
} from '../../../model/directories/sharing.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { occupies } from '../../../model/task/state.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import { nodesFor } from '../../../model/warnings/volume-facts.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import type { Node, Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import {
  type ViewAtTime,
  describeUnacceptedData,
  findReplacements,
  findSwitchToOlderData,
  findUnacceptedData,
  hasSameDirectories,
  needsConsent,
  withoutServices,
} from './older-data.js';
import { isSharedStorage } from './storage.js';

export interface ServiceChange {
  /** The specifications to create, or to update if a service has the same name. */
  specs: readonly ServiceSpec[];
  remove_services: readonly string[];
}

/** A service as it would be after the change. */
interface Candidate {
  spec: ServiceSpec;
  workload: Workload;
  /** The current workload, or undefined if the service is new or currently has no replicas. */
  before: Workload | undefined;
  /** The nodes on which the service's tasks may run. */
  nodes: readonly Node[];
  /** Whether the service currently has a task on these directories. */
  isPlaced: boolean;
}

interface Finding {
  own: Candidate;
  other: Candidate;
  overlap: MountOverlap;
  /** Whether the two services had this overlap before the change. */
  isPresent: boolean;
}

export function* findDataProblems(moment: ViewAtTime, change: ServiceChange): Steps<DataProblem[]> {
  const ofSharing = yield* findSharingProblems(moment.view, change);
  const after = { ...moment, view: withoutServices(moment.view, change.remove_services) };
  const ofAge = yield* mapInSteps(change.specs, (spec) => findAgeProblems(after, spec));
  return [...ofSharing, ...ofAge.flat()];
}

function findAgeProblems({ view, now }: ViewAtTime, spec: ServiceSpec): DataProblem[] {
  const stored = view.services.byName(spec.name);
  if (stored && hasSameDirectories(stored.spec, spec))
    return findUnacceptedData(view, stored).map((found) => ({
      kind: 'warning',
      text: describeUnacceptedData(found, spec),
    }));
  const switches = findSwitchToOlderData(view, stored, spec);
  const replaced = findReplacements(view, stored, spec)
    .filter(({ target }) => !switches.some((found) => found.target === target))
    .flatMap((found) => warnOfReplacement(view, stored, found));
  const older = switches.map((found): DataProblem => {
    const text = [describeOlderData(found, now), ...adviseOnProjectVolume(found)].join('. ');
    return needsConsent(view, found) ? { kind: 'older_data', text } : { kind: 'warning', text };
  });
  return [...replaced, ...older];
}

/**
 * Warns that a service gets a volume in place of the one with its data. An empty volume that replaces a currently
 * mounted one is reported by model/warnings/renamed-volumes.ts instead.
 */
function warnOfReplacement(view: StoreView, stored: Service | undefined, found: OlderData): DataProblem[] {
  const { service, directory, target, newer } = found;
  if (isHostFolder(directory) || isHostFolder(newer)) return [];
  const hasData = [...view.volumes.byName(directory.volume)].some(({ has_data }) => has_data);
  if (!hasData && stored && localVolumes(stored.spec.task_template).includes(newer.volume)) return [];
  const state = hasData ? 'has data that it has not written' : 'starts empty, unless you have filled it';
  const text = `${service}: its new ${formatDirectory(directory)} at ${target} ${state}. Its last data stays in the ${formatDirectory(newer)} on ${newer.node}`;
  return [{ kind: 'warning', text }];
}

export function* findSharingProblems(view: StoreView, { specs, remove_services }: ServiceChange): Steps<DataProblem[]> {
  const isListed = (spec: ServiceSpec): boolean =>
    spec.task_template.container_spec.mounts.length > 0 && hasReplicas(spec);
  const proposed = yield* mapInSteps(specs.filter(isListed), (spec) => describeCandidate(view, spec));
  if (proposed.length === 0) return [];
  const replaced = new Set([...remove_services, ...specs.map(({ name }) => name)]);
  const others = [...view.services.values()].filter(({ spec }) => isListed(spec) && !replaced.has(spec.name));
  const links = new Set(
    [...view.nodes.values()].flatMap(({ host_paths }) =>
      host_paths.flatMap(({ path, real_path }) => (real_path === '' ? [] : path)),
    ),
  );
  const mayOverlap = (a: readonly DirectoryMount[], b: readonly DirectoryMount[]): boolean =>
    a.some(({ directory: x }) =>
      b.some(
        ({ directory: y }) => areOverlapping(x, y) || [x, y].some((one) => isHostFolder(one) && links.has(one.path)),
      ),
    );
  const mounted = proposed.flatMap(({ workload }) => workload.mounts);
  const near = yield* mapInSteps(others, ({ id, spec }) =>
    mayOverlap(mounted, listDirectoryMounts(firstTaskOf(spec, id))) ? [describeCandidate(view, spec)] : [],
  );
  const staying = near.flat();
  // Of two proposed services, the one that is already running owns the directory.
  proposed.sort((a, b) => Number(b.isPlaced) - Number(a.isPlaced) || Number(!a.before) - Number(!b.before));
  const found = yield* mapInSteps(proposed.entries(), ([at, own]) =>
    [...staying, ...proposed.slice(0, at)]
      .filter((other) => mayOverlap(own.workload.mounts, other.workload.mounts))
      .flatMap((other) => compareCandidates(own, other)),
  );
  const findings = found.flat();
  const rest = findings.filter((finding) => !isRefusable(view, finding));
  // Report one conflict per mount, preferring the service that owns the directory over one that only waits for it.
  const byMount = groupBy(
    findings
      .filter((finding) => isRefusable(view, finding))
      .sort((a, b) => Number(b.other.isPlaced) - Number(a.other.isPlaced)),
    ({ own, overlap, isPresent }) => `${own.spec.name} ${overlap.own.target} ${isPresent}`,
  );
  const conflicts = [...byMount.values()].flatMap((all) => all.slice(0, 1));
  return [
    ...conflicts.map(({ own, other, overlap, isPresent }): DataProblem => {
      const isSecond = !own.isPlaced || other.isPlaced;
      const sides = isSecond
        ? ([own.workload, other.workload, overlap] as const)
        : ([other.workload, own.workload, { ...overlap, own: overlap.other, other: overlap.own }] as const);
      return {
        kind: isPresent ? 'warning' : 'second_server',
        text: `${describeConflict(...sides)}. ${adviseOnConflict(...sides)}`,
      };
    }),
    ...[...warnOfOtherStacks(rest), ...warnOfUnknownPrograms(rest)].map((text): DataProblem => ({
      kind: 'warning',
      text,
    })),
  ];
}

/** A stopped service counts, since it keeps its directories. */
const hasReplicas = ({ mode }: ServiceSpec): boolean => mode.replicated?.replicas !== 0;

function describeCandidate(view: StoreView, spec: ServiceSpec): Candidate {
  const stored = view.services.byName(spec.name);
  const describe = (one: ServiceSpec): Workload => describeWorkload(firstTaskOf(one, stored?.id), one);
  const allowed = nodesFor(spec, { nodes: [...view.nodes.values()] });
  const tasks = stored && hasSameDirectories(stored.spec, spec) ? [...view.tasks.byService(stored.id)] : [];
  const present = allowed.filter(({ id }) => tasks.some((task) => task.node_id === id && occupies(task)));
  return {
    spec,
    workload: describe(spec),
    before: stored && hasReplicas(stored.spec) ? describe(stored.spec) : undefined,
    nodes: present.length > 0 ? present : allowed,
    isPlaced: present.length > 0,
  };
}

function compareCandidates(own: Candidate, other: Candidate): Finding[] {
  const ofOther = new Set(other.nodes);
  const common = own.nodes.filter((node) => ofOther.has(node));
  const hasFolders = own.workload.mounts.some(({ directory }) => isHostFolder(directory));
  const compare = (a: Workload, b: Workload): MountOverlap[] => {
    if (common.length > 0)
      return (hasFolders ? common : common.slice(0, 1)).flatMap((node) => findOverlaps(a, b, node));
    return findOverlaps(a, b).filter((overlap) => isSharedStorage(overlap, own.nodes, other.nodes));
  };
  const overlaps = compare(own.workload, other.workload);
  const earlier = overlaps.length > 0 && own.before && other.before ? compare(own.before, other.before) : [];
  const distinct = new Map(overlaps.map((one) => [`${one.verdict} ${one.own.target}`, one]));
  return [...distinct.values()].map((overlap) => ({
    own,
    other,
    overlap,
    isPresent: earlier.some(
      (one) => one.verdict === overlap.verdict && isSameDirectory(one.own.directory, overlap.own.directory),
    ),
  }));
}

const isOfOtherStack = ({ own, other }: Finding): boolean =>
  own.workload.stack !== undefined && other.workload.stack !== undefined && own.workload.stack !== other.workload.stack;

/**
 * Whether a plan refuses the overlap. Under the defaults of 0.18, plans also refuse a copy of a service in another
 * stack, although the scheduler would place it.
 */
function isRefusable(view: StoreView, finding: Finding): boolean {
  const { overlap } = finding;
  const cluster = view.cluster();
  const isCopyOnVolume = overlap.verdict === 'copy' && isOfOtherStack(finding) && overlap.own.isLocalVolume;
  return (
    isConflict(overlap, cluster) ||
    (isCopyOnVolume && cluster !== undefined && hasDefault(cluster, 'one_server_per_volume'))
  );
}

/**
 * Warns about directories that another stack writes to. This happens when a stack file with a fixed volume `name` or a
 * relative path is deployed twice. Sharing that is clearly intended is reported only when it is new.
 */
function warnOfOtherStacks(findings: readonly Finding[]): string[] {
  const named = findings.filter((finding) => {
    const { verdict, own, other } = finding.overlap;
    if (!isOfOtherStack(finding) || !other.isWritable || (isHostFolder(own.directory) && !own.isWritable)) return false;
    return !finding.isPresent || verdict !== 'shared' || (own.mayConflict && !isHostFolder(own.directory));
  });
  return [...groupBy(named, ({ overlap }) => formatDirectory(overlap.own.named))].map(([directory, all]) => {
    const writers = new Set(all.map(({ other: { workload } }) => `${workload.service} of stack ${workload.stack}`));
    const risk = all.some(({ overlap }) => overlap.verdict !== 'shared')
      ? ' Two servers on the same files can destroy them.'
      : '';
    const way = all.some(({ overlap }) => isHostFolder(overlap.own.named))
      ? 'deploy from another folder, or use a volume'
      : 'give the volume another "name", or none';
    return `${directory} is written by ${someOf([...writers])}.${risk} For separate data, ${way}`;
  });
}

function warnOfUnknownPrograms(findings: readonly Finding[]): string[] {
  return findings
    .filter((finding) => !isOfOtherStack(finding) && !finding.isPresent && finding.overlap.verdict !== 'shared')
    .map(
      ({ own, other, overlap }) =>
        `${own.spec.name} and ${other.spec.name} both write to the ${formatDirectory(overlap.own.named)}. ` +
        `Two servers on the same files can destroy them. ${adviseOnSharing(overlap.own)}`,
    );
}
