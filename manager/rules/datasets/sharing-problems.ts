/**
 * Finds the directories (volumes and host folders) on which a change of services would put two servers.
 * A "workload" describes a service's program and the directories that it
 * mounts. Deploy plans use this to refuse the change early. Pure.
 */
import { mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { formatShortList } from '../../../lib/short-list.js';
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import {
  areOverlapping,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  listDirectoryMounts,
  type DirectoryMount,
} from '../../../model/directories/directory.js';
import {
  expectsNoOtherWriter,
  adviseOnConflict,
  describeConflict,
  toWorkload,
  findMountOverlaps,
  formatSharingAdvice,
  hasServerData,
  isConflict,
  isSharedStorage,
  type MountOverlap,
  type Workload,
} from '../../../model/directories/sharing.js';
import { hasDefaultCommand, haveSameCommand } from '../../../model/directories/programs.js';
import { hasSameDirectories } from '../../../model/directories/write-records.js';
import { assumeSharedPaths } from '../../../model/host-paths/entries.js';
import { occupiesNode } from '../../../model/task/state.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { listAllowedNodes } from '../../../model/warnings/volume-context.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import { createWarning } from '../../../model/warnings/warning.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import type { Node, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** A service as it would be after the change. */
interface ServiceAfterChange {
  spec: ServiceSpec;
  workload: Workload;
  /** The current workload, or undefined if the service is new or currently has no replicas. */
  before: Workload | undefined;
  /** The nodes on which the service's tasks may run. */
  nodes: readonly Node[];
  /** Whether the service currently has a task on these directories. */
  isPlaced: boolean;
}

interface OverlapFinding {
  own: ServiceAfterChange;
  other: ServiceAfterChange;
  overlap: MountOverlap;
  /** Whether the two services had this overlap before the change. */
  existsAlready: boolean;
}

/**
 * Returns at most one problem for each directory that several services would mount. A new second server has the kind
 * 'second_server', and everything else is a warning.
 */
export function* findSharingProblems(
  view: StoreView,
  { specs, remove_services }: ProposedServices,
): PausableWork<DataProblem[]> {
  const isRelevant = (spec: ServiceSpec): boolean =>
    spec.task_template.container_spec.mounts.length > 0 && hasReplicas(spec);
  const nodes = [...view.nodes.values()].map(assumeSharedPaths(view.nodes.values()));
  const proposed = yield* mapInSteps(specs.filter(isRelevant), (spec) => predictServiceAfterChange(view, spec, nodes));
  if (proposed.length === 0) return [];
  const replaced = new Set([...remove_services, ...specs.map(({ name }) => name)]);
  const others = [...view.services.values()].filter(({ spec }) => isRelevant(spec) && !replaced.has(spec.name));
  const symlinkPaths = new Set(
    nodes.flatMap(({ host_paths }) => host_paths.flatMap(({ path, real_path }) => (real_path === '' ? [] : path))),
  );
  const mayOverlap = (a: readonly DirectoryMount[], b: readonly DirectoryMount[]): boolean =>
    a.some(({ directory: x }) =>
      b.some(
        ({ directory: y }) =>
          areOverlapping(x, y) || [x, y].some((one) => isHostFolder(one) && symlinkPaths.has(one.path)),
      ),
    );
  const mounted = proposed.flatMap(({ workload }) => workload.mounts);
  const overlapping = yield* mapInSteps(others, ({ id, spec }) =>
    mayOverlap(mounted, listDirectoryMounts(buildFirstSlotTask(spec, id)))
      ? [predictServiceAfterChange(view, spec, nodes)]
      : [],
  );
  const unchanged = overlapping.flat();
  // Of two proposed services, the one that is already running owns the directory.
  proposed.sort((a, b) => Number(b.isPlaced) - Number(a.isPlaced) || Number(!a.before) - Number(!b.before));
  const findingsByService = yield* mapInSteps(proposed.entries(), ([index, own]) =>
    [...unchanged, ...proposed.slice(0, index)]
      .filter((other) => mayOverlap(own.workload.mounts, other.workload.mounts))
      .flatMap((other) => findOverlapsBetween(view, own, other)),
  );
  const byDirectory = Map.groupBy(findingsByService.flat(), ({ overlap }) => formatDirectory(overlap.own.named));
  const doubts: OverlapFinding[][] = [];
  const problems = [...byDirectory].flatMap(([directory, findings]): DataProblem[] => {
    // A new conflict comes first, and the service that owns the directory before one that only waits for it.
    const [conflict] = findings
      .filter(isRefused)
      .sort(
        (a, b) =>
          Number(a.existsAlready) - Number(b.existsAlready) || Number(b.other.isPlaced) - Number(a.other.isPlaced),
      );
    if (conflict) return [describeSecondServer(conflict)];
    const text = warnAboutOtherStacks(directory, findings);
    if (text === undefined) doubts.push(findings.filter(isNewDoubt));
    return text === undefined ? [] : [toDataWarning(createWarning('directory_of_other_stack', text))];
  });
  return [
    ...problems,
    ...warnAboutUnknownPrograms(doubts).map((text) => toDataWarning(createWarning('directory_with_two_writers', text))),
  ];
}

/** A stopped service counts, since it keeps its directories. */
const hasReplicas = ({ mode }: ServiceSpec): boolean => mode.replicated?.replicas !== 0;

function predictServiceAfterChange(view: StoreView, spec: ServiceSpec, nodes: readonly Node[]): ServiceAfterChange {
  const stored = view.services.byName(spec.name);
  const describe = (one: ServiceSpec): Workload => toWorkload(buildFirstSlotTask(one, stored?.id), { spec: one });
  const allowed = listAllowedNodes(spec, { nodes });
  const tasks = stored && hasSameDirectories(stored.spec, spec) ? [...view.tasks.byService(stored.id)] : [];
  const currentNodes = allowed.filter(({ id }) => tasks.some((task) => task.node_id === id && occupiesNode(task)));
  return {
    spec,
    workload: describe(spec),
    before: stored && hasReplicas(stored.spec) ? describe(stored.spec) : undefined,
    nodes: currentNodes.length > 0 ? currentNodes : allowed,
    isPlaced: currentNodes.length > 0,
  };
}

function findOverlapsBetween(view: StoreView, own: ServiceAfterChange, other: ServiceAfterChange): OverlapFinding[] {
  const ownNodes = new Set(own.nodes);
  const hasFolders = own.workload.mounts.some(({ directory }) => isHostFolder(directory));
  const typicalNode = other.nodes.find((node) => ownNodes.has(node)) ?? other.nodes[0];
  // Nodes differ only in their symbolic links, and in the databases that they have found.
  const nodes = other.nodes.filter(
    (node) => node === typicalNode || hasFolders || hasServerData(other.workload, [node], view),
  );
  const compare = (a: Workload, b: Workload): MountOverlap[] =>
    nodes.flatMap((node) =>
      findMountOverlaps(a, b, node, view).filter(
        (overlap) => ownNodes.has(node) || isSharedStorage(overlap, own.nodes, [node]),
      ),
    );
  const overlaps = compare(own.workload, other.workload);
  const earlier = overlaps.length > 0 && own.before && other.before ? compare(own.before, other.before) : [];
  const distinct = new Map(overlaps.map((one) => [`${one.verdict} ${one.own.target}`, one]));
  return [...distinct.values()].map((overlap) => ({
    own,
    other,
    overlap,
    existsAlready: earlier.some(
      (one) => one.verdict === overlap.verdict && isSameDirectory(one.own.directory, overlap.own.directory),
    ),
  }));
}

const isAcrossStacks = ({ own, other }: OverlapFinding): boolean =>
  own.workload.stack !== undefined && other.workload.stack !== undefined && own.workload.stack !== other.workload.stack;

/**
 * A plan refuses what would hold a task, and also one guess, which a label overrides: the copy of another stack's
 * service. Within a stack, the file has put both services there on purpose.
 */
const isRefused = ({ own, other, overlap }: OverlapFinding): boolean =>
  isConflict(overlap) || (overlap.verdict === 'copy' && own.workload.stack !== other.workload.stack);

function describeSecondServer({ own, other, overlap, existsAlready }: OverlapFinding): DataProblem {
  const sides =
    !own.isPlaced || other.isPlaced
      ? ([own.workload, other.workload, overlap] as const)
      : ([other.workload, own.workload, { ...overlap, own: overlap.other, other: overlap.own }] as const);
  const text = `${describeConflict(...sides)}. ${adviseOnConflict(...sides, existsAlready)}`;
  return existsAlready ? toDataWarning(createWarning('second_server_exists', text)) : { kind: 'second_server', text };
}

const TWO_SERVERS_RISK = 'Two servers on the same files can destroy them';

/**
 * Warns that another stack writes to the directory. This happens when a stack file with a fixed volume `name` or a
 * relative path is deployed twice. Safe sharing is usually reported only when it is new.
 */
function warnAboutOtherStacks(directory: string, findings: readonly OverlapFinding[]): string | undefined {
  const reportable = findings.filter((finding) => {
    const { verdict, own, other } = finding.overlap;
    if (!isAcrossStacks(finding) || !other.isWritable || (isHostFolder(own.directory) && !own.isWritable)) return false;
    return (
      !finding.existsAlready || verdict !== 'shared' || (expectsNoOtherWriter(own) && !isHostFolder(own.directory))
    );
  });
  if (reportable.length === 0) return undefined;
  const writers = new Set(
    reportable.map(({ other: { workload } }) => `${workload.service} of stack ${workload.stack}`),
  );
  const risk = findings.some(({ overlap }) => overlap.verdict !== 'shared') ? ` ${TWO_SERVERS_RISK}.` : '';
  const remedy = reportable.some(({ overlap }) => isHostFolder(overlap.own.named))
    ? 'deploy from another folder, or use a volume'
    : 'give the volume another "name", or none';
  return `${directory} is written by ${formatShortList([...writers])}.${risk} For separate data, ${remedy}`;
}

/** Such a service prepares a server's files, or calls the server, and then exits. */
const runsOwnCommandOnce = ({ spec, workload }: ServiceAfterChange): boolean =>
  (spec.task_template.restart_policy?.condition ?? 'any') !== 'any' &&
  workload.server === undefined &&
  !hasDefaultCommand(workload.container);

const isNewDoubt = ({ own, other, overlap, existsAlready }: OverlapFinding): boolean =>
  !existsAlready &&
  overlap.verdict !== 'shared' &&
  (haveSameCommand(own.workload.container, other.workload.container) || ![own, other].some(runsOwnCommandOnce));

/** `doubts` has a list for each directory. Services that share several directories get one warning for all of them. */
function warnAboutUnknownPrograms(doubts: readonly (readonly OverlapFinding[])[]): string[] {
  const directories = doubts.flatMap((findings) => {
    const writers = [...new Set(findings.flatMap(({ own, other }) => [other.spec.name, own.spec.name]))];
    return findings.length > 0 ? { writers, findings } : [];
  });
  return [...Map.groupBy(directories, ({ writers }) => writers.toSorted().join()).values()].map((group) => {
    const names = group.flatMap(({ findings: [first] }) => (first ? formatDirectory(first.overlap.own.named) : []));
    const sides = group.flatMap(({ findings }) => findings.map(chooseSharingSide));
    const [services, targets] = [new Set(sides.map(({ name }) => name)), new Set(sides.map(({ target }) => target))];
    const written = `${formatShortList(names)} ${names.length === 1 ? 'is' : 'are'} written`;
    const advice = formatSharingAdvice([...targets], formatShortList([...services]));
    return `${written} by ${formatShortList(group[0]?.writers ?? [])}. ${TWO_SERVERS_RISK}. ${advice}`;
  });
}

/** Never a server that keeps its data in the directory, since `x-multi-writer` would lift its guard. */
const chooseSharingSide = ({ own, other, overlap }: OverlapFinding): { name: string; target: string } =>
  overlap.own.dataPath === undefined
    ? { name: own.spec.name, target: overlap.own.target }
    : { name: other.spec.name, target: overlap.other.target };
