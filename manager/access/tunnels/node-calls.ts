/**
 * The manager's client for the calls that nodes serve (model/volume/calls/). Each call is an HTTP request through a
 * tunnel, a connection that the node opens to this manager on request. The response consists of JSON lines, each of
 * which may be followed by the bytes of a download.
 */
import { Readable } from 'node:stream';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { isErrorCode, getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import {
  CALLS_PATH,
  type CallLine,
  type NodeCallName,
  type CallProgress,
  type NodeCallRequest,
  type NodeCallResult,
} from '../../../model/volume/calls/calls.js';
import { VolumeCallError } from '../../../model/volume/calls/volume-error.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { createNodeEngineClient, pingNode } from './node-engine.js';
import type { TransferPacer } from './pacer.js';

export interface NodeCallOptions {
  signal: AbortSignal;
  onProgress?: (progress: CallProgress) => void;
  upload?: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** Receives the bytes that the node sends. The node is not read until the returned promise resolves. */
  download?: (chunk: Buffer) => Promise<void>;
}

/**
 * Rejects with the node's error, NODE_AWAY (the node cannot be reached), NODE_CALL_BROKEN, or the reason of `signal`.
 */
export type CallNode = <Name extends NodeCallName>(
  nodeId: string,
  name: Name,
  request: NodeCallRequest<Name>,
  options: NodeCallOptions,
) => Promise<NodeCallResult<Name>>;

/** `dial` opens a tunnel. `pacer` slows uploads down so that they do not delay raft messages and heartbeats. */
export function createNodeCaller({
  dial,
  view,
  clock,
  pacer,
}: {
  dial: TaskContainerAccess['dial'];
  view: StoreView;
  clock: Clock;
  pacer: TransferPacer;
}): CallNode {
  return async (nodeId, name, request, { signal: callerSignal, onProgress, upload = [], download }) => {
    const node = formatNodeName(view, nodeId);
    const idleTimeout = new AbortController();
    const signal = AbortSignal.any([callerSignal, idleTimeout.signal]);
    let cancel: Cancel = () => undefined;
    const restartIdleTimer = (): void => {
      cancel();
      const detail = `it has been silent for ${limits.node_call_silence_ms / 1000} s`;
      cancel = clock.after(limits.node_call_silence_ms, () =>
        idleTimeout.abort(swarmError('NODE_CALL_BROKEN', { node, detail })),
      );
    };
    const { engine, close } = createNodeEngineClient(() => dial(nodeId, signal));
    const body = Readable.from(
      encodeRequestBody(
        request,
        pacer.pace(upload, () => pingNode(engine, signal)),
      ),
      { objectMode: false },
    );
    try {
      restartIdleTimer();
      const response = await engine.stream('POST', `${CALLS_PATH}${name}`, { upload: body, signal });
      for await (const part of parseResponse(response)) {
        cancel();
        if (Buffer.isBuffer(part)) await download?.(part);
        restartIdleTimer();
        if (Buffer.isBuffer(part)) continue;
        const { progress, result, error } = part;
        if (progress) onProgress?.(progress);
        if (error) {
          const failure = new SwarmError(isErrorCode(error.code) ? error.code : 'INTERNAL', error.message);
          throw error.volume === undefined ? failure : new VolumeCallError(error.volume, failure);
        }
        if (result) return result;
      }
      throw new Error('the answer ended early');
    } catch (error) {
      throw signal.aborted ? signal.reason : toSwarmError(body.errored ?? error, node);
    } finally {
      cancel();
      close();
      body.destroy();
    }
  };
}

async function* encodeRequestBody(
  request: object,
  upload: Required<NodeCallOptions>['upload'],
): AsyncGenerator<Uint8Array> {
  yield Buffer.from(`${JSON.stringify(request)}\n`);
  yield* upload;
}

/** Yields the JSON lines of a response, and the chunks of its download. */
async function* parseResponse(response: AsyncIterable<Buffer>): AsyncGenerator<CallLine | Buffer> {
  let line = Buffer.alloc(0);
  let downloadBytesLeft = 0;
  for await (let remaining of response) {
    while (remaining.length > 0) {
      const end = downloadBytesLeft > 0 ? downloadBytesLeft : remaining.indexOf('\n') + 1 || remaining.length;
      const chunk = remaining.subarray(0, end);
      remaining = remaining.subarray(end);
      if (downloadBytesLeft > 0) {
        downloadBytesLeft -= chunk.length;
        yield chunk;
        continue;
      }
      line = Buffer.concat([line, chunk]);
      if (line.length > limits.message_bytes_max) throw new Error('a line of the answer is too long');
      if (!chunk.includes('\n')) continue;
      const parsed = JSON.parse(line.toString()) as CallLine;
      line = Buffer.alloc(0);
      downloadBytesLeft = Number.isSafeInteger(parsed.download) ? (parsed.download ?? 0) : 0;
      yield parsed;
    }
  }
}

function toSwarmError(error: unknown, node: string): SwarmError {
  if (error instanceof SwarmError) return error;
  return swarmError('NODE_CALL_BROKEN', { node, detail: getErrorMessage(error) }, { cause: error });
}
