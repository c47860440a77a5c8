/**
 * The manager's client for the calls that nodes serve (model/volume/calls/). Each call is an HTTP request through a
 * tunnel, a connection that the node opens to this manager on request. The response consists of JSON lines, each of
 * which may be followed by the bytes of a download.
 */
import { Readable } from 'node:stream';
import { EngineFailure } from '../../../engine/client.js';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { isErrorCode, messageOf, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { refusalReason } from '../../../model/reasons.js';
import {
  CALLS_PATH,
  type CallLine,
  type CallName,
  type CallProgress,
  type RequestOf,
  type ResultOf,
} from '../../../model/volume/calls/calls.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { nodeEngine, pingNode } from './node-engine.js';
import { Pacer } from './pacer.js';

export interface CallOptions {
  signal: AbortSignal;
  onProgress?: (progress: CallProgress) => void;
  upload?: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** Receives the bytes that the node sends. The node is not read until the returned promise resolves. */
  download?: (piece: Buffer) => Promise<void>;
}

/** Rejects with the node's error, NODE_AWAY, NODE_TOO_OLD, NODE_CALL_BROKEN, or the reason of `signal`. */
export type CallNode = <Name extends CallName>(
  nodeId: string,
  name: Name,
  request: RequestOf<Name>,
  options: CallOptions,
) => Promise<ResultOf<Name>>;

export function nodeCalls({
  dial,
  view,
  clock,
  pacer = new Pacer(clock),
}: {
  dial: TaskContainers['dial'];
  view: StoreView;
  clock: Clock;
  pacer?: Pacer;
}): CallNode {
  return async (nodeId, name, request, { signal: callers, onProgress, upload = [], download }) => {
    const node = shownNode(view, nodeId);
    const silence = new AbortController();
    const signal = AbortSignal.any([callers, silence.signal]);
    let cancel: Cancel = () => undefined;
    const awaitLine = (): void => {
      cancel();
      const detail = `it has been silent for ${limits.node_call_silence_ms / 1000} s`;
      cancel = clock.after(limits.node_call_silence_ms, () =>
        silence.abort(swarmError('NODE_CALL_BROKEN', { node, detail })),
      );
    };
    const { engine, close } = nodeEngine(() => dial(nodeId, signal));
    const body = Readable.from(
      bodyOf(
        request,
        pacer.paced(upload, () => pingNode(engine, signal)),
      ),
      { objectMode: false },
    );
    try {
      awaitLine();
      const answer = await engine.stream('POST', `${CALLS_PATH}${name}`, { upload: body, signal });
      for await (const part of partsOf(answer)) {
        cancel();
        if (Buffer.isBuffer(part)) await download?.(part);
        awaitLine();
        if (Buffer.isBuffer(part)) continue;
        const { progress, result, error } = part;
        if (progress) onProgress?.(progress);
        if (error) throw new SwarmError(isErrorCode(error.code) ? error.code : 'INTERNAL', error.message);
        if (result) return result;
      }
      throw new Error('the answer ended early');
    } catch (error) {
      throw signal.aborted ? signal.reason : known(body.errored ?? error, node);
    } finally {
      cancel();
      close();
      body.destroy();
    }
  };
}

async function* bodyOf(request: object, upload: Required<CallOptions>['upload']): AsyncGenerator<Uint8Array> {
  yield Buffer.from(`${JSON.stringify(request)}\n`);
  yield* upload;
}

/** Yields the JSON lines of a response, and the chunks of its download. */
async function* partsOf(answer: AsyncIterable<Buffer>): AsyncGenerator<CallLine | Buffer> {
  let line = Buffer.alloc(0);
  let due = 0;
  for await (let rest of answer) {
    while (rest.length > 0) {
      const end = due > 0 ? due : rest.indexOf('\n') + 1 || rest.length;
      const piece = rest.subarray(0, end);
      rest = rest.subarray(end);
      if (due > 0) {
        due -= piece.length;
        yield piece;
        continue;
      }
      line = Buffer.concat([line, piece]);
      if (line.length > limits.message_bytes_max) throw new Error('a line of the answer is too long');
      if (!piece.includes('\n')) continue;
      const parsed = JSON.parse(line.toString()) as CallLine;
      line = Buffer.alloc(0);
      due = Number.isSafeInteger(parsed.download) ? (parsed.download ?? 0) : 0;
      yield parsed;
    }
  }
}

function known(error: unknown, node: string): SwarmError {
  if (error instanceof SwarmError) return error;
  if (error instanceof EngineFailure && refusalReason(error) === 'NOT_FOR_MANAGERS')
    return swarmError('NODE_TOO_OLD', { node });
  return swarmError('NODE_CALL_BROKEN', { node, detail: messageOf(error) }, { cause: error });
}
