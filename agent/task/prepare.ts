/**
 * Prepares everything that a task's container needs on this node: admission checks, templates, files of secrets and
 * configs, networks and volumes. A volume's "mark" is a random id that identifies the authoritative copy of its data.
 */
import { linkArchive } from '../../engine/docker-socket.js';
import { SwarmError } from '../../lib/errors.js';
import type { DependencyStore } from '../dependencies/store.js';
import type { TaskFiles } from '../dependencies/folder.js';
import { needsFiles, taskFiles } from '../dependencies/task-files.js';
import { createRedactor, variableValuesOf, withVariableValues } from '../dependencies/variables.js';
import { admit } from '../engine/admission.js';
import { dockerSockets, type FileMount } from '../engine/config/mounts.js';
import {
  DEFAULT_NETWORKING,
  laterEndpoints,
  sharedNetworking,
  type TaskNetworking,
} from '../engine/config/networking.js';
import { containerConfig } from '../engine/container-config.js';
import type { Container, ContainerConfig, EngineInfo } from '../engine/engine.js';
import { addressesOf } from '../network/task-networking.js';
import type { TaskProjectMounts } from '../project/project-mounts.js';
import type { ChownClone } from '../volumes/clone-owner.js';
import type { TaskMounts } from '../volumes/driver-options.js';
import type { VolumeWork } from '../volumes/work.js';
import { checkHostname, checkMountPaths } from '../../model/service/names-and-paths.js';
import { differsByNode, expandContainerSpec, type TemplateContext } from '../../model/template/template.js';
import { templateContext } from '../../model/template/context.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { ContainerSpec, Mount, Task } from '../../proto/types.js';
import { checkConfined, runtimeOf, type InspectedVolume } from './confine.js';

export interface PreparerOptions {
  nodeId: string;
  allowed: readonly string[];
  /** Returns the engine's last known info. */
  info: () => EngineInfo;
  store: Pick<DependencyStore, 'secret' | 'config'>;
  folder: TaskFiles;
  networks?: TaskNetworks;
  /** Path of the Docker API's socket on this host, for tasks that mount Docker's socket. */
  dockerApi?: string | undefined;
  volumes?: Pick<VolumeWork, 'check' | 'mark'> | undefined;
  driverOptions?: () => TaskMounts | undefined;
  projectMounts?: TaskProjectMounts | undefined;
  chownClone?: ChownClone | undefined;
  /** Throws if the task must not start on its data directories. */
  checkDirectories?: (task: Task) => Promise<void>;
}

/** The part of the node's networks that tasks use (agent/network/networks.ts). */
export interface TaskNetworks {
  /** Resolves when the task's networks exist. Throws the reason if they cannot. */
  prepare(task: Task): Promise<TaskNetworking>;
  /** Like `prepare`, and also waits until the container may start in them. */
  attach(task: Task): Promise<TaskNetworking>;
  /** Called when the task's container runs. */
  started(task: Task): Promise<void>;
  /** Disconnects a running container from all networks of the task. */
  putOut(task: Task, containerId: string): Promise<void>;
}

const isNamedVolume = ({ type, source }: Mount): boolean => type === 'volume' && source !== '';

export class Preparer {
  readonly #options: PreparerOptions;

  constructor(options: PreparerOptions) {
    this.#options = options;
  }

