/**
 * Decides whether two workloads may use one directory at the same time, so that no second database server starts on the
 * same files. The scheduler, the agents, deploy plans and `swarm status` all use these rules.
 */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import type { ContainerSpec, Node, Service, Task } from '../../proto/types.js';
import type { DirectoryWriter } from '../dataset/reports.js';
import { findDatabase, listDirectoryWriters, type WriterView } from '../dataset/writers.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath, findHostPathEntry } from '../host-paths/entries.js';
import { MULTI_WRITER_LABEL, STACK_LABEL } from '../labels.js';
import { formatSetting } from '../service/label-settings.js';
import { isJob } from '../service/mode.js';
import { isSharedBy, isSoleUser } from '../volume/binding.js';
import type { MountingTask } from '../volume/names.js';
import { isStandby } from '../volume/standby.js';
import {
  areOverlapping,
  formatDirectory,
  isHostFolder,
  isOnSharedStorage,
  listDirectoryMounts,
  locateMount,
  type DataDirectory,
  type DirectoryMount,
} from './directory.js';
import { hasDefaultCommand, haveSameCommand, haveSameImage } from './programs.js';
import {
  findServerDataPath,
  isDatabasePath,
  isDataTarget,
  recognizeContainerServer,
  type DatabaseServer,
} from './servers.js';
import { hasState, isContentFolder } from './state.js';

/** A workload is an existing task, or the task that would be created from a specification. */
export interface Workload {
  service: string;
  stack: string | undefined;
  container: ContainerSpec;
  /** As its image or command shows. */
  server: DatabaseServer | undefined;
  mounts: readonly WorkloadMount[];
}

export interface WorkloadMount extends DirectoryMount {
  /**
   * The mount is writable, belongs to a long-running task rather than a job, and no user has allowed a second writer.
   */
  mayConflict: boolean;
  /**
   * The stack file marks the volume `x-shared`, which declares that several tasks may use it at once. That overrides
   * guesses, but never lets a second database server in.
   */
  isDeclaredShared: boolean;
  /**
   * No other task of the service mounts the directory. Replicas that share a directory are assumed to be designed for
   * that, unless they are database servers.
   */
  isSoleTask: boolean;
  /**
   * Where a recognized server keeps its data, relative to `directory`, the volume or host folder that is mounted.
   * Undefined if the data is not in this mount.
   */
  dataPath: string | undefined;
}

export interface MountOverlap {
  /**
   * - `server`: a fact. Both workloads run the same database server, with its data in the directory.
   * - `copy`: a guess. Both probably run the same stateful program.
   * - `unknown`: there is no evidence whether they can share the directory.
   * - `shared`: sharing is safe. They are different programs, one only reads or is a job, or a user has allowed it.
   */
  verdict: 'server' | 'copy' | 'unknown' | 'shared';
  /** The name of the server, with the verdict `server`. */
  database?: string;
  own: WorkloadMount;
  other: WorkloadMount;
}

type WorkloadTask = MountingTask & Partial<Pick<Task, 'run' | 'job_iteration'>>;

/** A stored service, or only the specification of a planned one. */
export type WorkloadService = Pick<Service, 'spec'>;

/** `service` is that of the task, if known. A database's standby never counts as a conflicting writer. */
export function toWorkload(task: WorkloadTask, service?: WorkloadService): Workload {
  const spec = service?.spec;
  const { container_spec: container } = task.spec;
  const labels = spec?.labels ?? task.service_labels;
  const directoryMounts = listDirectoryMounts(task);
  const recognized = directoryMounts.length > 0 ? recognizeContainerServer(container) : undefined;
  const server = recognized?.isGuess ? undefined : recognized;
  /** Whether the task is a one-off task of `swarm run`, or belongs to a job. */
  const isTemporary = Boolean(task.run ?? task.job_iteration) || (spec !== undefined && isJob(spec));
  const multiWriterTargets = [labels, container.labels]
    .flatMap((labelSet) => labelSet[MULTI_WRITER_LABEL]?.split(',') ?? [])
    .map((target) => cleanPath(target.trim()));
  const mounts = directoryMounts.map((mount) => {
    const { source, target, isWritable } = mount;
    return {
      ...mount,
      mayConflict: isWritable && !isTemporary && !multiWriterTargets.includes(target) && !isStandby(labels),
      isDeclaredShared: spec !== undefined && isSharedBy(spec, source),
      isSoleTask: !spec || Boolean(spec.mode.global) || isSoleUser(spec, source, task),
      dataPath: server && findDataPath(server.dataPaths, target, container),
    };
  });
  return { service: task.service_name, stack: labels[STACK_LABEL], container, server, mounts };
}

/** Whether nothing says that other tasks may write to the directory too. */
export const expectsNoOtherWriter = ({ mayConflict, isDeclaredShared }: WorkloadMount): boolean =>
  mayConflict && !isDeclaredShared;

