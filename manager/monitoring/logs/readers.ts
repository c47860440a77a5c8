/** Limits on the clients (readers) of live logs and searches, and backpressure for each of them. */
import { setMaxListeners } from 'node:events';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { connectionsMax } from '../../../lib/open-files.js';
import type { Sink } from '../../../model/cluster-api.js';

/**
 * Each class has its own quota, so `readers` (clients of the read-only socket, and workers) cannot use up what
 * administrators need.
 */
export type LogClients = 'administrators' | 'readers';

export interface Reader<Message> {
  /** Sends a message. Resolves when the reader accepts more. */
  put: (message: Message) => Promise<void>;
  /** Aborted when the reader has left, or its request has ended. */
  signal: AbortSignal;
  /** Limits the connections to nodes that are open at the same time. */
  connections: Quota | undefined;
}

export class Readers {
  /** One for each active reader. */
  readonly #open = new Set<AbortController>();
  readonly #quotas: Record<LogClients, { requests: Quota; connections?: Quota }> = {
    administrators: { requests: new Quota('the number of log requests', limits.log_readers_max) },
    readers: {
      requests: new Quota('the number of log requests of read-only clients', limits.reader_log_requests_max),
      connections: new Quota('the number of tasks whose logs read-only clients read', connectionsMax('readerTaskLogs')),
    },
  };

  /** Throws LIMIT_REACHED, CANCELLED, and what `work` throws. */
  async serve<Message>(
    { sink, signal, clients }: { sink: Sink<Message>; signal: AbortSignal; clients: LogClients },
    work: (reader: Reader<Message>) => Promise<void>,
  ): Promise<void> {
    if (signal.aborted) return;
    const { requests, connections } = this.#quotas[clients];
    const release = requests.take();
    const over = new AbortController();
    setMaxListeners(0, over.signal); // each connection adds a few
    const leave = (): void => over.abort();
    signal.addEventListener('abort', leave, { once: true });
    this.#open.add(over);
    try {
      await work({ put: paced(sink, over.signal), signal: over.signal, connections });
      if (hasCode(over.signal.reason, 'CANCELLED')) throw over.signal.reason;
    } finally {
      over.abort(); // closes the streams that are still open
      this.#open.delete(over);
      release();
      signal.removeEventListener('abort', leave);
    }
  }

  /** Ends all readers with an error. */
  close(): void {
    for (const over of this.#open) over.abort(swarmError('CANCELLED', { why: 'the manager on this node has stopped' }));
  }
}

function paced<Message>(sink: Sink<Message>, signal: AbortSignal): Reader<Message>['put'] {
  let full: Promise<void> | undefined;
  return async (message) => {
    while (full) await full;
    if (signal.aborted || sink.write(message)) return;
    await (full = new Promise((resolve) => {
      const go = (): void => {
        full = undefined;
        signal.removeEventListener('abort', go);
        resolve();
      };
      sink.onDrain(go);
      signal.addEventListener('abort', go, { once: true }); // a reader that has left accepts nothing
    }));
  };
}

/** Counts things that are in use, up to a limit. */
class Quota {
  readonly #what: string;
  readonly #limit: number;
  #used = 0;

  /** `what` describes the counted things in the error message. */
  constructor(what: string, limit: number) {
    this.#what = what;
    this.#limit = limit;
  }

  /** Takes one unit, and returns the function that releases it, which must be called once. Throws LIMIT_REACHED. */
  take(): () => void {
    if (this.#used >= this.#limit) throw swarmError('LIMIT_REACHED', { what: this.#what, limit: this.#limit });
    this.#used++;
    return () => void this.#used--;
  }
}
