/**
 * Decides whether two workloads may use one directory at the same time, so that no second database server starts on the
 * same files. The scheduler, the agents, deploy plans and `swarm status` all use these rules.
 */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Cluster, ContainerSpec, Node, ServiceSpec, Task } from '../../proto/types.js';
import { hasDefault } from '../defaults.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath, findHostPathEntry } from '../host-paths/entries.js';
import { parseBuiltImageStack } from '../image/built.js';
import { toFullImageName, withoutDigest } from '../image/reference.js';
import { MULTI_WRITER_LABEL, STACK_LABEL } from '../labels.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isSharedBy, isSoleUser } from '../volume/binding.js';
import type { MountingTask } from '../volume/names.js';
import { isStandby } from '../volume/standby.js';
import {
  areOverlapping,
  formatDirectory,
  isHostFolder,
  isOnSharedStorage,
  isStatePath,
  listDirectoryMounts,
  parseHostPath,
  type DataDirectory,
  type DirectoryMount,
} from './directory.js';
import { isDatabasePath, isDataTarget, recognizeServer, type DatabaseServer } from './servers.js';

/** A workload is an existing task, or the task that would be created from a specification. */
export interface Workload {
  service: string;
  stack: string | undefined;
  container: ContainerSpec;
  server: DatabaseServer | undefined;
  mounts: readonly WorkloadMount[];
}

export interface WorkloadMount extends DirectoryMount {
  /**
   * The mount is writable, belongs to a long-running task rather than a job, and no user has allowed a second writer.
   */
  mayConflict: boolean;
  /**
   * Like `mayConflict`, but the stack file marks the volume `x-shared`, which declares that several tasks may use it at
   * once.
   */
  isSharedWriter: boolean;
  isLocalVolume: boolean;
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
   * - `server`: both workloads run the same database server, with its data in the directory.
   * - `copy`: both probably run the same stateful program, e.g. because one service is a copy of the other.
   * - `unknown`: there is no evidence whether they can share the directory.
   * - `shared`: sharing is safe. They are different programs, one only reads or is a job, or a user has allowed it.
   */
  verdict: 'server' | 'copy' | 'unknown' | 'shared';
  own: WorkloadMount;
  other: WorkloadMount;
}

type WorkloadTask = MountingTask & Partial<Pick<Task, 'run' | 'job_iteration'>>;

/**
 * `spec` is the current specification of the task's service, if known. A database's standby (a second server that
 * replicates the first) never counts as a conflicting writer.
 */
export function toWorkload(task: WorkloadTask, spec?: ServiceSpec): Workload {
  const { container_spec: container } = task.spec;
  const labels = spec?.labels ?? task.service_labels;
  const directoryMounts = listDirectoryMounts(task);
  const words = [...container.command, ...container.args];
  const server = directoryMounts.length > 0 ? recognizeServer({ ...container, words }) : undefined;
  /** Whether the task is a one-off task of `swarm run`, or belongs to a job. */
  const isTemporary = Boolean(task.run ?? task.job_iteration) || (spec !== undefined && isJob(spec));
  const multiWriterTargets = [labels, container.labels]
    .flatMap((labelSet) => labelSet[MULTI_WRITER_LABEL]?.split(',') ?? [])
    .map((target) => cleanPath(target.trim()));
  const mounts = directoryMounts.map((mount) => {
    const { source, target, isWritable } = mount;
    const isLongRunningWriter =
      isWritable && !isTemporary && !multiWriterTargets.includes(target) && !isStandby(labels);
    const isShared = spec !== undefined && isSharedBy(spec, source);
    return {
      ...mount,
      mayConflict: isLongRunningWriter && !isShared,
      isSharedWriter: isLongRunningWriter && isShared,
      isLocalVolume: listLocalVolumes(task.spec).includes(source),
      isSoleTask: !spec || Boolean(spec.mode.global) || isSoleUser(spec, source, task),
      dataPath: server && findDataPath(server, target, container),
    };
  });
  return { service: task.service_name, stack: labels[STACK_LABEL], container, server, mounts };
}