function findDataPath(dataPaths: readonly string[], target: string, { mounts }: ContainerSpec): string | undefined {
  const nestedTargets = mounts
    .map((mount) => cleanPath(mount.target))
    .filter((candidate) => candidate !== target && isWithin(candidate, target));
  const isShadowed = (path: string): boolean =>
    nestedTargets.some((candidate) => isWithin(path, candidate) || isDataTarget(candidate, path));
  const path = dataPaths.find(
    (candidate) => (isWithin(candidate, target) || isDataTarget(target, candidate)) && !isShadowed(candidate),
  );
  return path && (isWithin(path, target) ? posix.relative(target, path) : '');
}

/** One of two workloads that are compared, at one of its mounts. */
interface OverlapSide {
  workload: Workload;
  mount: WorkloadMount;
  node: Node | undefined;
  /** The mount's directory, without symbolic links. */
  real: DataDirectory;
}
type OverlapSides = readonly [OverlapSide, OverlapSide];

/**
 * Returns the pairs of mounts that lead to the same files. `node`, on which `other` runs, says where symbolic links
 * lead, and `view` which directories have a database's files.
 */
export function findMountOverlaps(
  own: Workload,
  other: Workload,
  node?: Node,
  view: WriterView = { nodes: node ? [node] : [] },
): MountOverlap[] {
  const otherSides = listSides(other, node);
  return listSides(own, node).flatMap((a) =>
    otherSides
      .filter((b) => areOverlapping(a.real, b.real))
      .map((b) => ({ ...classifyOverlap([a, b], view), own: a.mount, other: b.mount })),
  );
}

const listSides = (workload: Workload, node: Node | undefined): OverlapSide[] =>
  workload.mounts.map((mount) => ({
    workload,
    mount,
    node,
    real: node && isHostFolder(mount.directory) ? locateMount(mount.expanded, node) : mount.directory,
  }));

function classifyOverlap(sides: OverlapSides, view: WriterView): Omit<MountOverlap, 'own' | 'other'> {
  const [a, b] = sides;
  if (!sides.every(({ mount }) => mount.mayConflict)) return { verdict: 'shared' };
  const isDeclaredShared = sides.some(({ mount }) => mount.isDeclaredShared);
  const kind = a.workload.server?.kind === b.workload.server?.kind ? a.workload.server?.kind : undefined;
  const isRecognized = kind !== undefined && sides.some(({ workload }) => hasDataMount(workload));
  const database = isRecognized ? kind.name : findServerOfOwnImage(sides, view);
  if (database === undefined) return { verdict: isDeclaredShared ? 'shared' : guessOverlap(sides) };
  const [x, y] = sides.map((side) => locateData(side, database));
  if (!x || !y || !areOverlapping(x, y)) return { verdict: 'shared' };
  return { verdict: 'server', database };
}

/** Returns the database if both workloads run its server from an image of any name. */
function findServerOfOwnImage(sides: OverlapSides, view: WriterView): string | undefined {
  const [{ workload: own }, { workload: other }] = sides;
  if (own.service !== other.service && !haveSameImage(own.container, other.container)) return undefined;
  // The engine reports an image's default command in full, so a foreign container names the server of its image.
  const named = sides.find(({ mount }) => mount.dataPath !== undefined)?.workload.server?.kind;
  const runsNamed = ({ workload: { container }, mount }: OverlapSide): boolean =>
    mount.dataPath !== undefined ||
    (hasDefaultCommand(container) &&
      (isDatabasePath(mount.target) || findServerDataPath(named?.name ?? '', container) !== undefined));
  if (named && sides.every(runsNamed)) return named.name;
  if (!haveSameCommand(own.container, other.container)) return undefined;
  const database = sides
    .map(({ workload, mount, node }) => findDatabase(view, workload.service, mount, node ? [node] : []))
    .find(Boolean);
  if (database === undefined) return undefined;
  return sides.some((side) => isSidecar(side, database, [own.service, other.service], view)) ? undefined : database;
}

/**
 * Whether a third service has the directory, and is more likely its server: only that one has it where a database
 * expects it, by default or by a flag or variable. Or this workload overrides its image's command, while that one runs
 * beside it, or is a known server.
 */
function isSidecar(side: OverlapSide, database: string, compared: readonly string[], view: WriterView): boolean {
  const { workload, mount, node, real } = side;
  const isSelected = findServerDataPath(database, workload.container) !== undefined && locateData(side, database);
  const isExpected = isSelected || isDatabasePath(mount.target);
  const isServer = ({ service, node_id, target, is_open }: DirectoryWriter): boolean => {
    const container = view.services?.byName(service)?.spec.task_template.container_spec;
    const runsBeside = is_open && node_id === node?.id;
    const isAtUsualPath =
      isDatabasePath(target) && (runsBeside || container?.mounts.some((each) => cleanPath(each.target) === target));
    if (isAtUsualPath && !isExpected) return true;
    const isKnownServer = isAtUsualPath && container && recognizeContainerServer(container)?.isGuess === false;
    return !hasDefaultCommand(workload.container) && Boolean(runsBeside || isKnownServer);
  };
  return listDirectoryWriters(view, real).some((writer) => !compared.includes(writer.service) && isServer(writer));
}

