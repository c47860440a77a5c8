/** Runs this node's tasks: their record on disk, their files, and the worker that reconciles them with containers. */
import { isDefaultDockerSocket } from '../../engine/docker-socket.js';
import { isTerminal } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import type { TaskFileStore } from '../dependencies/folder.js';
import { DependencyStore } from '../dependencies/store.js';
import type { ImageGarbageCollector } from '../disk/image-gc.js';
import type { LogKeeper } from '../kept-logs/kept-logs.js';
import type { NodeNetworkController } from '../network/network-controller.js';
import type { AgentOptions } from '../options.js';
import type { SharedFolderGuard } from '../shared-folders/guard.js';
import { createSqliteRecovery } from '../sqlite/recovery.js';
import { AgentState } from '../state.js';
import { TaskPreparer } from '../task/prepare.js';
import type { AgentTunnels } from '../tunnels.js';
import { TaskWithdrawer } from '../withdrawal.js';
import { TaskWorker } from '../worker.js';
import { runBestEffort } from './best-effort.js';
import type { DataSubsystem } from './data.js';
import type { EngineSubsystem } from './engine.js';
import type { SessionSubsystem } from './session.js';

interface TaskDependencies {
  engine: EngineSubsystem;
  session: SessionSubsystem;
  networks: NodeNetworkController;
  data: DataSubsystem;
  images: ImageGarbageCollector;
  files: TaskFileStore;
  sharedFolders: SharedFolderGuard | undefined;
  logKeeper: LogKeeper | undefined;
  tunnels: AgentTunnels | undefined;
}

interface SavedTasks {
  state: AgentState;
  tasks: Task[];
}

/** Reads the tasks that the previous agent has left, and removes the files of all that have ended. */
export async function loadSavedTasks(
  { stateDir, nodeId, clock, log, databases }: AgentOptions,
  { files, sharedFolders, tunnels }: Pick<TaskDependencies, 'files' | 'sharedFolders' | 'tunnels'>,
): Promise<SavedTasks> {
  const saved = await AgentState.open({ stateDir, nodeId, clock, log, databases });
  const liveIds = new Set(saved.tasks.flatMap((task) => (isTerminal(task.status.state) ? [] : [task.id])));
  await sharedFolders?.load();
  await runBestEffort(log, 'cannot remove the files of tasks that have ended', async () => {
    await files.sweep(liveIds);
    await tunnels?.projectMounts?.sweep(liveIds);
    await sharedFolders?.pins.sweep(liveIds);
  });
  return saved;
}

export class TaskSubsystem {
  readonly worker: TaskWorker;
  readonly withdrawal: TaskWithdrawer;
  #state: AgentState | undefined;

  constructor(options: AgentOptions, deps: TaskDependencies, saved: SavedTasks) {
    const { clock, log } = options;
    const { reporter, send } = deps.session;
    const worker = createWorker(options, deps, saved);
    this.#state = saved.state;
    this.worker = worker;
    this.withdrawal = new TaskWithdrawer({ worker, reporter, send, clock, log });
  }

  /** Call this after the worker's `halt`. Idempotent. */
  async close(): Promise<void> {
    await this.#state?.close();
    this.#state = undefined;
  }
}

function createWorker(options: AgentOptions, deps: TaskDependencies, { state, tasks }: SavedTasks): TaskWorker {
  const { engine, probes, clock, random, log } = options;
  const { reporter } = deps.session;
  const store = new DependencyStore();
  const listRunningTasks = (): Task[] => worker.listRunningTasks().map(({ task }) => task);
  const worker = new TaskWorker(
    {
      ...{ engine, probes, clock, random, log, store, state },
      runtime: deps.engine.runtime,
      puller: deps.images,
      preparer: createPreparer(options, deps, { store, listRunningTasks }),
      logs: deps.logKeeper,
      journal: deps.data.journal,
      listUnresponsivePaths: (paths) => deps.data.listUnresponsivePaths(paths),
      keptVolumes: deps.tunnels?.keptVolumes,
      sqlite: createSqliteRecovery(engine, options, () => deps.sharedFolders?.folders ?? []),
      countCores: () => deps.engine.info.cpus,
      onStatus: (taskId, status, delay) => reporter.report(taskId, status, delay),
      onWaiting: (taskId) => reporter.expedite(taskId),
      onForgotten: (taskId) => reporter.forget(taskId),
    },
    tasks,
  );
  return worker;
}

function createPreparer(
  options: AgentOptions,
  deps: TaskDependencies,
  { store, listRunningTasks }: { store: DependencyStore; listRunningTasks: () => Task[] },
): TaskPreparer {
  const { engine, networks, data, files, tunnels } = deps;
  // If the administrator has moved the engine's socket, something else may be at the usual path.
  const hasDefaultSocket = isDefaultDockerSocket(options.engine.addr.replace('unix://', ''));
  return new TaskPreparer({
    nodeId: options.nodeId,
    allowed: options.allowed,
    info: () => engine.info,
    store,
    networks,
    listRunningTasks,
    dockerApi: hasDefaultSocket ? options.dockerApi : undefined,
    checkDirectories: (task) => data.checkDirectories(task),
    volumes: tunnels?.volumeWork,
    driverOptions: () => tunnels?.driverOptions,
    folder: files,
    sharedFolders: deps.sharedFolders,
    projectMounts: tunnels?.projectMounts,
    chownClone: tunnels?.chownClone,
  });
}
