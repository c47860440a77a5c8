import { EngineFailure } from '../../../engine/client.js';
import { readLogs, type EngineLogLine } from '../../../engine/streams/logs.js';
import type { Clock, Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, SwarmError } from '../../../lib/errors.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { Task } from '../../../proto/types.js';
import { nodeEngine } from '../../access/tunnels/node-engine.js';
import { nodeName } from '../../rules/objects/resolve.js';
import type { Store, StoreView } from '../../store/types.js';

/** Reads the log lines of tasks from their nodes. */
export interface TaskLines {
  /**
   * Yields the lines of one task until it exits, or without follow, all existing lines. An empty batch means that the
   * node has answered. Throws ENGINE_REFUSED or LOG_REMOVED if there are no lines to read, and another SwarmError if
   * the remaining lines cannot be reached.
   */
  read(task: Task, options: LogOptions, signal: AbortSignal): AsyncIterable<EngineLogLine[]>;
}

export interface LineSource {
  store: Store;
  clock: Clock;
  lines: TaskLines;
}

/** Without follow, a node that sends nothing for this long is skipped. */
const SILENCE_MAX: Millis = 30_000;
const NOT_FOUND = 404;
/** The node cannot reach its engine. */
const UNAVAILABLE = 503;

/** Reads a task's lines from its engine, over a connection to its node. */
export class EngineLines implements TaskLines {
  readonly #store: Pick<Store, 'view'>;
  readonly #dial: TaskContainers['dial'];

  constructor(store: Pick<Store, 'view'>, dial: TaskContainers['dial']) {
    this.#store = store;
    this.#dial = dial;
  }

  async *read(task: Task, options: LogOptions, signal: AbortSignal): AsyncGenerator<EngineLogLine[]> {
    const id = task.status.container_status?.container_id ?? '';
    if (id === '') return; // it never had a container
    const { engine, close } = nodeEngine(() => this.#dial(task.node_id, signal));
    const container = { id, tty: task.spec.container_spec.tty };
    try {
      yield* readLogs(engine, container, options, signal);
    } catch (error) {
      if (error instanceof EngineFailure) {
        const isGone = error.statusCode === NOT_FOUND;
        if (isGone && !this.#isKept(task)) return;
        if (isGone) throw swarmError('LOG_REMOVED', {});
        if (error.statusCode !== UNAVAILABLE)
          throw swarmError('ENGINE_REFUSED', { action: 'reading logs failed', detail: error.message });
      }
      if (error instanceof SwarmError) throw error;
      const why = error instanceof EngineFailure ? error.message : 'the connection broke';
      throw away(this.#store.view, task.node_id, why);
    } finally {
      close();
    }
  }
  /** Whether the task's container should still exist. The container of a removed task is removed with the task. */
  #isKept({ id }: Task): boolean {
    const task = this.#store.view.tasks.get(id);
    return task !== undefined && task.desired_state !== 'remove';
  }
}

/** Yields the existing lines in batches. Throws NODE_AWAY if the node sends nothing for SILENCE_MAX. */
export async function* pastLines(
  { clock, lines, store }: LineSource,
  task: Task,
  options: LogOptions,
  signal: AbortSignal,
): AsyncGenerator<EngineLogLine[]> {
  const silent = new AbortController();
  const late = (): void => silent.abort(away(store.view, task.node_id, 'no answer'));
  const parts = lines.read(task, options, AbortSignal.any([signal, silent.signal]))[Symbol.asyncIterator]();
  try {
    for (;;) {
      const cancel = clock.after(SILENCE_MAX, late);
      const next = await parts.next().finally(cancel);
      silent.signal.throwIfAborted();
      if (next.done) return;
      yield next.value;
    }
  } catch (error) {
    throw silent.signal.aborted ? silent.signal.reason : error;
  } finally {
    await parts.return?.();
  }
}

/** A container whose health check has not passed yet runs, but its task is still `starting`. */
export const mayHaveLines = ({ status: { state, container_status: container } }: Task): boolean =>
  isAtLeast(state, 'running') || (state === 'starting' && container !== null);

/** Returns NODE_AWAY if the store shows the node as down or removed. `name` is used for a node that was removed. */
export function whyAway(view: StoreView, nodeId: string, name = nodeId): SwarmError | undefined {
  const node = view.nodes.get(nodeId);
  if (!node) return swarmError('NODE_AWAY', { node: name, why: 'it has been removed' });
  return node.status.state === 'down' ? away(view, nodeId, 'it is down') : undefined;
}

export function away(view: StoreView, nodeId: string, why: string): SwarmError {
  const node = view.nodes.get(nodeId);
  return swarmError('NODE_AWAY', { node: (node && nodeName(node)) || nodeId, why });
}

/** Whether the error's message says which node it is about. */
export const namesNode = (error: unknown): boolean => hasCode(error, 'NODE_AWAY') || hasCode(error, 'NODE_CALL_BROKEN');
