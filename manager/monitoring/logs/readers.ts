/**
 * Limits how many clients may read task logs through this manager at the same time, by live streams or searches, and
 * applies backpressure to each. A `LogReader` is one such client's request.
 */
import { setMaxListeners } from 'node:events';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import type { StreamSink } from '../../../model/cluster-api.js';

/**
 * Each class of clients has its own quota, so that less privileged clients cannot use up what administrators need. The
 * value 'readers' means the clients with restricted rights: users of the Docker API's read-only socket, workers, and
 * users with a role below `admin`.
 */
export type LogClientClass = 'administrators' | 'readers';

export interface LogReader<Message> {
  /** Sends a message. Resolves when the reader accepts more. */
  send: (message: Message) => Promise<void>;
  /** Aborted when the reader has left, or its request has ended. */
  signal: AbortSignal;
  /**
   * Limits the connections to nodes that are open at the same time. Undefined for administrators, who have no such
   * limit.
   */
  connections: Quota | undefined;
}

export class LogReaderRegistry {
  /** One for each active reader. */
  readonly #controllers = new Set<AbortController>();
  readonly #quotas: Record<LogClientClass, { requests: Quota; connections?: Quota }> = {
    administrators: { requests: new Quota('the number of log requests', limits.log_readers_max) },
    readers: {
      requests: new Quota('the number of log requests of read-only clients', limits.reader_log_requests_max),
      connections: new Quota(
        'the number of tasks whose logs read-only clients read',
        getConnectionLimit('readerTaskLogs'),
      ),
    },
  };

  /** Throws LIMIT_REACHED, CANCELLED, and what `work` throws. */
  async serve<Message>(
    { sink, signal, clients }: { sink: StreamSink<Message>; signal: AbortSignal; clients: LogClientClass },
    work: (reader: LogReader<Message>) => Promise<void>,
  ): Promise<void> {
    if (signal.aborted) return;
    const { requests, connections } = this.#quotas[clients];
    const release = requests.acquire();
    const controller = new AbortController();
    setMaxListeners(0, controller.signal); // each connection adds a few
    const abort = (): void => controller.abort();
    signal.addEventListener('abort', abort, { once: true });
    this.#controllers.add(controller);
    try {
      await work({ send: createBackpressureWriter(sink, controller.signal), signal: controller.signal, connections });
      if (hasCode(controller.signal.reason, 'CANCELLED')) throw controller.signal.reason;
    } finally {
      controller.abort(); // closes the streams that are still open
      this.#controllers.delete(controller);
      release();
      signal.removeEventListener('abort', abort);
    }
  }

  /** Ends all readers with an error. */
  close(): void {
    for (const controller of this.#controllers)
      controller.abort(swarmError('CANCELLED', { why: 'the manager on this node has stopped' }));
  }
}

function createBackpressureWriter<Message>(sink: StreamSink<Message>, signal: AbortSignal): LogReader<Message>['send'] {
  let drained: Promise<void> | undefined;
  return async (message) => {
    while (drained) await drained;
    if (signal.aborted || sink.write(message)) return;
    await (drained = new Promise((resolve) => {
      const resume = (): void => {
        drained = undefined;
        signal.removeEventListener('abort', resume);
        resolve();
      };
      sink.onDrain(resume);
      signal.addEventListener('abort', resume, { once: true }); // a reader that has left accepts nothing
    }));
  };
}

/** Counts things that are in use, up to a limit. */
class Quota {
  readonly #subject: string;
  readonly #limit: number;
  #used = 0;

  /** `what` describes the counted things in the error message. */
  constructor(what: string, limit: number) {
    this.#subject = what;
    this.#limit = limit;
  }

  /** Takes one unit, and returns the function that releases it, which must be called once. Throws LIMIT_REACHED. */
  acquire(): () => void {
    if (this.#used >= this.#limit) throw swarmError('LIMIT_REACHED', { what: this.#subject, limit: this.#limit });
    this.#used++;
    return () => void this.#used--;
  }
}
