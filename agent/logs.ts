/**
 * Sends the log lines of this node's containers to managers that run an earlier version of swarm-ts. Current managers
 * read logs from the engine, through agent/server/node-server.ts.
 *
 * Each subscription of a manager gets one stream of lines (a "publication"). Each task's lines are sent in order, and
 * are read from the engine no faster than the manager accepts them. No lines are stored.
 */
import { getErrorMessage } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { LogPublicationInput } from '../proto/gen/swarm/v1/LogPublication.js';
import type { LogRequest } from '../proto/gen/swarm/v1/LogRequest.js';
import type { EngineLogLine, EngineLogQuery } from '../engine/streams/logs.js';
import type { Engine } from './engine/engine.js';
import type { LogSink } from './transport.js';

export interface LogPublisherOptions {
  engine: Engine;
  nodeId: string;
  log: Log;
  /** Resolves to the id of a task's container, once the container exists. */
  containerId: (taskId: string, signal: AbortSignal) => Promise<string | undefined>;
}

/** `tail: -1` selects all lines. */
const DEFAULT_QUERY: EngineLogQuery = { follow: false, tail: -1, since: '', stdout: true, stderr: true };

export class LogPublisher {
  readonly #options: LogPublisherOptions;
  readonly #subscriptions = new Map<string, AbortController>();

  constructor(options: LogPublisherOptions) {
    this.#options = options;
  }

  /** Publishes to `sink` until the lines of all tasks are sent, or until cancelled. */
  async publish(request: LogRequest, sink: LogSink): Promise<void> {
    const id = request.subscription_id;
    this.cancel(id);
    const stop = new AbortController();
    this.#subscriptions.set(id, stop);
    try {
      await Promise.all(request.task_ids.map((taskId) => this.#publishTask(taskId, request, sink, stop.signal)));
    } catch (error) {
      stop.abort(error); // the manager accepts no more, so stop the other tasks as well
      this.#options.log.info({ subscription: id, err: getErrorMessage(error) }, 'nobody reads these logs any more');
    } finally {
      if (this.#subscriptions.get(id) === stop) this.#subscriptions.delete(id);
      sink.end();
    }
  }
  cancel(subscriptionId: string): void {
    this.#subscriptions.get(subscriptionId)?.abort();
    this.#subscriptions.delete(subscriptionId);
  }
  cancelAll(): void {
    for (const id of [...this.#subscriptions.keys()]) this.cancel(id);
  }

  async #publishTask(taskId: string, request: LogRequest, sink: LogSink, signal: AbortSignal): Promise<void> {
    const { engine, containerId, nodeId } = this.#options;
    const send = (fields: LogPublicationInput) => sink.send({ subscription_id: request.subscription_id, ...fields });
    const { follow, tail, since, stdout, stderr } = request.options ?? DEFAULT_QUERY;
    const query = { follow, tail, since, stdout, stderr };
    /**
     * Only a followed log waits for the container to be created. Otherwise an already aborted signal ends the wait at
     * once.
     */
    const container = await containerId(taskId, follow ? signal : AbortSignal.abort());
    const source = readLogBatches(engine, container, query, signal);
    for await (const batch of source) {
      if (signal.aborted) return;
      if ('err' in batch) await send({ err: `task ${taskId}: ${batch.err}` });
      else {
        for (const lines of splitIntoBatches(batch.lines)) {
          await send({ lines: lines.map((line) => ({ ...line, task_id: taskId, node_id: nodeId })) });
        }
      }
    }
    if (!signal.aborted) await send({ ended_task_ids: [taskId] });
  }
}

/** Splits lines into batches that fit into one message, by their number and their bytes. */
function* splitIntoBatches(lines: readonly EngineLogLine[]): Generator<EngineLogLine[]> {
  let batch: EngineLogLine[] = [];
  let bytes = 0;
  for (const original of lines) {
    const line = { ...original, data: original.data.subarray(0, limits.log_published_line_bytes_max) };
    bytes += line.data.length;
    if (batch.length === limits.log_batch_lines_max || (batch.length > 0 && bytes > limits.log_batch_bytes_max)) {
      yield batch;
      batch = [];
      bytes = line.data.length;
    }
    batch.push(line);
  }
  if (batch.length > 0) yield batch;
}

/**
 * Yields the engine's lines. An error of the engine is yielded as the last item, so that callers can tell it from a
 * failure to send.
 */
async function* readLogBatches(
  engine: Engine,
  containerId: string | undefined,
  query: EngineLogQuery,
  signal: AbortSignal,
): AsyncGenerator<{ lines: EngineLogLine[] } | { err: string }> {
  if (containerId === undefined) return;
  const source = engine.logs(containerId, query, signal)[Symbol.asyncIterator]();
  try {
    for (;;) {
      let next: IteratorResult<EngineLogLine[]>;
      try {
        next = await source.next();
      } catch (error) {
        yield { err: getErrorMessage(error) };
        return;
      }
      if (next.done) return;
      yield { lines: next.value };
    }
  } finally {
    await source.return?.();
  }
}
