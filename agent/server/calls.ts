/**
 * Serves the RPC calls that managers make to this node, which model/volume/calls/ defines. A request is one line of
 * JSON, followed by optional upload bytes. The response is a stream of JSON lines: heartbeats, progress, download
 * chunks, and finally the result or an error.
 */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { createBodyTooLargeError, parseJsonBody } from '../../engine/http/body.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type {
  CallLine,
  NodeCallName,
  CallProgress,
  NodeCallRequest,
  NodeCallResult,
} from '../../model/volume/calls/calls.js';
import { VolumeCallError } from '../../model/volume/calls/volume-error.js';

export interface NodeCallContext {
  /** Aborted when the manager no longer waits. */
  signal: AbortSignal;
  /** Reports progress to the manager. Throttled, so it can be called at any rate. */
  progress: (progress: CallProgress) => void;
  /** The rest of the request body, after its first line. */
  upload: Readable;
  /** Sends bytes to the manager. Resolves when more may be sent. */
  download: (chunk: Buffer) => Promise<void>;
}

export type NodeCallHandlers<Names extends NodeCallName = NodeCallName> = {
  [Name in Names]: (request: NodeCallRequest<Name>, context: NodeCallContext) => Promise<NodeCallResult<Name>>;
};

export class NodeCallServer {
  readonly #handlers: Partial<NodeCallHandlers>;
  readonly #clock: Clock;
  readonly #log: Log;

  constructor(handlers: Partial<NodeCallHandlers>, { clock, log }: { clock: Clock; log: Log }) {
    this.#handlers = handlers;
    this.#clock = clock;
    this.#log = log;
  }

  has(name: string): name is NodeCallName {
    return Object.hasOwn(this.#handlers, name);
  }

  async serve(name: NodeCallName, upload: IncomingMessage, response: ServerResponse): Promise<void> {
    const disconnected = new AbortController();
    response.on('close', () => disconnected.abort(swarmError('CANCELLED', { why: 'the manager has gone' })));
    const request = parseJsonBody(await readFirstLine(upload));
    const write = (line: CallLine): void => void response.write(`${JSON.stringify(line)}\n`);
    const download = async (chunk: Buffer): Promise<void> => {
      write({ download: chunk.length });
      if (response.write(chunk) || response.writableLength < limits.move_buffer_bytes)
        return disconnected.signal.throwIfAborted();
      await once(response, 'drain', { signal: disconnected.signal }).catch((error: unknown) => {
        throw disconnected.signal.reason ?? error;
      });
    };
    let progressSentAt = -Infinity;
    const progress = (progress: CallProgress): void => {
      if (this.#clock.monotonic() - progressSentAt < limits.volume_progress_ms / 2) return;
      progressSentAt = this.#clock.monotonic();
      write({ progress });
    };
    let stopHeartbeats: Cancel;
    const sendHeartbeat = (): void => {
      write({});
      stopHeartbeats = this.#clock.after(limits.node_call_beat_ms, sendHeartbeat);
    };
    response.writeHead(200, { 'Content-Type': 'application/x-ndjson' });
    sendHeartbeat();
    // Only managers can reach this server, so the request is trusted to match its call's type.
    const handle = this.#handlers[name] as (request: unknown, context: NodeCallContext) => Promise<object>;
    await handle(request, { signal: disconnected.signal, progress, upload, download })
      .then(
        (result) => write({ result }),
        (error: unknown) => write({ error: this.#toWireError(name, error) }),
      )
      .finally(() => stopHeartbeats());
    response.end();
  }

  #toWireError(call: NodeCallName, error: unknown): NonNullable<CallLine['error']> {
    if (!(error instanceof SwarmError)) this.#log.error({ err: error, call }, 'a call of a manager failed');
    const { code, message } =
      error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: getErrorMessage(error) });
    return { code, message, ...(error instanceof VolumeCallError && { volume: error.volume }) };
  }
}

/** Reads up to the first line end, and leaves the rest in the stream. */
async function readFirstLine(body: Readable): Promise<Buffer> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of body.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    const end = part.indexOf('\n');
    parts.push(end < 0 ? part : part.subarray(0, end));
    length += part.length;
    if (end >= 0 && end + 1 < part.length) body.unshift(part.subarray(end + 1));
    if (end >= 0) break;
    if (length > limits.message_bytes_max) throw createBodyTooLargeError();
  }
  return Buffer.concat(parts);
}