function findDataPath({ dataPaths }: DatabaseServer, target: string, { mounts }: ContainerSpec): string | undefined {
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

/**
 * Returns the pairs of mounts that lead to the same files. `node`: the node of both workloads, to resolve symbolic
 * links.
 */
export function findMountOverlaps(own: Workload, other: Workload, node?: Node): MountOverlap[] {
  return own.mounts.flatMap((a) =>
    other.mounts.flatMap((b) => {
      if (!areOverlapping(resolveLinks(a.directory, node), resolveLinks(b.directory, node))) return [];
      return { verdict: classifyOverlap([own, a], [other, b], node), own: a, other: b };
    }),
  );
}

type MountedWorkload = readonly [Workload, WorkloadMount];

function classifyOverlap(
  [own, a]: MountedWorkload,
  [other, b]: MountedWorkload,
  node: Node | undefined,
): MountOverlap['verdict'] {
  if (![a, b].every(({ mayConflict, isSharedWriter }) => mayConflict || isSharedWriter)) return 'shared';
  const areServers = own.server?.kind === other.server?.kind && [own, other].some(hasDataMount);
  const verdict = areServers
    ? classifyServerOverlap([own, a], [other, b], node)
    : classifyProgramOverlap([own, a], [other, b], node);
  if (a.mayConflict && b.mayConflict) return verdict;
  // `x-shared` is often set for the sake of other services, so it does not prove that two servers can share the data.
  return verdict === 'server' ? 'unknown' : 'shared';
}

/**
 * Classifies two workloads that run the same kind of database server. The verdict is only `copy` if the kind was
 * guessed and their images differ, or if that kind of server may be used as a mere cache.
 */
function classifyServerOverlap(
  [own, a]: MountedWorkload,
  [other, b]: MountedWorkload,
  node: Node | undefined,
): MountOverlap['verdict'] {
  const [ownData, otherData] = [locateData(a, node), locateData(b, node)];
  if (!ownData || !otherData || !areOverlapping(ownData, otherData)) return 'shared';
  const isGuess = (own.server?.isGuess || other.server?.isGuess) && !haveSameImage(own.container, other.container);
  return isGuess || own.server?.kind.mayBeCache ? 'copy' : 'server';
}

/**
 * Classifies two workloads that are not the same recognized database server, by comparing their images, commands and
 * mounts.
 */
function classifyProgramOverlap(
  [own, a]: MountedWorkload,
  [other, b]: MountedWorkload,
  node: Node | undefined,
): MountOverlap['verdict'] {
  const [x, y] = [own.container, other.container];
  if (own.service === other.service) return 'shared';
  if (!haveSameImage(x, y)) {
    const mayBeServer = ({ server, container: { command, args } }: Workload): boolean =>
      server !== undefined || command.length + args.length === 0;
    return [own, other].every(mayBeServer) && [a, b].every(({ target }) => isDatabasePath(target))
      ? 'unknown'
      : 'shared';
  }
  if (!isSameMessage([x.command, x.args, x.dir], [y.command, y.args, y.dir]))
    return a.dataPath === undefined && b.dataPath === undefined ? 'shared' : 'unknown';
  if (a.target !== b.target || !a.isSoleTask || !b.isSoleTask) return 'unknown';
  // Within a stack, different settings may give two services different roles. Between stacks, settings differ anyway.
  if (own.stack === other.stack)
    return isSameMessage(listSettings(x), listSettings(y)) && holdsState([own, a], other, node) ? 'copy' : 'unknown';
  return (a.isLocalVolume && b.isLocalVolume) || holdsState([own, a], other, node) ? 'copy' : 'unknown';
}

const hasDataMount = ({ mounts }: Workload): boolean => mounts.some(({ dataPath }) => dataPath !== undefined);

export const hasServerData = ({ mounts }: Workload): boolean =>
  mounts.some(({ mayConflict, dataPath }) => mayConflict && dataPath !== undefined);

function locateData({ directory, dataPath }: WorkloadMount, node: Node | undefined): DataDirectory | undefined {
  const real = resolveLinks(directory, node);
  return dataPath === undefined ? undefined : { ...real, path: posix.join(real.path, dataPath) };
}

function resolveLinks(directory: DataDirectory, node: Node | undefined): DataDirectory {
  const real = node && isHostFolder(directory) ? findHostPathEntry(node, directory.path)?.real_path : undefined;
  return real ? parseHostPath(real) : directory;
}

/**
 * Ignores tags. An image that a deploy has built is named after its stack and service, and tagged by its content, so
 * two built images match by tag or by service name.
 */
export function haveSameImage({ image: a }: ContainerSpec, { image: b }: ContainerSpec): boolean {
  const [x, y] = [splitImage(a), splitImage(b)];
  if (parseBuiltImageStack(a) === undefined || parseBuiltImageStack(b) === undefined)
    return x.repository === y.repository;
  return x.tag === y.tag || posix.basename(x.repository) === posix.basename(y.repository);
}

function splitImage(image: string): { repository: string; tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^/:]*))?$/.exec(toFullImageName(withoutDigest(image))) ?? [];
  return { repository, tag };
}

