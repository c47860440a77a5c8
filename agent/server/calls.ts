/**
 * Serves the RPC calls that managers make to this node, which model/volume/calls/ defines. A request is one line of
 * JSON, followed by optional upload bytes. The response is a stream of JSON lines: heartbeats, progress, download
 * chunks, and finally the result or an error.
 */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { bodyTooLarge, parseJson } from '../../engine/http/body.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { CallLine, CallName, CallProgress, RequestOf, ResultOf } from '../../model/volume/calls/calls.js';

export interface CallContext {
  /** Aborted when the manager no longer waits. */
  signal: AbortSignal;
  /** Reports progress to the manager. Throttled, so it can be called at any rate. */
  progress: (progress: CallProgress) => void;
  /** The rest of the request body, after its first line. */
  upload: Readable;
  /** Sends bytes to the manager. Resolves when more may be sent. */
  download: (piece: Buffer) => Promise<void>;
}

export type CallHandlers<Names extends CallName = CallName> = {
  [Name in Names]: (request: RequestOf<Name>, context: CallContext) => Promise<ResultOf<Name>>;
};

export class CallServer {
  readonly #handlers: Partial<CallHandlers>;
  readonly #clock: Clock;
  readonly #log: Log;

  constructor(handlers: Partial<CallHandlers>, { clock, log }: { clock: Clock; log: Log }) {
    this.#handlers = handlers;
    this.#clock = clock;
    this.#log = log;
  }

  has(name: string): name is CallName {
    return Object.hasOwn(this.#handlers, name);
  }

  async serve(name: CallName, upload: IncomingMessage, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.on('close', () => gone.abort(swarmError('CANCELLED', { why: 'the manager has gone' })));
    const request = parseJson(await firstLine(upload));
    const write = (line: CallLine): void => void response.write(`${JSON.stringify(line)}\n`);
    const download = async (piece: Buffer): Promise<void> => {
      write({ download: piece.length });
      if (response.write(piece) || response.writableLength < limits.move_buffer_bytes)
        return gone.signal.throwIfAborted();
      await once(response, 'drain', { signal: gone.signal }).catch((error: unknown) => {
        throw gone.signal.reason ?? error;
      });
    };
    let toldAt = -Infinity;
    const progress = (progress: CallProgress): void => {
      if (this.#clock.monotonic() - toldAt < limits.volume_progress_ms / 2) return;
      toldAt = this.#clock.monotonic();
      write({ progress });
    };
    let stopBeats: Cancel;
    const beat = (): void => {
      write({});
      stopBeats = this.#clock.after(limits.node_call_beat_ms, beat);
    };
    response.writeHead(200, { 'Content-Type': 'application/x-ndjson' });
    beat();
    // Only managers can reach this server, so the request is trusted to match its call's type.
    const handle = this.#handlers[name] as (request: unknown, context: CallContext) => Promise<object>;
    await handle(request, { signal: gone.signal, progress, upload, download })
      .then(
        (result) => write({ result }),
        (error: unknown) => write({ error: this.#told(name, error) }),
      )
      .finally(() => stopBeats());
    response.end();
  }

  #told(call: CallName, error: unknown): { code: string; message: string } {
    if (!(error instanceof SwarmError)) this.#log.error({ err: error, call }, 'a call of a manager failed');
    const { code, message } =
      error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: messageOf(error) });
    return { code, message };
  }
}

/** Reads up to the first line end, and leaves the rest in the stream. */
async function firstLine(body: Readable): Promise<Buffer> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of body.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    const end = part.indexOf('\n');
    parts.push(end < 0 ? part : part.subarray(0, end));
    length += part.length;
    if (end >= 0 && end + 1 < part.length) body.unshift(part.subarray(end + 1));
    if (end >= 0) break;
    if (length > limits.message_bytes_max) throw bodyTooLarge();
  }
  return Buffer.concat(parts);
}
