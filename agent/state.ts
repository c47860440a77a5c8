/**
 * Persists the agent's tasks, each with its last status, in <state dir>/agent. With this state, a restarted agent can
 * work without a manager. Changes are batched while a write is in progress, and writes are not synced to disk: if a
 * power failure loses a status, the agent recovers it from the engine.
 */
import { join } from 'node:path';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import { getCodec } from '../proto/messages.js';
import { makeTask } from '../proto/objects.js';
import type { TaskInput } from '../proto/gen/swarm/v1/Task.js';
import type { Task } from '../proto/types.js';
import { BatchWriter, isDatabaseLocked } from './batch-writer.js';
import { createDiskDatabase, type AgentDatabase, type DatabaseFactory, type DatabaseOperation } from './database.js';
import { migrateStoredTask } from './migrations/files.js';

const NODE_KEY = 'node';
const TASK_PREFIX = 'task/';
const RETRY_AFTER: Millis = 1000;
const taskCodec = getCodec<TaskInput, TaskInput>('Task');

export class AgentState {
  readonly #writer: BatchWriter;
  readonly #nodeId: string;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Tasks to write. An undefined value means that the task is to be removed. */
  #dirty = new Map<string, Task | undefined>();
  #writing: Promise<void> | undefined;
  #cancelRetry: Cancel = () => undefined;
  /** Whether the failure of the last write has been logged. */
  #isFailureLogged = false;

  private constructor(writer: BatchWriter, { nodeId, clock, log }: { nodeId: string; clock: Clock; log: Log }) {
    this.#writer = writer;
    this.#nodeId = nodeId;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Opens the state of this node and reads its tasks. The state is dropped if it belongs to another node (after a leave
   * and a new join), or if it cannot be read because it is damaged or the disk is full. Then managers send all tasks
   * again, and the containers keep running. Throws STATE_DAMAGED if another process uses the database.
   */
  static async open(options: {
    stateDir: string;
    nodeId: string;
    clock: Clock;
    log: Log;
    databases?: DatabaseFactory | undefined;
  }): Promise<{ state: AgentState; tasks: Task[] }> {
    const { stateDir, nodeId, log, databases = createDiskDatabase } = options;
    const path = join(stateDir, 'agent');
    const db = databases(path);
    try {
      const tasks = await withStateError(path, () => loadTasks(db, nodeId));
      return { tasks, state: new AgentState(new BatchWriter(db), options) };
    } catch (error) {
      if (error instanceof Error && isDatabaseLocked(error.cause)) throw error;
      log.error({ err: getErrorMessage(error) }, 'cannot read the record of tasks: beginning a new one');
    }
    await db.close();
    await db.destroy();
    return { tasks: [], state: new AgentState(new BatchWriter(db, { isOpen: false }), options) };
  }

  put(task: Task): void {
    this.#enqueue(task.id, task);
  }
  remove(taskId: string): void {
    this.#enqueue(taskId, undefined);
  }
  /** Writes the remaining changes, if there is space on the disk, and closes the files. */
  async close(): Promise<void> {
    while (this.#writing) await this.#writing;
    if (this.#dirty.size > 0) await this.#tryToWrite();
    this.#cancelRetry();
    await this.#writer.close();
  }

  #enqueue(taskId: string, task: Task | undefined): void {
    this.#dirty.set(taskId, task);
    this.#writing ??= this.#writeAll();
  }
  async #writeAll(): Promise<void> {
    await Promise.resolve(); // gathers all changes of this turn in one batch
    let isWritten = true;
    while (isWritten && this.#dirty.size > 0) isWritten = await this.#tryToWrite();
    this.#writing = undefined; // synchronously after the last check, so that no change is missed
  }
  /** Returns false if the write failed. A retry is then scheduled. */
  async #tryToWrite(): Promise<boolean> {
    try {
      await this.#write();
      this.#isFailureLogged = false;
      return true;
    } catch (error) {
      // A full disk must not stop containers. The engine and the manager still have the data, so continue and retry.
      this.#log[this.#isFailureLogged ? 'debug' : 'error'](
        { err: getErrorMessage(error) },
        'cannot write the record of tasks',
      );
      this.#isFailureLogged = true;
      this.#cancelRetry(); // only one retry is scheduled, however many writes fail
      this.#cancelRetry = this.#clock.after(RETRY_AFTER, () => {
        const [entry] = this.#dirty;
        if (entry) this.#enqueue(...entry);
      });
      return false;
    }
  }
  async #write(): Promise<void> {
    const batch = this.#dirty;
    this.#dirty = new Map();
    try {
      const tasks = [...batch].map(([id, task]): DatabaseOperation => {
        const key = TASK_PREFIX + id;
        return task ? { type: 'put', key, value: taskCodec.encode(withoutCredentials(task)) } : { type: 'del', key };
      });
      // Always write the node's id, since a new database does not contain it yet.
      await this.#writer.write([{ type: 'put', key: NODE_KEY, value: Buffer.from(this.#nodeId) }, ...tasks]);
    } catch (error) {
      this.#dirty = new Map([...batch, ...this.#dirty]);
      throw error;
    }
  }
}

async function loadTasks(db: AgentDatabase, nodeId: string): Promise<Task[]> {
  await db.open();
  const storedNodeId = await db.get(NODE_KEY);
  if (storedNodeId === undefined || Buffer.from(storedNodeId).toString() !== nodeId) {
    await db.clear();
    await db.put(NODE_KEY, Buffer.from(nodeId), { sync: true });
  }
  const tasks: Task[] = [];
  for await (const [, value] of db.iterator({ gt: TASK_PREFIX, lt: `${TASK_PREFIX}~` })) {
    tasks.push(migrateStoredTask(makeTask(taskCodec.decode(value))));
  }
  return tasks;
}

/** Throws STATE_DAMAGED, with the database's own error as its cause. */
async function withStateError<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    // the outer error says only that the database did not open
    const cause = error instanceof Error && error.cause ? error.cause : error;
    const detail = isDatabaseLocked(cause) ? 'another swarmd is using it' : getErrorMessage(cause);
    throw swarmError('STATE_DAMAGED', { path, detail }, { cause });
  }
}

/**
 * Removes the registry credentials, which must never reach the disk. After a restart, a manager sends them again.
 * `pull_options` stays, with an empty value, to show that the task needs credentials.
 */
function withoutCredentials(task: Task): Task {
  const { container_spec } = task.spec;
  if (!container_spec.pull_options) return task;
  return {
    ...task,
    spec: { ...task.spec, container_spec: { ...container_spec, pull_options: { registry_auth: '' } } },
  };
}
