/**
 * Prepares everything that a task's container needs on this node: admission checks, templates, files of secrets and
 * configs, networks and volumes. "Project files" are local files that a deploy has uploaded with the stack, for tasks
 * to mount.
 */
import { createLinkArchive } from '../../engine/docker-socket.js';
import { SwarmError } from '../../lib/errors.js';
import type { DependencyStore } from '../dependencies/store.js';
import type { TaskFileStore } from '../dependencies/folder.js';
import { needsTaskFiles, buildTaskFiles, type TaskFile } from '../dependencies/task-files.js';
import { buildResolvConf, forwardsInternalQueries } from '../dependencies/task-resolver.js';
import { createRedactor, resolveVariableValues, withVariableValues } from '../dependencies/variables.js';
import { admitTask } from '../engine/admission.js';
import { planDockerSockets, type FileMount } from '../engine/config/mounts.js';
import {
  DEFAULT_NETWORKING,
  listDeferredEndpoints,
  createSharedNetworking,
  type TaskNetworking,
} from '../engine/config/networking.js';
import { buildContainerConfig } from '../engine/container-config.js';
import type { ContainerDetails, ContainerConfig, EngineInfo } from '../engine/engine.js';
import { listTaskAddresses } from '../network/task-networking.js';
import type { TaskProjectMounts } from '../project/project-mounts.js';
import { limitHostAccess, type SharedFolderGuard } from '../shared-folders/guard.js';
import type { ChownClone } from '../volumes/clone-owner.js';
import type { TaskMountResolver } from '../volumes/driver-options.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import { STACK_LABEL } from '../../model/labels.js';
import { validateHostname, validateMountPaths } from '../../model/service/names-and-paths.js';
import { differsByNode, expandContainerSpec, type TemplateContext } from '../../model/template/template.js';
import { buildTemplateContext } from '../../model/template/context.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import { withAnonymousVolumes } from '../../model/volume/anonymous.js';
import type { ContainerSpec, Mount, Task } from '../../proto/types.js';
import { checkConfined, selectRuntime, type InspectedVolume } from './confine.js';

export interface TaskPreparerOptions {
  nodeId: string;
  /** The privileges beyond a plain container that the administrator allows tasks (`swarmd --allow`). */
  allowed: readonly string[];
  /** Returns the engine's last known info. */
  info: () => EngineInfo;
  /** The secrets and configs that the managers have sent to this node. */
  store: Pick<DependencyStore, 'secret' | 'config'>;
  /** Keeps each task's secrets and configs as files in memory. */
  folder: TaskFileStore;
  networks: TaskNetworks | undefined;
  /** Returns the tasks that run on this node. Default: none. */
  listRunningTasks?: () => readonly Task[];
  /** Path of the Docker API's socket on this host, for tasks that mount Docker's socket. */
  dockerApi?: string | undefined;
  /** Checks and writes volume marks. */
  volumes: Pick<VolumeGuard, 'check' | 'mark'> | undefined;
  /** Returns the component that applies the driver options of the task's volumes. */
  driverOptions: () => TaskMountResolver | undefined;
  projectMounts: TaskProjectMounts | undefined;
  chownClone: ChownClone | undefined;
  /** Undefined for an engine whose containers have no files. */
  sharedFolders: SharedFolderGuard | undefined;
  /**
   * Throws if the task must not start on the directories that hold its data: they are in use, or their data is
   * outdated.
   */
  checkDirectories: (task: Task) => Promise<void>;
}

/** The part of the node's networks that tasks use (agent/network/network-controller.ts). */
export interface TaskNetworks {
  /** Resolves when the task's networks exist. Throws the reason if they cannot. `hostnames`: those of other tasks. */
  prepare(task: Task, hostnames: readonly string[]): Promise<TaskNetworking>;
  /** Like `prepare`, and also waits until the container may start in those networks. */
  attach(task: Task, hostnames: readonly string[]): Promise<TaskNetworking>;
  /** Called when the task's container runs. */
  handleTaskStarted(task: Task): Promise<void>;
  /** Disconnects a running container from all networks of the task. */
  disconnectContainer(task: Task, containerId: string): Promise<void>;
}

/** The task whose network namespace another task joins, and the id of its container. */
export interface NetworkOwner {
  readonly task: Task;
  readonly knownId: string | undefined;
}

