/**
 * Sends the log lines of this node's containers to managers of earlier versions. Current managers read logs from the
 * engine, through agent/server/node-server.ts.
 *
 * Owns: one publication (a stream of lines to the manager) for each subscription.
 * Watches: the engine's log streams of the requested tasks.
 * Writes: each task's lines in order, reading from the engine no faster than the manager accepts them.
 * Never: stores lines.
 */
import { messageOf } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { LogPublicationInput } from '../proto/gen/swarm/v1/LogPublication.js';
import type { LogRequest } from '../proto/gen/swarm/v1/LogRequest.js';
import type { EngineLogLine, LogQuery } from '../engine/streams/logs.js';
import type { Engine } from './engine/engine.js';
import type { LogSink } from './transport.js';

export interface LogsOptions {
  engine: Engine;
  nodeId: string;
  log: Log;
  /** Resolves to the id of a task's container, once the container exists. */
  containerId: (taskId: string, signal: AbortSignal) => Promise<string | undefined>;
}

const EVERYTHING: LogQuery = { follow: false, tail: -1, since: '', stdout: true, stderr: true };

export class Logs {
  readonly #options: LogsOptions;
  readonly #subscriptions = new Map<string, AbortController>();

  constructor(options: LogsOptions) {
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
      this.#options.log.info({ subscription: id, err: messageOf(error) }, 'nobody reads these logs any more');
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
    const send = (more: LogPublicationInput) => sink.send({ subscription_id: request.subscription_id, ...more });
    const { follow, tail, since, stdout, stderr } = request.options ?? EVERYTHING;
    const query = { follow, tail, since, stdout, stderr };
    const container = await containerId(taskId, follow ? signal : AbortSignal.abort());
    const source = linesOf(engine, container, query, signal);
    for await (const batch of source) {
      if (signal.aborted) return;
      if ('err' in batch) await send({ err: `task ${taskId}: ${batch.err}` });
      else {
        for (const lines of portions(batch.lines)) {
          await send({ lines: lines.map((line) => ({ ...line, task_id: taskId, node_id: nodeId })) });
        }
      }
    }
    if (!signal.aborted) await send({ ended_task_ids: [taskId] });
  }
}

/** Splits lines into batches that fit into one message, by their number and their bytes. */
function* portions(lines: readonly EngineLogLine[]): Generator<EngineLogLine[]> {
  let portion: EngineLogLine[] = [];
  let bytes = 0;
  for (const whole of lines) {
    const line = { ...whole, data: whole.data.subarray(0, limits.log_published_line_bytes_max) };
    bytes += line.data.length;
    if (portion.length === limits.log_batch_lines_max || (portion.length > 0 && bytes > limits.log_batch_bytes_max)) {
      yield portion;
      portion = [];
      bytes = line.data.length;
    }
    portion.push(line);
  }
  if (portion.length > 0) yield portion;
}

/**
 * Yields the engine's lines. An error of the engine is yielded as the last item, so that callers can tell it from a
 * failure to send.
 */
async function* linesOf(
  engine: Engine,
  containerId: string | undefined,
  query: LogQuery,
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
        yield { err: messageOf(error) };
        return;
      }
      if (next.done) return;
      yield { lines: next.value };
    }
  } finally {
    await source.return?.();
  }
}