/** An unknown image has its data in the mount itself, unless a flag or variable selects another directory. */
function locateData({ workload, mount, real }: OverlapSide, database: string): DataDirectory | undefined {
  const chosen = findServerDataPath(database, workload.container);
  const ofUnknown = chosen?.startsWith('/') ? findDataPath([cleanPath(chosen)], mount.target, workload.container) : '';
  const dataPath = workload.server?.kind.name === database ? mount.dataPath : ofUnknown;
  return dataPath === undefined ? undefined : { ...real, path: posix.join(real.path, dataPath) };
}

function guessOverlap(sides: OverlapSides): MountOverlap['verdict'] {
  const [a, b] = sides;
  const [x, y] = [a.workload.container, b.workload.container];
  if (a.workload.service === b.workload.service) return 'shared';
  if (!haveSameImage(x, y)) {
    const mayBeServer = ({ workload, mount }: OverlapSide): boolean =>
      isDatabasePath(mount.target) && (workload.server !== undefined || hasDefaultCommand(workload.container));
    return sides.every(mayBeServer) ? 'copy' : 'shared';
  }
  if (!haveSameCommand(x, y)) return sides.every(({ mount }) => mount.dataPath === undefined) ? 'shared' : 'unknown';
  // The targets may differ, since the copy may come from another version of the stack file.
  const isCopy = sides.every(({ mount }) => mount.isSoleTask);
  return isCopy && isOnlyState(a, b) && isOnlyState(b, a) ? 'copy' : 'unknown';
}

/** A program that also has a private state directory keeps its state there, and media in the shared one. */
function isOnlyState({ workload, mount, node }: OverlapSide, other: OverlapSide): boolean {
  const otherSides = listSides(other.workload, other.node);
  const isState = ({ expanded, target }: WorkloadMount): boolean =>
    hasState('copy', expanded) && !isContentFolder(target);
  const isPrivateState = (side: OverlapSide): boolean =>
    isState(side.mount) && !otherSides.some(({ real }) => areOverlapping(real, side.real));
  const isFile = node !== undefined && findHostPathEntry(node, mount.directory.path)?.content === 'file';
  return isState(mount) && !isFile && !listSides(workload, node).some(isPrivateState);
}

const hasDataMount = ({ mounts }: Workload): boolean => mounts.some(({ dataPath }) => dataPath !== undefined);

/** Whether the workload may be a database server: by its image or command, or by its files. */
export const hasServerData = ({ service, mounts }: Workload, nodes: readonly Node[], view: WriterView): boolean =>
  mounts.some(
    (mount) =>
      mount.mayConflict && (mount.dataPath !== undefined || findDatabase(view, service, mount, nodes) !== undefined),
  );

/** Whether the overlap holds a task, which only a fact does. */
export const isConflict = ({ verdict }: MountOverlap): boolean => verdict === 'server';

/** Whether both mounts lead to the same files, although their tasks are on different nodes. */
export const isSharedStorage = (
  { own, other }: MountOverlap,
  ownNodes: readonly Node[],
  otherNodes: readonly Node[],
): boolean => isOnSharedStorage(own, ownNodes) && isOnSharedStorage(other, otherNodes);

/**
 * Describes the conflict, without a final period. `holder` uses the directory, and `own` wants to use it. A mount's
 * `named` is its directory as the specification names it.
 */
export function describeConflict(own: Workload, holder: Workload, { other, database }: MountOverlap): string {
  const stack = holder.stack !== undefined && holder.stack !== own.stack ? ` of stack ${holder.stack}` : '';
  const user = holder.service === own.service ? 'another task of the service' : `${holder.service}${stack}`;
  const server = database ? `${database} server` : 'server';
  return `${formatDirectory(other.named)} is in use by ${user}, and ${own.service} would be a second ${server} on its files`;
}

/** Returns the ways to resolve a conflict, the likeliest first. `isStored`: the service of `own` already exists. */
export function adviseOnConflict(
  own: Workload,
  holder: Workload,
  { own: mount }: MountOverlap,
  isStored = false,
): string {
  const sharing = mount.dataPath === undefined ? [adviseOnSharing(mount)] : [];
  if (holder.service === own.service) {
    const scale = `Use "swarm service scale ${shellQuote(`${own.service}=1`)}", or put {{.Task.Slot}} into the source of the mount`;
    return [scale, ...sharing].join('. ');
  }
  const isSameStack = own.stack !== undefined && own.stack === holder.stack;
  return [
    // A deploy refuses a rename before it gets here.
    ...(isSameStack && isStored ? [`If ${own.service} replaces ${holder.service}, deploy with --prune`] : []),
    `For separate data, give ${own.service} ${isHostFolder(mount.named) ? 'another folder, or a volume' : 'a volume with another name'}`,
    ...(isSameStack ? [] : [`It can only take over this data once ${holder.service} is removed`]),
    ...(isStored ? [`If ${own.service} is not needed, use "swarm service rm ${shellQuote(own.service)}"`] : []),
    ...sharing,
  ].join('. ');
}

export const adviseOnSharing = ({ target }: WorkloadMount): string => formatSharingAdvice([target], 'the service');

export const formatSharingAdvice = (targets: string[], services: string): string =>
  `If the program can share its files, give ${services} ${formatSetting('x-multi-writer', targets)}`;