/** Whether `release` may have files of the task to remove. Any task in a network may have a resolv.conf. */
export const mayHaveFiles = ({ spec, networks }: Task): boolean =>
  needsTaskFiles(spec.container_spec) ||
  spec.container_spec.project_mounts.length > 0 ||
  spec.container_spec.mounts.some(({ type }) => type === 'bind') ||
  networks.length > 0 ||
  spec.network_owner !== '';

const isNamedVolume = ({ type, source }: Mount): boolean => type === 'volume' && source !== '';

export class TaskPreparer {
  readonly #options: TaskPreparerOptions;

  constructor(options: TaskPreparerOptions) {
    this.#options = options;
  }

  /**
   * Writes the task's files, waits for its networks, and returns its container's configuration. Throws if the task
   * cannot run here: NOT_ALLOWED, UNCONFINED, ENGINE_TOO_OLD, INVALID_TEMPLATE, INVALID_FIELD, INVALID_SPEC,
   * DEPENDENCY_MISSING, SECRETS_UNAVAILABLE, NETWORK_UNUSABLE, VOLUME_DIFFERS, VOLUME_MISSING, SHARED_PATH_UNUSABLE.
   * Throws if it cannot run yet: NETWORK_MISSING, NETWORK_NOT_READY, and VOLUME_AWAITED or VOLUME_UNFILLED (data has
   * yet to be copied into a volume).
   */
  async buildConfig(task: Task, owner?: NetworkOwner): Promise<ContainerConfig> {
    const { nodeId, allowed, info, dockerApi } = this.#options;
    const { apiVersion, version: engineVersion, selinux, cpus } = info();
    admitTask(task.spec.container_spec, { allowed, apiVersion, engineVersion });
    await this.#checkConfined(task); // the engine writes to an empty volume as soon as it creates the container
    const container_spec = await this.#secureHostPaths(task);
    const specWithVariables = withVariableValues(
      container_spec,
      resolveVariableValues(container_spec, this.#options.store),
    );
    const resolvConf = await this.#buildResolvConf(task, container_spec, owner);
    const files = await this.#writeTaskFiles(task, container_spec, resolvConf);
    /** `network_owner` names the service whose network namespace the task joins, and is "" if the task has its own. */
    const networking =
      task.spec.network_owner === '' ? await this.#prepareNetworks(task) : createSharedNetworking(owner?.knownId);
    await this.#checkVolumes(task, container_spec);
    await this.#replaceTmpfsVolumes(task, container_spec);
    const drivers = this.#options.driverOptions();
    const projectMounts = await this.#findProjectMounts(task)?.prepare(task, container_spec, info());
    files.push(...(projectMounts?.files ?? []));
    const resolved = [];
    for (const mount of projectMounts?.mounts ?? container_spec.mounts)
      resolved.push(drivers ? await drivers.resolveMount(mount) : mount);
    const mounts = withAnonymousVolumes(resolved, [...task.anonymous_volumes, ...task.reused_volumes]);
    const runtime = selectRuntime(task, info());
    const expanded = { ...task, spec: { ...task.spec, container_spec: { ...specWithVariables, mounts, runtime } } };
    const hostContext = {
      nodeId,
      files,
      selinux,
      apiVersion,
      cpus,
      networking,
      ...(dockerApi !== undefined && { dockerApi }),
    };
    return buildContainerConfig(expanded, hostContext);
  }

  /**
   * Returns a function that hides, in any text, the values of the stack's variables that `buildConfig` gives to the
   * task.
   */
  createRedactor(task: Task): TextRedactor {
    return createRedactor(task.spec.container_spec, this.#options.store);
  }

  /** Whether the task's expanded templates are invalid, and would also be invalid for any task that replaces it. */
  hasPermanentSpecError(task: Task): boolean {
    try {
      this.#expandSpec(task);
      return false;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      /** Tasks of global services have slot 0, and are always replaced on the same node. */
      const isBoundToNode = task.slot === 0;
      return isBoundToNode || !differsByNode(task.spec.container_spec);
    }
  }

  /**
   * Repeats the checks just before the start. Writes the task's files again if they have disappeared since the
   * container was created: they are in memory, so turning the host off loses them. `unpack` extracts a tar archive in
   * the container. If the task mounts Docker's socket, it is used to add symbolic links to the cluster's Docker API
   * socket. Throws VOLUME_AWAITED or VOLUME_UNFILLED if a copy to one of the task's volumes has begun since the
   * creation, and the errors of `checkDirectories` and `TaskNetworks.prepare`.
   */
  async beforeStart(task: Task, unpack: (archive: Buffer) => Promise<void>, owner?: NetworkOwner): Promise<void> {
    const { dockerApi, folder } = this.#options;
    const expanded = this.#expandSpec(task);
    await this.#checkConfined(task); // again, now that the container keeps its volumes from being replaced
    await this.#checkVolumes(task, expanded);
    await this.#options.checkDirectories(task);
    await this.#secureHostPaths(task); // a reboot has lost the pins, or a restore has replaced what they hold
    await this.markVolumes(task); // the agent may have stopped right after it created the container
    for (const mount of expanded.mounts) await this.#options.driverOptions()?.beforeStart(mount, task.id);
    const resolvConf = await this.#buildResolvConf(task, expanded, owner);
    if ((resolvConf || needsTaskFiles(expanded)) && !(await folder.has(task.id)))
      await this.#writeTaskFiles(task, expanded, resolvConf);
    const { links } = planDockerSockets(expanded, dockerApi);
    if (links.length > 0) await unpack(await createLinkArchive(links));
  }
  /** Writes the files that were uploaded with the stack into the task's mounts. Call this after `beforeStart`. */
  async writeProjectFiles(task: Task, containerId: string): Promise<void> {
    await this.#findProjectMounts(task)?.beforeStart(task, this.#expandSpec(task), containerId, this.#options.info());
  }
  /**
   * Changes the owner of a PostgreSQL standby's volume, which was cloned from its primary, to the user of its
   * container.
   */
  async chownClone(task: Task, containerId: string): Promise<void> {
    await this.#options.chownClone?.(task, containerId, this.#options.info().containerRoot);
  }
  /** Keeps the project folders of a running task at their desired version. Idempotent. */
  syncProjectFiles(task: Task): void {
    void this.#findProjectMounts(task)?.desiredFiles.addRunningTask(task);
  }
  /** Returns the task's volumes that began as copies of the project's files, and have since been written to. */
  async listWrittenVolumes(task: Task): Promise<string[]> {
    return (await this.#findProjectMounts(task)?.listWrittenVolumes(task)) ?? [];
  }
  /**
   * Writes the mark to each volume that gets its first data from the task. `expected_volumes` must already exist with
   * data. They keep their marks, and lose the notice that a failed move has left. Call this once the task's container
   * has been created.
   */
  async markVolumes({ expected_volumes, volume_marks }: Task): Promise<void> {
    for (const [name, mark] of Object.entries(volume_marks))
      await this.#options.volumes?.mark(name, mark, expected_volumes.includes(name) ? mark : undefined);
  }
  /** Returns the task's named volumes as they exist in the engine. */
  async inspectVolumes(task: Task): Promise<InspectedVolume[]> {
    const drivers = this.#options.driverOptions();
    const { mounts } = task.spec.container_spec;
    if (!drivers || !mounts.some(isNamedVolume)) return [];
    const volumes: InspectedVolume[] = [];
    for (const [index, mount] of this.#expandSpec(task).mounts.entries())
      if (isNamedVolume(mount))
        volumes.push({
          name: mount.source,
          source: mounts[index]?.source ?? '',
          ...(await drivers.inspect(mount.source)),
        });
    return volumes;
  }
  /** Whether the files of the task's secrets and configs exist, or the task needs none. */
  async hasFiles(task: Task): Promise<boolean> {
    return !needsTaskFiles(task.spec.container_spec) || this.#options.folder.has(task.id);
  }

  /**
   * Waits until the container may start in its networks. Returns the endpoints that must still be connected.
   * Idempotent.
   */
  async listPendingEndpoints(task: Task): Promise<TaskNetworking['endpoints']> {
    const networking = (await this.#options.networks?.attach(task, this.#listHostnames())) ?? DEFAULT_NETWORKING;
    return listDeferredEndpoints(networking, this.#options.info().apiVersion);
  }

  /** Returns an address that the task's running container lacks, because someone disconnected it from a network. */
  findLostAddress(task: Task, { state, addresses }: ContainerDetails): string | undefined {
    if (!this.#options.networks || state !== 'running') return undefined;
    return listTaskAddresses(task).find((address) => !addresses.includes(address));
  }
  /** Call this after the container has started. */
  async handleStarted(task: Task): Promise<void> {
    await this.#options.networks?.handleTaskStarted(task);
  }
  async disconnect(task: Task, containerId: string): Promise<void> {
    await this.#options.networks?.disconnectContainer(task, containerId);
  }
  async release(task: Task): Promise<void> {
    await this.#options.folder.release(task.id);
    await this.#findProjectMounts(task)?.release(task);
    if (task.spec.container_spec.mounts.some(({ type }) => type === 'bind'))
      await this.#options.sharedFolders?.pins.release(task.id);
  }

  #findProjectMounts({ spec }: Task): TaskProjectMounts | undefined {
    return spec.container_spec.project_mounts.length > 0 ? this.#options.projectMounts : undefined;
  }
  /**
   * A task is "confined" if a user with the restricted role `deploy` has deployed it. Throws UNCONFINED if such a task
   * would exceed that role's rights.
   */
  async #checkConfined(task: Task): Promise<void> {
    if (task.confinement) checkConfined(task, await this.inspectVolumes(task));
  }
  /** Returns the expanded specification, with the sources that the engine may mount. */
  async #secureHostPaths(task: Task): Promise<ContainerSpec> {
    const { sharedFolders, info } = this.#options;
    const spec = task.confinement ? limitHostAccess(this.#expandSpec(task)) : this.#expandSpec(task);
    return (await sharedFolders?.secure(task, spec, info().rootDir)) ?? spec;
  }
  async #checkVolumes(task: Task, spec: ContainerSpec): Promise<void> {
    const { expected_volumes, volume_marks } = task;
    const mounts = withAnonymousVolumes(spec.mounts, task.anonymous_volumes);
    const { volumes } = this.#options;
    if (!volumes) return;
    const marks = new Map(Object.entries(volume_marks));
    for (const { source: name } of mounts.filter(({ type }) => type === 'volume'))
      await volumes.check(name, { mustExist: expected_volumes.includes(name), mark: marks.get(name) });
  }
  /** The managers assign a mark to each volume that they take for data on this node's disk. */
  async #replaceTmpfsVolumes({ service_labels, volume_marks }: Task, { mounts }: ContainerSpec): Promise<void> {
    const stack = service_labels[STACK_LABEL];
    if (!stack) return;
    for (const mount of mounts.filter(({ source }) => Object.hasOwn(volume_marks, source)))
      await this.#options.driverOptions()?.replaceTmpfs(mount, stack);
  }
  async #prepareNetworks(task: Task): Promise<TaskNetworking> {
    return (await this.#options.networks?.prepare(task, this.#listHostnames())) ?? DEFAULT_NETWORKING;
  }
  /** Returns the host names that the services of the node's running tasks have chosen. */
  #listHostnames(): string[] {
    const tasks = this.#options.listRunningTasks?.() ?? [];
    return tasks
      .filter(({ spec }) => spec.container_spec.hostname !== '')
      .map((task) => this.#expandSpec(task).hostname);
  }
  async #buildResolvConf(task: Task, expanded: ContainerSpec, owner?: NetworkOwner): Promise<TaskFile | undefined> {
    const { version } = this.#options.info();
    if (forwardsInternalQueries(version)) return undefined;
    const networking = await this.#prepareNetworks(owner?.task ?? task);
    return buildResolvConf(expanded, networking, version, owner?.task.spec.container_spec);
  }
  async #writeTaskFiles(task: Task, expanded: ContainerSpec, resolvConf?: TaskFile): Promise<FileMount[]> {
    const { store, folder, info } = this.#options;
    const files = resolvConf ? [resolvConf] : [];
    if (needsTaskFiles(expanded))
      files.push(...buildTaskFiles(expanded, store, this.#buildTemplateContext(task), info().containerRoot));
    return files.length > 0 ? folder.write(task.id, files) : [];
  }
  #expandSpec(task: Task): ContainerSpec {
    const spec = expandContainerSpec(task.spec.container_spec, this.#buildTemplateContext(task));
    validateHostname(spec.hostname, { hasTemplates: false });
    validateMountPaths(spec.mounts, { hasTemplates: false });
    return spec;
  }
  #buildTemplateContext(task: Task): TemplateContext {
    const { nodeId, info } = this.#options;
    return buildTemplateContext(task, { id: nodeId, ...info() });
  }
}
