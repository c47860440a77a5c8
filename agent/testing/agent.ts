/** Shared by the tests of this folder. */
import { rmdir } from 'node:fs/promises';
import { makeSecret, makeTask } from '../../proto/objects.js';
import type { AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { ManagerMessage } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import type { Secret, Task, TaskState, TaskStatus } from '../../proto/types.js';
import { TaskFolder } from '../dependencies/folder.js';
import { DependencyStore } from '../dependencies/store.js';
import type { Tmpfs } from '../dependencies/tmpfs.js';
import { NO_VOLUMES } from './builders.js';
import type { FakeEngine } from './fake-engine.js';
import { TaskPreparer, type TaskPreparerOptions } from '../task/prepare.js';
import type { ManagerLink, SessionEvents, AgentTransport } from '../transport.js';

export function assignedTask(id: string, more: TaskInput = {}): Task {
  return makeTask({
    id,
    service_id: 's1',
    service_name: 'web',
    slot: 1,
    node_id: 'n1',
    status: { state: 'assigned' },
    desired_state: 'running',
    spec: { container_spec: { image: 'app' } },
    ...more,
  });
}

/**
 * Creates a node's preparer, with an empty `store` for what managers send. Nothing is mounted: a plain folder replaces
 * the tmpfs.
 */
export function testPreparer(
  engine: FakeEngine,
  options: { path?: string } & Partial<
    Pick<TaskPreparerOptions, 'allowed' | 'networks' | 'dockerApi' | 'driverOptions'>
  > = {},
) {
  const { path = '/nonexistent', allowed = [], networks, dockerApi, driverOptions = () => undefined } = options;
  const store = new DependencyStore();
  const folder = new TaskFolder({ path, tmpfs: plainFolder });
  const preparer = new TaskPreparer({
    nodeId: 'n1',
    allowed,
    info: () => engine.facts,
    store,
    folder,
    dockerApi,
    networks,
    ...NO_VOLUMES,
    driverOptions,
  });
  return { store, folder, preparer };
}
export const plainFolder: Tmpfs = {
  ensure: () => Promise.resolve(),
  allowExecution: () => Promise.resolve(),
  remove: (folder) => rmdir(folder),
};

export const secretMessage = (id: string, data: string): Secret =>
  makeSecret({ id, spec: { name: `name-of-${id}`, data: Buffer.from(data) } });

/** Creates assignments that contain only `more`. */
export function makeAssignments(
  kind: Assignments['kind'],
  sequence: number,
  more: Partial<Assignments> = {},
): Assignments {
  const nothing = {
    update_tasks: [],
    remove_task_ids: [],
    update_secrets: [],
    remove_secret_ids: [],
    update_configs: [],
    project_versions: null,
    remove_config_ids: [],
    networks: null,
    network_position: null,
    resumes_networks: false,
    needs_no_ack: false,
    packed_records: Buffer.alloc(0),
  };
  return { ...nothing, ...more, kind, sequence };
}

/** Records the statuses of tasks. */
export class StatusLog {
  readonly #waiting: (() => void)[] = [];
  readonly #seen = new Map<string, TaskStatus[]>();

  readonly add = (taskId: string, status: TaskStatus): void => {
    this.#seen.set(taskId, [...(this.#seen.get(taskId) ?? []), status]);
    for (const wake of this.#waiting.splice(0)) wake();
  };
  /** Resolves when the task has reached that state. For tests whose tasks write files, which takes no virtual time. */
  async reached(taskId: string, state: TaskState): Promise<void> {
    while (!this.states(taskId).includes(state)) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
  states(taskId: string): TaskState[] {
    return (this.#seen.get(taskId) ?? []).map((status) => status.state);
  }
  last(taskId: string): TaskStatus | undefined {
    return this.#seen.get(taskId)?.at(-1);
  }
}

/**
 * Managers that do what the test says. At most one session is open at a time. Each connects at once, except black
 * holes.
 */
export class FakeTransport implements AgentTransport {
  /** Addresses in the order in which the agent tried them. */
  readonly opened: string[] = [];
  /** Number of links that are not closed yet. */
  links = 0;
  /** Addresses that never answer. */
  readonly blackHoles = new Set<string>();
  /** Whether the managers' kernels acknowledge the packets of open connections, and the managers answer heartbeats. */
  areHostsResponsive = true;
  #sent: AgentMessageInput[] = [];
  #session: SessionEvents | undefined;

  open(addr: string): ManagerLink {
    this.opened.push(addr);
    this.links++;
    return {
      openSession: (events) => {
        this.#session = events;
        if (!this.blackHoles.has(addr)) events.onConnected();
        const send = (message: AgentMessageInput): void => {
          this.#sent.push(message);
          if (message.heartbeat && this.areHostsResponsive)
            queueMicrotask(() => events.onMessage({ heartbeat: { delay: 0 } }));
        };
        return { send, isBehind: () => false };
      },
      isHostResponsive: () => Promise.resolve(this.areHostsResponsive),
      close: () => {
        this.links--;
        this.#session = undefined;
      },
    };
  }
  canConnect(addr: string, signal: AbortSignal): Promise<boolean> {
    if (!this.blackHoles.has(addr)) return Promise.resolve(true);
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(false)));
  }
  receive(message: ManagerMessage): void {
    this.#session?.onMessage(message);
  }
  fail(reason: Error): void {
    this.#session?.onEnd(reason);
  }
  /** Returns and removes the messages that the agent has sent. */
  sent(): AgentMessageInput[] {
    return this.#sent.splice(0);
  }
}