  /**
   * Writes the task's files, waits for its networks, and returns the configuration. Throws if the task cannot run here:
   * NOT_ALLOWED, UNCONFINED, ENGINE_TOO_OLD, INVALID_TEMPLATE, INVALID_FIELD, INVALID_SPEC, DEPENDENCY_MISSING,
   * SECRETS_UNAVAILABLE, NETWORK_UNUSABLE, VOLUME_DIFFERS, VOLUME_MISSING. Throws NETWORK_MISSING, NETWORK_NOT_READY,
   * VOLUME_AWAITED or VOLUME_UNFILLED if it cannot run yet.
   */
  async config(task: Task, ownerContainerId?: string): Promise<ContainerConfig> {
    const { nodeId, allowed, info, networks, dockerApi } = this.#options;
    const { apiVersion, version: engineVersion, selinux, cpus } = info();
    admit(task.spec.container_spec, { allowed, apiVersion, engineVersion });
    const container_spec = this.#expanded(task);
    await this.#checkConfined(task); // the engine writes to an empty volume as soon as it creates the container
    const filled = withVariableValues(container_spec, variableValuesOf(container_spec, this.#options.store));
    const files = needsFiles(container_spec) ? await this.#write(task, container_spec) : [];
    const shared = task.spec.network_owner === '' ? undefined : sharedNetworking(ownerContainerId);
    const networking = shared ?? (await networks?.prepare(task)) ?? DEFAULT_NETWORKING;
    await this.#checkVolumes(task, container_spec);
    const drivers = this.#options.driverOptions?.();
    const project = await this.#projectMountsOf(task)?.prepare(task, container_spec, info());
    files.push(...(project?.files ?? []));
    const mounts = [];
    for (const mount of project?.mounts ?? container_spec.mounts)
      mounts.push(drivers ? await drivers.mountFor(mount) : mount);
    const runtime = runtimeOf(task, info());
    const expanded = { ...task, spec: { ...task.spec, container_spec: { ...filled, mounts, runtime } } };
    const host = {
      nodeId,
      files,
      selinux,
      apiVersion,
      cpus,
      networking,
      ...(dockerApi !== undefined && { dockerApi }),
    };
    return containerConfig(expanded, host);
  }

  /** Returns a function that redacts the variable values that `buildConfig` fills in from a text. */
  createRedactor(task: Task): TextRedactor {
    return createRedactor(task.spec.container_spec, this.#options.store);
  }

  /** Whether the task's expanded templates are invalid, and would also be invalid for any task that replaces it. */
  isHopeless(task: Task): boolean {
    try {
      this.#expanded(task);
      return false;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      const isBoundToNode = task.slot === 0;
      return isBoundToNode || !differsByNode(task.spec.container_spec);
    }
  }

  /**
   * Repeats the checks just before the start. Writes the task's files again if they have disappeared since the
   * container was created: they are in memory, so turning the host off loses them. `unpack` writes links to the Docker
   * API's socket into a container that mounts Docker's socket. Throws VOLUME_AWAITED or VOLUME_UNFILLED if a copy to
   * one of the task's volumes has begun since the creation, and DIRECTORY_IN_USE or OLDER_DATA.
   */
  async beforeStart(task: Task, unpack: (archive: Buffer) => Promise<void>): Promise<void> {
    const { dockerApi } = this.#options;
    const expanded = this.#expanded(task);
    await this.#checkConfined(task); // again, now that the container keeps its volumes from being replaced
    await this.#checkVolumes(task, expanded);
    await this.#options.checkDirectories?.(task);
    await this.markVolumes(task); // the agent may have stopped right after it created the container
    for (const mount of expanded.mounts) await this.#options.driverOptions?.()?.beforeStart(mount, task.id);
    if (!(await this.hasFiles(task))) await this.#write(task, expanded);
    const { links } = dockerSockets(expanded, dockerApi);
    if (links.length > 0) await unpack(await linkArchive(links));
  }
  /** Writes the files of the project. Call this after `beforeStart`. */
  async writeProjectFiles(task: Task, containerId: string): Promise<void> {
    await this.#projectMountsOf(task)?.beforeStart(task, this.#expanded(task), containerId, this.#options.info());
  }
  /** Changes the owner of a database standby's volume to the user of its container. */
  async chownClone(task: Task, containerId: string): Promise<void> {
    await this.#options.chownClone?.(task, containerId, this.#options.info().containerRoot);
  }
  /** Keeps the project folders of a running task at their desired version. Idempotent. */
  followProjectFiles(task: Task): void {
    void this.#projectMountsOf(task)?.wanted.running(task);
  }
  /** Returns the task's volumes that began as copies of the project's files, and have since been written to. */
  async writtenVolumes(task: Task): Promise<string[]> {
    return (await this.#projectMountsOf(task)?.written(task)) ?? [];
  }
  /**
   * Marks the volumes that get their first data from the task. Call this once the task's container has been created.
   */
  async markVolumes({ expected_volumes, volume_marks }: Task): Promise<void> {
    for (const [name, mark] of Object.entries(volume_marks))
      if (!expected_volumes.includes(name)) await this.#options.volumes?.mark(name, mark);
  }
  /** Returns the task's named volumes as they exist in the engine. */
  async inspectVolumes(task: Task): Promise<InspectedVolume[]> {
    const drivers = this.#options.driverOptions?.();
    const { mounts } = task.spec.container_spec;
    if (!drivers || !mounts.some(isNamedVolume)) return [];
    const found: InspectedVolume[] = [];
    for (const [at, mount] of this.#expanded(task).mounts.entries())
      if (isNamedVolume(mount))
        found.push({ name: mount.source, source: mounts[at]?.source ?? '', ...(await drivers.inspect(mount.source)) });
    return found;
  }
  /** Whether the files of the task's secrets and configs exist, or the task needs none. */
  async hasFiles(task: Task): Promise<boolean> {
    return !needsFiles(task.spec.container_spec) || this.#options.folder.has(task.id);
  }

  /** Waits until the container may start in its networks. Returns those that are still to connect. Idempotent. */
  async connections(task: Task): Promise<TaskNetworking['endpoints']> {
    const networking = (await this.#options.networks?.attach(task)) ?? DEFAULT_NETWORKING;
    return laterEndpoints(networking, this.#options.info().apiVersion);
  }

  /** Returns an address that the task's running container lacks, because someone disconnected it from a network. */
  lostAddress(task: Task, { state, addresses }: Container): string | undefined {
    if (!this.#options.networks || state !== 'running') return undefined;
    return addressesOf(task).find((address) => !addresses.includes(address));
  }
  /** Call this after the container has started. */
  async started(task: Task): Promise<void> {
    await this.#options.networks?.started(task);
  }
  async putOut(task: Task, containerId: string): Promise<void> {
    await this.#options.networks?.putOut(task, containerId);
  }
  async release(task: Task): Promise<void> {
    await this.#options.folder.release(task.id);
    await this.#projectMountsOf(task)?.release(task);
  }

  #projectMountsOf({ spec }: Task): TaskProjectMounts | undefined {
    return spec.container_spec.project_mounts.length > 0 ? this.#options.projectMounts : undefined;
  }
  async #checkConfined(task: Task): Promise<void> {
    if (task.confinement) checkConfined(task, await this.inspectVolumes(task));
  }
  async #checkVolumes({ expected_volumes, volume_marks }: Task, { mounts }: ContainerSpec): Promise<void> {
    const { volumes } = this.#options;
    if (!volumes) return;
    const marks = new Map(Object.entries(volume_marks));
    for (const { source: name } of mounts.filter(({ type }) => type === 'volume'))
      await volumes.check(name, { mustExist: expected_volumes.includes(name), mark: marks.get(name) });
  }
  #write(task: Task, expanded: ContainerSpec): Promise<FileMount[]> {
    const { store, folder, info } = this.#options;
    return folder.write(task.id, taskFiles(expanded, store, this.#context(task), info().containerRoot));
  }
  #expanded(task: Task): ContainerSpec {
    const spec = expandContainerSpec(task.spec.container_spec, this.#context(task));
    checkHostname(spec.hostname, { hasTemplates: false });
    checkMountPaths(spec.mounts, { hasTemplates: false });
    return spec;
  }
  #context(task: Task): TemplateContext {
    const { nodeId, info } = this.#options;
    return templateContext(task, { id: nodeId, ...info() });
  }
}
