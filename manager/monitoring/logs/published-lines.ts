/**
 * Reads log lines from agents of earlier versions, which cannot open a connection (tunnel) for a manager to read their
 * engine's logs. The leader requests the lines over the agent's session, and the agent calls `PublishLogs`. Newer
 * agents are handled by task-lines.ts.
 */
import type { EngineLogLine } from '../../../engine/streams/logs.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { LogPublication } from '../../../proto/gen/swarm/v1/LogPublication.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { Task } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { checkPublication } from './publication.js';
import { createNodeAwayError, type TaskLogReader } from './task-lines.js';

interface Options {
  store: Store;
  random: Random;
  agents: { sendTo(nodeId: string, message: ManagerMessageInput): boolean };
}

/** An agent's `PublishLogs` stream, whose first message has already been read. */
interface PublishStream {
  publications: AsyncIterator<LogPublication>;
  first: LogPublication;
  endCall: (error?: Error) => void;
}

const ERROR_TEXT_BYTES_MAX = limits.status_text_bytes_max;

interface PendingRequest {
  nodeId: string;
  onStream: (agentStream: PublishStream) => void;
}

export class PublishedLineReader implements TaskLogReader {
  readonly #options: Options;
  /** Requests that no agent has answered yet. */
  readonly #requests = new Map<string, PendingRequest>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Yields batches of the task's log lines. The first batch is empty, and signals that the agent has answered. */
  async *read(task: Task, options: LogOptions, signal: AbortSignal): AsyncGenerator<EngineLogLine[]> {
    const { agents, random, store } = this.#options;
    const { id: taskId, node_id: nodeId } = task;
    const id = generateId(random);
    const nodeLost = new AbortController();
    const unwatch = store.watch(({ events }) => {
      for (const { action, kind, object } of events) {
        if (kind !== 'node' || object.id !== nodeId) continue;
        if (action === 'remove')
          nodeLost.abort(createNodeAwayError(store.view, nodeId, 'it was removed from the swarm'));
        else if (object.status.state === 'down') nodeLost.abort(createNodeAwayError(store.view, nodeId, 'it is down'));
      }
    });
    const combinedSignal = AbortSignal.any([signal, nodeLost.signal]);
    const pendingStream = new Promise<PublishStream>((resolve) => {
      this.#requests.set(id, { nodeId, onStream: resolve });
    });
    // Also ends the call of an agent that answers just as the client disconnects.
    const end = (error?: Error): void => void pendingStream.then(({ endCall }) => endCall(error));
    let isComplete = false;
    try {
      if (!agents.sendTo(nodeId, { log_request: { subscription_id: id, task_ids: [taskId], options } }))
        throw createNodeAwayError(
          store.view,
          nodeId,
          'it runs an older version, and has no connection to this manager',
        );
      const agentStream = await raceWithAbort(pendingStream, combinedSignal);
      yield [];
      let next: IteratorResult<LogPublication> = { value: agentStream.first };
      for (; !next.done; next = await raceWithAbort(agentStream.publications.next(), combinedSignal)) {
        const { lines, err, ended_task_ids: ended } = validatePublication(next.value, taskId);
        if (lines.length > 0) yield lines;
        if (err !== '')
          throw swarmError('ENGINE_REFUSED', {
            action: 'its node says',
            detail: truncateToBytes(err, ERROR_TEXT_BYTES_MAX),
          });
        isComplete = ended.includes(taskId);
        if (isComplete) return;
      }
      throw createNodeAwayError(store.view, nodeId, 'its log stream ended early');
    } catch (error) {
      end(error as Error);
      throw error instanceof SwarmError ? error : createNodeAwayError(store.view, nodeId, getErrorMessage(error));
    } finally {
      unwatch();
      this.#requests.delete(id);
      if (!isComplete) agents.sendTo(nodeId, { log_cancel: { subscription_id: id } });
      end();
    }
  }

  /**
   * Accepts an agent's stream, and hands it to the waiting call of `read`, which sets the pace. Throws the stream's
   * errors, and CANCELLED if no such call waits.
   */
  async publish(nodeId: string, stream: AsyncIterable<LogPublication>): Promise<void> {
    const publications = stream[Symbol.asyncIterator]();
    const first = await publications.next();
    if (first.done) return;
    const id = first.value.subscription_id;
    const request = this.#requests.get(id);
    if (request?.nodeId !== nodeId) throw swarmError('CANCELLED', { why: 'nobody waits for these lines' });
    this.#requests.delete(id);
    await new Promise<void>((resolve, reject) => {
      const endCall = (error?: Error): void => (error ? reject(error) : resolve());
      request.onStream({ publications, first: first.value, endCall });
    });
  }
}

function validatePublication(publication: LogPublication, taskId: string): LogPublication {
  checkPublication(publication);
  const foreignLine = publication.lines.find(({ task_id }) => task_id !== taskId);
  if (!foreignLine) return publication;
  throw swarmError('INVALID_FIELD', {
    field: 'task_id',
    value: foreignLine.task_id,
    expected: 'the task that was asked for',
  });
}
