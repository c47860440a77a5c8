/**
 * Keeps a database server off a directory that another one uses, where the managers cannot see that: the other one is
 * no task, or the node had not yet reported a symbolic link when the tasks were placed.
 */
import { swarmError } from '../../lib/errors.js';
import { formatDirectory } from '../../model/directories/directory.js';
import {
  findMountOverlaps,
  isConflict,
  toWorkload,
  type MountOverlap,
  type Workload,
} from '../../model/directories/sharing.js';
import { hasState } from '../../model/directories/state.js';
import { findHostFolder } from '../../model/directories/storage.js';
import { cleanPath } from '../../model/host-paths/entries.js';
import { makeNode, makeTask } from '../../proto/objects.js';
import type { Node, Task } from '../../proto/types.js';
import type { Engine, RunningContainerInfo } from '../engine/engine.js';
import type { DirectoryProbe } from './directory-probe.js';

interface GuardOptions {
  engine: Pick<Engine, 'listRunningContainers'>;
  probe: Pick<DirectoryProbe, 'resolveLinks'>;
  tasks: {
    hasContainer(containerId: string): boolean;
    listRunningTasks(): Task[];
    isUnfinished(taskId: string): boolean;
  };
}

export class SecondServerGuard {
  readonly #options: GuardOptions;
  /** The tasks that have passed the check, by id. They count before they run, since two may start at the same time. */
  readonly #admitted = new Map<string, Task>();

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** Throws DIRECTORY_IN_USE or DIRECTORY_LINKED while another server uses one of the task's data directories. */
  async admit(task: Task): Promise<void> {
    const { engine, probe, tasks } = this.#options;
    const own = toWorkload(task);
    if (!mayBeServer(own)) return;
    const containers = (await engine.listRunningContainers((id) => !tasks.hasContainer(id))).map(describeContainer);
    const realPaths = new Map<string, string>();
    // Another task may be admitted during each lookup.
    for (;;) {
      const others = this.#listOtherTasks(task).map((other) => toWorkload(other));
      const paths = [own, ...containers, ...others].flatMap(listHostFolders).filter((path) => !realPaths.has(path));
      if (paths.length === 0 || containers.length + others.length === 0) {
        const node = describeLinks(realPaths);
        for (const container of containers) checkContainer(own, container, node);
        for (const other of others) checkTask(own, other, node);
        this.#admitted.set(task.id, task);
        return;
      }
      const resolved = await probe.resolveLinks([...new Set(paths)]);
      for (const path of paths) realPaths.set(path, resolved.get(path) ?? path);
    }
  }

  #listOtherTasks({ id: ownId }: Task): Task[] {
    const { tasks } = this.#options;
    for (const id of this.#admitted.keys()) if (id === ownId || !tasks.isUnfinished(id)) this.#admitted.delete(id);
    const running = tasks.listRunningTasks().filter(({ id }) => id !== ownId && !this.#admitted.has(id));
    return [...this.#admitted.values(), ...running];
  }
}

const mayBeServer = ({ mounts }: Workload): boolean =>
  mounts.some(({ dataPath, expanded }) => dataPath !== undefined || hasState('copy', expanded));

const listHostFolders = ({ mounts }: Workload): string[] =>
  mounts.flatMap(({ mayConflict, expanded }) => (mayConflict && findHostFolder(expanded)) || []).map(cleanPath);

/** Describes a running container as a workload with its name, so that it can be compared with a task. */
function describeContainer({ name, image, command, env, mounts }: RunningContainerInfo): Workload {
  return toWorkload(makeTask({ service_name: name, spec: { container_spec: { image, args: command, env, mounts } } }));
}

/** The rules of sharing read symbolic links from a node's entries. */
const describeLinks = (realPaths: ReadonlyMap<string, string>): Node =>
  makeNode({ host_paths: [...realPaths].map(([path, real_path]) => ({ path, real_path })) });

const findConflict = (own: Workload, other: Workload, node?: Node): MountOverlap | undefined =>
  findMountOverlaps(own, other, node).find(isConflict);

function checkContainer(own: Workload, container: Workload, node: Node): void {
  const conflict = findConflict(own, container, node);
  if (!conflict) return;
  throw swarmError('DIRECTORY_IN_USE', {
    directory: formatDirectory(conflict.own.named),
    container: container.service,
  });
}

/** The managers have judged what the specifications show, and they know more of the services, such as their current labels. */
function checkTask(own: Workload, other: Workload, node: Node): void {
  const conflict = findConflict(own, other, node);
  if (!conflict || findConflict(own, other)) return;
  throw swarmError('DIRECTORY_LINKED', {
    directory: formatDirectory(conflict.own.named),
    other: formatDirectory(conflict.other.named),
    service: other.service,
  });
}