const listSettings = ({ env, user, mounts, configs, secrets, project_mounts }: ContainerSpec): unknown[] => [
  env.toSorted(),
  user,
  mounts,
  configs,
  secrets,
  project_mounts,
];

/**
 * Whether the program probably keeps its state in the mount. Directories with code, web pages or media are often
 * mounted writable for no reason. A program that also has a private state directory keeps its state there instead.
 */
function holdsState([own, { directory, target }]: MountedWorkload, other: Workload, node: Node | undefined): boolean {
  const isPrivate = (mount: WorkloadMount): boolean =>
    !other.mounts.some((otherMount) =>
      areOverlapping(resolveLinks(otherMount.directory, node), resolveLinks(mount.directory, node)),
    );
  const isFile = node !== undefined && findHostPathEntry(node, directory.path)?.content === 'file';
  const hasPrivateState = own.mounts.some((mount) => mount.isWritable && isStatePath(mount.target) && isPrivate(mount));
  return isStatePath(target) && !isFile && !hasPrivateState;
}

/**
 * Whether the cluster must keep the two workloads apart. The verdict `copy` is a guess that could stop a working setup.
 * So it counts only if the cluster has opted in to the newer default behavior, with `swarm update --defaults`.
 */
export const isConflict = ({ verdict }: MountOverlap, cluster: Cluster | undefined): boolean =>
  verdict === 'server' ||
  (verdict === 'copy' && cluster !== undefined && hasDefault(cluster, 'copies_count_as_servers'));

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
export function describeConflict(own: Workload, holder: Workload, { other }: MountOverlap): string {
  const stack = holder.stack !== undefined && holder.stack !== own.stack ? ` of stack ${holder.stack}` : '';
  const user = holder.service === own.service ? 'another task of the service' : `${holder.service}${stack}`;
  const server = own.server ? `${own.server.kind.name} server` : 'server of the same image';
  return `${formatDirectory(other.named)} is in use by ${user}, and ${own.service} would be a second ${server} on its files`;
}

/** Returns the ways to resolve a conflict. `isStored`: the service of `own` already exists. */
export function adviseOnConflict(
  own: Workload,
  holder: Workload,
  { own: mount, verdict }: MountOverlap,
  isStored = false,
): string {
  if (holder.service === own.service)
    return `Use "swarm service scale ${shellQuote(`${own.service}=1`)}", or put {{.Task.Slot}} into the source of the mount`;
  const separate = isHostFolder(mount.named)
    ? `For separate data, give ${own.service} another folder, or a volume`
    : `For separate data, give ${own.service} a volume with another name`;
  const removal = `If ${own.service} is not needed, use "swarm service rm ${shellQuote(own.service)}"`;
  const remedies =
    own.stack !== undefined && own.stack === holder.stack
      ? [`If ${own.service} replaces ${holder.service}, deploy with --prune`, separate]
      : [separate, `It can only take over this data once ${holder.service} is removed`];
  if (isStored) remedies.push(removal);
  return [...remedies, ...(verdict === 'server' ? [] : [adviseOnSharing(mount)])].join('. ');
}

export const adviseOnSharing = ({ target }: WorkloadMount): string =>
  `If the program can share its files, give the service the label ${MULTI_WRITER_LABEL}=${target}`;
