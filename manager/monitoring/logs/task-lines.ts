import { EngineFailure } from '../../../engine/client.js';
import { readLogs, type EngineLogLine } from '../../../engine/streams/logs.js';
import type { Clock, Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, SwarmError } from '../../../lib/errors.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { Task } from '../../../proto/types.js';
import { createNodeEngineClient } from '../../access/tunnels/node-engine.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { Store, StoreView } from '../../store/types.js';

/** Reads the log lines of tasks from their nodes. */
export interface TaskLogReader {
  /**
   * Yields the lines of one task until it exits, or without follow, all existing lines. An empty batch means that the
   * node has answered. Throws ENGINE_REFUSED or LOG_REMOVED if there are no lines to read, and another SwarmError if
   * the remaining lines cannot be reached.
   */
  read(task: Task, options: LogOptions, signal: AbortSignal): AsyncIterable<EngineLogLine[]>;
}

export interface LogReadDependencies {
  store: Store;
  clock: Clock;
  logReader: TaskLogReader;
}

/** Without follow, a node that sends nothing for this long is skipped. */
const IDLE_TIMEOUT: Millis = 30_000;
const HTTP_NOT_FOUND = 404;
/** The node cannot reach its engine. */
const HTTP_UNAVAILABLE = 503;

/** Reads a task's lines from its engine, over a connection to its node. */
export class EngineLogReader implements TaskLogReader {
  readonly #store: Pick<Store, 'view'>;
  readonly #dial: TaskContainerAccess['dial'];

  constructor(store: Pick<Store, 'view'>, dial: TaskContainerAccess['dial']) {
    this.#store = store;
    this.#dial = dial;
  }

  async *read(task: Task, options: LogOptions, signal: AbortSignal): AsyncGenerator<EngineLogLine[]> {
    const id = task.status.container_status?.container_id ?? '';
    if (id === '') return; // it never had a container
    const { engine, close } = createNodeEngineClient(() => this.#dial(task.node_id, signal));
    const container = { id, tty: task.spec.container_spec.tty };
    try {
      yield* readLogs(engine, container, options, signal);
    } catch (error) {
      if (error instanceof EngineFailure) {
        const isGone = error.statusCode === HTTP_NOT_FOUND;
        if (isGone && !this.#shouldHaveContainer(task)) return;
        if (isGone) throw swarmError('LOG_REMOVED', {});
        if (error.statusCode !== HTTP_UNAVAILABLE)
          throw swarmError('ENGINE_REFUSED', { action: 'reading logs failed', detail: error.message });
      }
      if (error instanceof SwarmError) throw error;
      const why = error instanceof EngineFailure ? error.message : 'the connection broke';
      throw createNodeAwayError(this.#store.view, task.node_id, why);
    } finally {
      close();
    }
  }
  /** Whether the task's container should still exist. The container of a removed task is removed with the task. */
  #shouldHaveContainer({ id }: Task): boolean {
    const task = this.#store.view.tasks.get(id);
    return task !== undefined && task.desired_state !== 'remove';
  }
}

/**
 * Yields the existing lines in batches. Throws NODE_AWAY (the node is unreachable) if the node sends nothing for
 * IDLE_TIMEOUT.
 */
export async function* readExistingLines(
  { clock, logReader, store }: LogReadDependencies,
  task: Task,
  options: LogOptions,
  signal: AbortSignal,
): AsyncGenerator<EngineLogLine[]> {
  const timeout = new AbortController();
  const onTimeout = (): void => timeout.abort(createNodeAwayError(store.view, task.node_id, 'no answer'));
  const batches = logReader.read(task, options, AbortSignal.any([signal, timeout.signal]))[Symbol.asyncIterator]();
  try {
    for (;;) {
      const cancel = clock.after(IDLE_TIMEOUT, onTimeout);
      const next = await batches.next().finally(cancel);
      timeout.signal.throwIfAborted();
      if (next.done) return;
      yield next.value;
    }
  } catch (error) {
    throw timeout.signal.aborted ? timeout.signal.reason : error;
  } finally {
    await batches.return?.();
  }
}

/**
 * Whether the task may have written log lines. That includes a task that is still `starting`, since its container
 * already runs while it waits for its health check to pass.
 */
export const mayHaveLines = ({ status: { state, container_status: container } }: Task): boolean =>
  isAtLeast(state, 'running') || (state === 'starting' && container !== null);

/** Returns NODE_AWAY if the store shows the node as down or removed. `name` is used for a node that was removed. */
export function findNodeAwayError(view: StoreView, nodeId: string, name = nodeId): SwarmError | undefined {
  const node = view.nodes.get(nodeId);
  if (!node) return swarmError('NODE_AWAY', { node: name, why: 'it has been removed' });
  return node.status.state === 'down' ? createNodeAwayError(view, nodeId, 'it is down') : undefined;
}

export function createNodeAwayError(view: StoreView, nodeId: string, why: string): SwarmError {
  const node = view.nodes.get(nodeId);
  return swarmError('NODE_AWAY', { node: (node && getNodeName(node)) || nodeId, why });
}

/** Whether the error's message says which node it is about. */
export const isErrorNamingNode = (error: unknown): boolean =>
  hasCode(error, 'NODE_AWAY') || hasCode(error, 'NODE_CALL_BROKEN');
